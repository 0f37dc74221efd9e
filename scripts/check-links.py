#!/usr/bin/env python3
"""Checks that every link in a Markdown file, and every page of the manual that any file names, exists with its anchor."""

import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
CODE_BLOCK = re.compile(r"(?ms)^ *```.*?^ *```$")
HEADING = re.compile(r"(?m)^#+ (.*)$")
LINK = re.compile(r"\]\((?!\w+:)([^)\s]+)\)")
PAGE = re.compile(r"(?<![\w-])(?:docs/[\w/-]+|CHANGELOG|CONTRIBUTING)\.md(?:#[\w-]+)?")


def anchors(page: Path) -> set[str]:
    """Returns the anchors of the headings, as GitHub forms them."""
    found: set[str] = set()
    for heading in HEADING.findall(CODE_BLOCK.sub("", page.read_text(encoding="utf-8"))):
        anchor = first = re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")
        repeats = 0
        while anchor in found:
            repeats += 1
            anchor = f"{first}-{repeats}"
        found.add(anchor)
    return found


def exists(reference: str, folder: Path, source: Path) -> bool:
    """Returns whether the reference, which is relative to the folder, leads to a file and to a heading in it."""
    name, _, anchor = reference.partition("#")
    target = folder / name if name else source
    return target.exists() and (not anchor or anchor in anchors(target))


def broken(source: Path) -> Iterator[str]:
    """Yields the references of a file that lead nowhere."""
    text = source.read_text(encoding="utf-8", errors="replace")
    if source.suffix == ".md":
        yield from (link for link in LINK.findall(CODE_BLOCK.sub("", text)) if not exists(link, source.parent, source))
        text = LINK.sub("", text)
    yield from (page for page in PAGE.findall(text) if not exists(page, ROOT, source))


def main() -> int:
    """Prints the broken references of all files that Git does not ignore, and returns the exit code."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    names = subprocess.run(command, cwd=ROOT, check=True, capture_output=True, text=True).stdout.split("\0")
    problems = [f"{name}: {reference} does not exist" for name in names if (ROOT / name).is_file() for reference in broken(ROOT / name)]
    for problem in problems:
        print(problem, file=sys.stderr)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
