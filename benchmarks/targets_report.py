#!/usr/bin/env python3
"""Prints the table of targets.sh from its measurements. A result that misses its target is bold."""

import sys
from collections import defaultdict
from collections.abc import Callable, Iterable
from pathlib import Path
from statistics import median

LEADER = "OmniSQL, three nodes, clients at the leader"
FOLLOWER = "OmniSQL, three nodes, clients at a follower"
PRIMARY = "PostgreSQL, ANY 1 of 2 standbys, remote_apply"
LOCAL = "OmniSQL, local at a follower"


class Measurements:
    """The lines that `record` of common.sh has written."""

    def __init__(self, file: Path) -> None:
        self._values: dict[tuple[str, str], dict[tuple[int, int], float]] = defaultdict(dict)
        for line in file.read_text(encoding="utf-8").splitlines():
            work, system, connections, number, value = line.split("|")
            self._values[work, system][int(connections), int(number)] = float(value)

    def ratios(self, work: str, system: str, rival: str) -> list[float]:
        """For each number of connections, the median of the ratios within a round."""
        ours, theirs = self._values[work, system], self._values[work, rival]
        rounds: dict[int, list[float]] = defaultdict(list)
        for key in sorted(ours.keys() & theirs.keys()):
            rounds[key[0]].append(ours[key] / theirs[key])
        return [median(ratios) for ratios in rounds.values()]

    def seconds(self, work: str, summary: Callable[[Iterable[float]], float]) -> list[float]:
        """The summary of all rounds, if there are any."""
        millis = self._values[work, "OmniSQL"].values()
        return [summary(millis) / 1000] if millis else []


def row(work: str, rival: str, results: list[float], relation: str, target: float) -> None:
    """Prints one row. The relation is ≥ or ≤."""
    cells = [f"{value:.2f}" if (value >= target if relation == "≥" else value <= target) else f"**{value:.2f}**" for value in results]
    print(f"| {work} | {rival} | {' / '.join(cells) or 'not measured'} | {relation} {target} |")


def main() -> None:
    """Reads the file that the first argument names."""
    measured = Measurements(Path(sys.argv[1]))
    print("| Work | Relative to | Result | Target |\n|---|---|--:|--:|")
    for work in ("tpcb", "upserts"):
        row(f"`{work}` at the leader", "primary with standbys", measured.ratios(work, LEADER, PRIMARY), "≥", 0.8)
        row(f"`{work}`, each flush 1 ms longer", "the same", measured.ratios(f"{work} with slow flushes", LEADER, PRIMARY), "≥", 1.0)
        row(f"`{work}` at a follower", "the same behind PgBouncer", measured.ratios(work, FOLLOWER, "PgBouncer"), "≥", 0.75)
    row("first 10 s of new processes", "the last round", measured.ratios("upserts", "OmniSQL, first 10 s", LEADER), "≥", 0.7)
    row("reads at level `local`", "PgBouncer", measured.ratios("reads", LOCAL, "PgBouncer"), "≥", 0.9)
    row("reads at level `linearizable`", "level `local`", measured.ratios("reads", "OmniSQL, linearizable at a follower", LOCAL), "≥", 0.8)
    row("new connections", "PgBouncer", measured.ratios("connections", "OmniSQL", "PgBouncer"), "≥", 0.5)
    for work in ("COPY of 1000 MB", "CREATE INDEX on these rows", "migration of 1,000 statements"):
        row(f"{work}: time", "primary with standbys", measured.ratios(work, "OmniSQL", "PostgreSQL"), "≤", 1.3)
    row("failover: median, s", "", measured.seconds("failover", median), "≤", 1.0)
    row("failover: longest, s", "", measured.seconds("failover", max), "≤", 2.0)
    row("handover: longest write, s", "", measured.seconds("handover", max), "≤", 1.0)


if __name__ == "__main__":
    main()
