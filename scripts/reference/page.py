"""Fills the marked tables of a page.

A table follows a line such as `<!-- metrics: log_ inputs_ -->`, which names a source and the beginnings of its names. A name belongs to the table with the
longest such beginning. The source fills the columns that it knows, and the page keeps the others.
"""

import re
from collections.abc import Mapping

Cells = dict[str, str]
Source = dict[str, Cells]

TABLE = re.compile(r"(?m)^(<!-- ([a-z ]+): (.*) -->\n\n)((?:\|.*\n)+)")
CELL_END = re.compile(r"(?<!\\)\|")


class Mismatch(Exception):
    """The sources or the page have something that a person must resolve."""


def filled(text: str, sources: Mapping[str, Source]) -> str:
    """Returns the page with the current rows of each source."""
    tables = [table for table in TABLE.finditer(text) if table[2] in sources]
    names: dict[int, list[str]] = {table.start(): [] for table in tables}
    for kind, source in sources.items():
        starts = {start: table.start() for table in tables if table[2] == kind for start in table[3].split()}
        for name in source:
            fitting = [start for start in starts if start == "*" or name.startswith(start)]
            if not fitting:
                raise Mismatch(f"no table of {kind} takes {name}: add it to the comment above one")
            names[starts[max(fitting, key=len)]].append(name)
    kept = {kind: _rows("".join(table[4] for table in tables if table[2] == kind)) for kind in sources}
    for table in reversed(tables):
        rows = {name: kept[table[2]].get(name, {}) | sources[table[2]][name] for name in sorted(names[table.start()])}
        text = text[: table.start(4)] + _table(_cells(table[4].splitlines()[0]), rows) + text[table.end(4) :]
    return text


def _cells(line: str) -> list[str]:
    return [cell.strip() for cell in CELL_END.split(line)[1:-1]]


def _rows(tables: str) -> Source:
    rows: Source = {}
    header: list[str] = []
    for line in tables.splitlines():
        if line.startswith("| `"):
            name, *cells = _cells(line)
            rows[name.strip("`")] = dict(zip(header[1:], cells))
        elif not line.startswith("|-"):
            header = _cells(line)
    return rows


def _table(header: list[str], rows: Source) -> str:
    lines = [_line(header), "|---" * len(header) + "|\n"]
    for name, cells in rows.items():
        lines.append(_line([f"`{name}`", *(CELL_END.sub(r"\\|", cells.get(column, "")) for column in header[1:])]))
    return "".join(lines)


def _line(cells: list[str]) -> str:
    return "|" + "".join(f" {cell} |" if cell else " |" for cell in cells) + "\n"


def without_meaning(text: str) -> list[str]:
    """Returns the names for which neither the source nor the page has a meaning."""
    return [name for table in TABLE.finditer(text) for name, cells in _rows(table[4]).items() if not cells.get("Meaning")]
