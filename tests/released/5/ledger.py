"""A reward for the table that make.sh writes. It notes each design that it scores in the file `calls`."""


def reward(x):
    with open("calls", "a", encoding="utf-8") as calls:
        calls.writelines(f"{span} {height}\n" for span, height in x)
    return x[:, 1] - x[:, 0] / 1e4
