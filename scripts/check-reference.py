#!/usr/bin/env python3
"""Fails if the manual's tables of settings, metrics and fields of resources differ from the sources. With --write it updates them."""

import argparse
import difflib
import sys
from pathlib import Path

from reference import metrics, page, resources, settings

ROOT = Path(__file__).resolve().parent.parent


def pages() -> dict[str, dict[str, page.Source]]:
    """Returns the sources of each page, by the names that its comments use."""
    return {
        "docs/reference.md": {
            "settings": settings.of_node(ROOT),
            "router settings": settings.of_router(ROOT),
            "metrics": metrics.of_program(ROOT, "node"),
            "router metrics": metrics.of_program(ROOT, "router"),
        },
        "docs/resources.md": {
            "cluster": resources.of_kind(ROOT, "omnisqlclusters"),
            "backup": resources.of_kind(ROOT, "omnisqlbackups"),
            "sharded database": resources.of_kind(ROOT, "omnisqlshardeddatabases"),
        },
    }


def problems(name: str, sources: dict[str, page.Source], writes: bool) -> list[str]:
    """Returns what is wrong with a page, after any update."""
    before = (ROOT / name).read_text(encoding="utf-8")
    after = page.filled(before, sources)
    found = [f"{name}: {row} has no meaning. Describe it in the code, or for a router in the table" for row in page.without_meaning(after)]
    if writes:
        (ROOT / name).write_text(after, encoding="utf-8")
    elif before != after:
        found += difflib.unified_diff(before.splitlines(), after.splitlines(), name, "the sources", n=0, lineterm="")
        found.append(f"{name} differs from the sources. Run scripts/check-reference.py --write")
    return found


def main() -> int:
    """Prints the problems, and returns the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--write", action="store_true", help="update the tables")
    writes = parser.parse_args().write
    try:
        found = [problem for name, sources in pages().items() for problem in problems(name, sources, writes)]
    except page.Mismatch as mismatch:
        found = [f"check-reference.py: {mismatch}"]
    for problem in found:
        print(problem, file=sys.stderr)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
