#!/usr/bin/env python3
"""Compares two local clusters. Usage: alternate_clusters.py TURNS MILLISECONDS_PER_TURN FOLDER URI BASELINE_FOLDER BASELINE_URI PGBENCH_ARGUMENT...

Like alternate.py, but each cluster is paused together with its load. Otherwise its background work would slow both loads, and cancel out.
Prints both rates, and what the first cluster lacks of the baseline's with two standard errors, as cells of a table.
"""

import os
import signal
import subprocess
import sys
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from pathlib import Path

from comparison.figures import Failure
from comparison.turns import Load, in_turns

UNMEASURED_TURNS = 4


class Cluster:
    """The processes of the nodes in a folder, and of their PostgreSQL."""

    def __init__(self, folder: str) -> None:
        files = [*Path(folder).glob("node-*/node.pid"), *Path(folder).glob("node-*/postgresql/pgdata/postmaster.pid")]
        if not files:
            raise Failure(f"no cluster runs in {folder}")
        self._parents = [file.read_text().split()[0] for file in files]
        self._children: list[str] = []

    def pause(self) -> None:
        """The parents stop first, so that the list of their children is complete."""
        send(self._parents, signal.SIGSTOP)
        self._children = subprocess.check_output(["pgrep", "--parent", ",".join(self._parents)], text=True).split()
        send(self._children, signal.SIGSTOP)

    def resume(self) -> None:
        """Does nothing to a running cluster."""
        send(self._children + self._parents, signal.SIGCONT)


def send(processes: Sequence[str], number: signal.Signals) -> None:
    for process in processes:
        with suppress(ProcessLookupError):
            os.kill(int(process), number)


def alternate(sides: Sequence[tuple[Cluster, Load]], turns: int, seconds: float) -> None:
    """The whole turn counts, because the timers that expired in the pause fire at its start."""
    for _, load in in_turns(sides, UNMEASURED_TURNS):
        load.run(seconds)
    with ExitStack() as paused:
        for cluster, _ in sides:
            paused.callback(cluster.resume)
            cluster.pause()
        for cluster, load in in_turns(sides, turns):
            cluster.resume()
            load.take_turn(seconds, run_in_share=0)
            cluster.pause()


def main() -> None:
    if len(sys.argv) < 7 or not all(number.isdecimal() and int(number) >= 2 for number in sys.argv[1:3]):
        sys.exit(__doc__)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # Resumes the clusters.
    with ExitStack() as resources:
        sides = [(Cluster(folder), Load(resources, [*sys.argv[7:], uri])) for folder, uri in (sys.argv[3:5], sys.argv[5:7])]
        alternate(sides, int(sys.argv[1]), int(sys.argv[2]) / 1000)
        measured, baseline = (load.finish() for _, load in sides)
    ratio, margin = measured.relative_to(baseline)
    if margin is None:
        raise Failure("one turn is too few for a comparison")
    print(f"| {measured.rate():.0f} | {baseline.rate():.0f} | {100 * (1 - ratio):.1f} % ± {100 * margin:.1f} % |")


try:
    main()
except Failure as failure:
    sys.exit(f"alternate_clusters.py: {failure}")
