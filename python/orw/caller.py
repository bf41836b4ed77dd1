"""The process that has called orw.tune stands in for the programs that the ranks would start (src/parallel/child/caller.c).

Each rank gets a fork of it, which can be ended like any program. What forks cannot share, such as a GPU, makes it answer all ranks itself, in turn.
"""
from __future__ import annotations

import contextlib
import contextvars
import gc
import os
import secrets
import signal
import socket
import stat
import struct
import sys
import threading
import traceback
import warnings
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any, BinaryIO, NoReturn, Protocol


class Service(Protocol):
    """A function or a flow of the caller's."""

    def serve(self, words: list[str], source: BinaryIO) -> Iterator[bytes]:
        """From a child's words and its requests to its answers. The first request has arrived when the first answer is asked for."""

    def against_forks(self) -> str:
        """What it needs and forks would lack; empty if there is nothing."""


# Each core has a process of its own. A number that is meant for the caller would multiply with theirs.
ONE_THREAD = dict.fromkeys(["OMP_NUM_THREADS", "MKL_NUM_THREADS", "OPENBLAS_NUM_THREADS", "RAYON_NUM_THREADS"], "1")
GPU_DRIVERS = ("/dev/nvidia", "/dev/kfd", "/dev/dri/", "/dev/dxg", "/dev/accel")
OF_RANK = ("ORW_RANK", "ORW_LOCAL_RANK", "ORW_SCRATCH", "ORW_COLUMNS")
INT = struct.Struct("i")


def open_files() -> Iterator[tuple[int, str]]:
    for name in os.listdir("/proc/self/fd"):
        with contextlib.suppress(OSError):  # the listing's own descriptor
            yield int(name), os.readlink(f"/proc/self/fd/{name}")


def has_gpu() -> bool:
    """Whether a driver has been initialised in this process, after which its forks cannot use it."""
    return any(target.startswith(GPU_DRIVERS) for _, target in open_files())


@dataclass
class Child:
    connection: socket.socket
    pipes: list[int]  # its standard input, output and errors
    variables: dict[str, str]
    words: list[str]

    @property
    def environment(self) -> dict[str, str]:
        return {name: value for name, value in self.variables.items() if name in OF_RANK}

    def tell(self, number: int) -> None:
        with contextlib.suppress(OSError):  # its rank has gone
            self.connection.send(INT.pack(number), socket.MSG_NOSIGNAL)


# ---------------------------------------------------------------- in a fork


def disconnect_sockets() -> None:
    """Forks that shared a connection would get each other's answers. Libraries open a new one when they find theirs closed."""
    closed, other = socket.socketpair()
    other.close()
    with closed:
        for descriptor, _ in list(open_files()):
            with contextlib.suppress(OSError):
                if descriptor != closed.fileno() and stat.S_ISSOCK(os.fstat(descriptor).st_mode):
                    os.dup2(closed.fileno(), descriptor, inheritable=False)


def become_program(child: Child) -> None:
    """Gives this fork what a program of the rank would have."""
    os.setpgid(0, 0)
    gc.freeze()  # a collection would copy every page that has an object
    signal.set_wakeup_fd(-1)
    for number in (signal.SIGHUP, signal.SIGTERM, signal.SIGCHLD):
        signal.signal(number, signal.SIG_DFL)
    signal.signal(signal.SIGUSR1, signal.SIG_IGN if "ORW_STOPPING" in child.variables else signal.SIG_DFL)
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(child.pipes[2], 1)
    os.dup2(child.pipes[2], 2)
    disconnect_sockets()
    sys.stdout = sys.stderr = open(2, "w", buffering=1, errors="backslashreplace", closefd=False)
    os.environ.update({**ONE_THREAD, **child.environment})
    with contextlib.suppress(ImportError):  # a source tree runs without it
        __import__("threadpoolctl").threadpool_limits(1)
    if random := sys.modules.get("numpy.random"):  # or all ranks would draw the same noise
        random.seed()
    if torch := sys.modules.get("torch"):
        torch.set_num_threads(1)
        torch.default_generator.seed()


def serve_in_fork(service: Service, child: Child, modes: list[Any]) -> NoReturn:
    status = 1
    try:
        become_program(child)
        with contextlib.ExitStack() as stack, open(child.pipes[1], "wb") as sink:
            for mode in modes:
                stack.enter_context(mode())
            for answer in service.serve(child.words, open(child.pipes[0], "rb")):
                sink.write(answer)
                sink.flush()
        status = 0
    except BaseException:
        traceback.print_exc()
    finally:
        os._exit(status)  # what the caller does at its exit is its own


def torch_modes() -> list[Any]:
    """Makers of contexts that repeat what PyTorch keeps for each thread."""
    torch = sys.modules.get("torch")
    if not torch:
        return []
    grad, inference, autocast = torch.is_grad_enabled(), torch.is_inference_mode_enabled(), torch.is_autocast_enabled("cpu")
    dtype = torch.get_autocast_dtype("cpu")
    return [lambda: torch.inference_mode(inference), lambda: torch.set_grad_enabled(grad), lambda: torch.autocast("cpu", dtype, autocast)]


def fork(service: Service, child: Child) -> int:
    """From a new thread: OpenMP keeps a pool of threads for each thread that has used it, and a fork would wait for that pool for ever."""
    import resource  # results are also read on Windows, which lacks it

    outcome: list[int | OSError] = []
    modes = torch_modes()

    def run() -> None:
        try:
            outcome.append(os.fork() or serve_in_fork(service, child, modes))
        except OSError as error:
            outcome.append(error)

    limit = resource.getrlimit(resource.RLIMIT_STACK)[0]
    usual = threading.stack_size(limit if 1 << 20 <= limit < 1 << 30 else 1 << 30)
    with warnings.catch_warnings():
        warnings.filterwarnings("ignore", ".*fork")  # of the threads that a notebook has
        thread = threading.Thread(target=contextvars.copy_context().run, args=[run])
        thread.start()
        threading.stack_size(usual)
        thread.join()
    if isinstance(outcome[0], OSError):
        raise outcome[0]
    with contextlib.suppress(OSError):  # the rank may kill the group before the fork has made it
        os.setpgid(outcome[0], outcome[0])
    return outcome[0]


# ---------------------------------------------------------------- in the caller itself


class Abandoned(BaseException):
    """The rank has stopped waiting for the answer."""


@contextlib.contextmanager
def on_behalf_of(child: Child) -> Iterator[None]:
    """With the rank's variables, and only until the rank closes the connection, as it does at its time limit."""
    import fcntl

    def interrupt(*_: object) -> None:
        raise Abandoned

    def restore(name: str, value: str | None) -> None:
        os.environ.pop(name, None)
        os.environ.update({} if value is None else {name: value})

    flags = fcntl.fcntl(child.connection, fcntl.F_GETFL)
    with contextlib.ExitStack() as undo:
        undo.callback(os.chdir, os.getcwd())
        for name, value in child.environment.items():
            undo.callback(restore, name, os.environ.get(name))
            os.environ[name] = value
        if threading.current_thread() is threading.main_thread():  # others get no signals
            undo.callback(signal.signal, signal.SIGIO, signal.signal(signal.SIGIO, interrupt))
            undo.callback(fcntl.fcntl, child.connection, fcntl.F_SETFL, flags)
            fcntl.fcntl(child.connection, fcntl.F_SETOWN, os.getpid())
            fcntl.fcntl(child.connection, fcntl.F_SETFL, flags | os.O_ASYNC)
        yield


class Caller:
    """`name` is for the variable ORW_CALLER. Whoever waits for the program also waits for `descriptors`, and then calls `attend`."""

    def __init__(self, services: Mapping[str, Service], fork: bool | None, quiet: bool) -> None:
        """`services` are known by the names of their files, the first of a child's words. `fork` is the user's choice."""
        obstacles = [] if fork is not None or not services else ["a GPU"] if has_gpu() else [one.against_forks() for one in services.values()]
        if any(obstacles) and not quiet:
            print(f"this process answers all calls itself, one at a time, because forks cannot share {max(obstacles)}", flush=True)
        self.services, self.may_fork = services, not any(obstacles) if fork is None else fork
        self.name = f"{os.getpid()}-orw-{secrets.token_hex(8)}"
        self.listener = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        self.listener.bind("\0" + self.name)
        self.listener.listen(4096)
        self.forks: dict[int, Child] = {}  # by process id
        self.served: dict[int, tuple[Child, Iterator[bytes]]] = {}  # by standard input

    def descriptors(self) -> list[int]:
        return [self.listener.fileno(), *self.served]

    def attend(self, ready: list[int]) -> None:
        for pid in list(self.forks):
            self.reap(pid, os.WNOHANG)
        for descriptor in ready:
            if descriptor in self.served:
                self.answer(descriptor)
        if self.listener.fileno() in ready:
            self.accept()

    def accept(self) -> None:
        connection, _ = self.listener.accept()
        connection.setblocking(True)  # whatever socket.setdefaulttimeout has said
        _, user, _ = struct.unpack("3i", connection.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))
        texts, pipes = socket.recv_fds(connection, 1 << 20, 3)[:2] if user == os.geteuid() else (b"", [])
        if len(pipes) < 3:
            connection.close()
            return
        for pipe in pipes:
            os.set_inheritable(pipe, False)
        variables, _, words = os.fsdecode(texts).partition("\0\0")
        child = Child(connection, pipes, dict(entry.split("=", 1) for entry in variables.split("\0")), words.split("\0"))
        service = self.services[os.path.basename(child.words[0])]
        if self.may_fork:
            self.forks[pid := fork(service, child)] = child
            while pipes:
                os.close(pipes.pop())
            child.tell(pid)
        else:
            self.served[pipes[0]] = child, service.serve(child.words, open(pipes[0], "rb", closefd=False))
            child.tell(0)

    def answer(self, descriptor: int) -> None:
        """After an interrupt the rank finds its child ended as by a batch system's signal, and asks again."""
        child, answers = self.served.pop(descriptor)
        interrupted = True
        try:
            with contextlib.suppress(Abandoned, StopIteration, BrokenPipeError), open(child.pipes[1], "wb", closefd=False) as sink:
                with on_behalf_of(child):
                    answer = next(answers)
                sink.write(answer)
                self.served[descriptor] = child, answers
            interrupted = False
        finally:
            if descriptor not in self.served:
                self.dismiss(child, signal.SIGUSR1 if interrupted else 0)

    def reap(self, pid: int, options: int) -> None:
        try:
            found, status = os.waitpid(pid, options)
        except ChildProcessError:  # the caller ignores SIGCHLD
            found, status = pid, 0
        if found:
            self.dismiss(self.forks.pop(pid), status)

    @staticmethod
    def dismiss(child: Child, status: int) -> None:
        child.tell(status)
        child.connection.close()
        for pipe in child.pipes:
            os.close(pipe)

    def __enter__(self) -> Caller:
        return self

    def __exit__(self, *failure: object) -> None:
        self.listener.close()
        for child, _ in self.served.values():
            self.dismiss(child, 0)
        for pid in list(self.forks):
            with contextlib.suppress(ProcessLookupError):
                os.killpg(pid, signal.SIGKILL)
            self.reap(pid, 0)
