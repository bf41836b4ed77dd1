"""Prompts as the conditions of a flow."""
from __future__ import annotations

import copy
import re
from collections.abc import Iterable

from .flow import Flow, mapped
from .worker.errors import Refusal

NO_PROMPTS = "found a text-to-image pipeline without prompts, expected --prompts with those to draw from"
MOST_BYTES = 60000  # of the names of a model's classes, which are one attribute in its file


def clean(prompts: Iterable[str] | None) -> list[str]:
    """Each prompt once and on one line, without the blanks around it. Empty ones are left out."""
    if isinstance(prompts, (str, bytes)) or not isinstance(prompts, Iterable):
        raise Refusal(NO_PROMPTS if prompts is None else
                      f'prompts: found one {type(prompts).__name__}, expected a list of texts such as ["a cat"]')
    texts: dict[str, None] = {}
    for prompt in sorted(prompts, key=str) if isinstance(prompts, (set, frozenset)) else prompts:
        if not isinstance(prompt, str) or re.search("[\ud800-\udfff]", prompt):
            raise Refusal(f"prompts: found {prompt!r:.100}, expected a text in Unicode")
        texts[re.sub("[\0-\x1f\x7f-\x9f]", " ", prompt).lstrip("\ufeff").strip()] = None
    texts.pop("", None)
    if not texts:
        raise Refusal("prompts: found none, expected at least one text")
    if (size := len("|".join(texts).encode())) > MOST_BYTES:
        raise Refusal(f"prompts: found {size} bytes in all, expected at most {MOST_BYTES}")
    return list(texts)


def with_prompts(flow: Flow, prompts: Iterable[str]) -> Flow:
    """The same network under these conditions. A flow that has a method `encode` takes any text, and another one those that it names."""
    import torch

    if isinstance(prompts, list) and flow.names and prompts == flow.names:
        return flow
    names, encode, chosen = clean(prompts), getattr(flow, "encode", None), copy.copy(flow)
    if encode:
        with torch.no_grad():
            chosen.table = mapped(lambda *rows: torch.cat(rows), *(mapped(lambda row: row.cpu(), encode(name)) for name in names))
    else:
        for name in names:
            if name not in flow.names:
                raise Refusal(f"prompts: found {name!r:.100}, expected one of the flow's conditions, " +
                              (f"{', '.join(map(repr, flow.names)):.300}" if flow.names else "which would have to have names"))
        rows = torch.tensor([flow.names.index(name) for name in names])
        chosen.table = rows if flow.table is None else mapped(lambda table: table[rows.to(table.device)], flow.table)
    chosen.names, chosen.count = names, len(names)
    return chosen
