#!/usr/bin/env python3
"""Compares two loads of pgbench. Usage: alternate.py TURNS MILLISECONDS_PER_TURN PGBENCH_ARGUMENT... -- PGBENCH_ARGUMENT...

The speed of a shared machine changes within seconds. So both loads keep their connections and take short turns, while the other is paused.
A load must hold no lock between its statements that the other needs. Prints both rates, their ratio and its margin as cells of a table.
"""

import sys
from contextlib import ExitStack

from comparison.figures import Failure
from comparison.turns import Load, alternate

UNMEASURED_TURNS = 8


def main() -> None:
    if "--" not in sys.argv[3:] or not all(number.isdecimal() and int(number) >= 2 for number in sys.argv[1:3]):
        sys.exit("Usage: alternate.py TURNS MILLISECONDS_PER_TURN PGBENCH_ARGUMENT... -- PGBENCH_ARGUMENT..., with at least 2 turns")
    turns, seconds, middle = int(sys.argv[1]), int(sys.argv[2]) / 1000, sys.argv.index("--")
    with ExitStack() as resources:
        loads = [Load(resources, arguments) for arguments in (sys.argv[3:middle], sys.argv[middle + 1 :])]
        one, other = alternate(loads, turns, seconds, UNMEASURED_TURNS)
    ratio, margin = one.relative_to(other)
    print(f"| {one.rate():.0f} | {other.rate():.0f} | {ratio:.2f} ± {margin:.2f} |")


try:
    main()
except Failure as failure:
    sys.exit(f"alternate.py: {failure}")
