#!/usr/bin/env python3
"""Compares two loads of pgbench. Usage: alternate.py TURNS MILLISECONDS_PER_TURN PGBENCH_ARGUMENT... -- PGBENCH_ARGUMENT...

The speed of a shared machine changes within seconds. So both loads keep their connections and take short turns, while the other is paused.
A load must hold no lock between its statements that the other needs. Prints both rates, their ratio and its margin as cells of a table.
"""

import signal
import statistics
import subprocess
import sys
import tempfile
import time
from bisect import bisect
from contextlib import ExitStack
from pathlib import Path

TURNS_TO_CONNECT = 8
RUN_IN_SHARE = 0.2


class Load:
    """A pgbench that runs only during its turns."""

    def __init__(self, resources: ExitStack, turns: int, seconds: float, arguments: list[str]) -> None:
        self.seconds = seconds
        self.folder = Path(resources.enter_context(tempfile.TemporaryDirectory()))
        self.turns: list[tuple[float, float]] = []
        command = ["pgbench", f"--time={60 + 4 * (turns + TURNS_TO_CONNECT) * seconds:.0f}", "--log", f"--log-prefix={self.folder}/log", *arguments]
        self.process = subprocess.Popen(command, stdout=subprocess.DEVNULL)
        resources.callback(self.process.kill)
        time.sleep(TURNS_TO_CONNECT * seconds)
        self.process.send_signal(signal.SIGSTOP)

    def take_turn(self) -> None:
        """The start does not count, because the servers may still work for the other load."""
        self.process.send_signal(signal.SIGCONT)
        time.sleep(RUN_IN_SHARE * self.seconds)
        start = time.time()
        time.sleep((1 - RUN_IN_SHARE) * self.seconds)
        self.turns.append((start, time.time()))
        self.process.send_signal(signal.SIGSTOP)

    def finish(self) -> list[float]:
        """Returns the transactions per second of each turn."""
        self.process.send_signal(signal.SIGALRM)  # As at the end of its time.
        self.process.send_signal(signal.SIGCONT)
        if self.process.wait(timeout=60) != 0:
            sys.exit(f"alternate.py: pgbench has failed with status {self.process.returncode}")
        rows = (line.split() for log in self.folder.iterdir() for line in log.read_text().splitlines())
        ends = sorted(int(row[4]) + int(row[5]) / 1e6 for row in rows)
        return [(bisect(ends, end) - bisect(ends, start)) / (end - start) for start, end in self.turns]


def main() -> None:
    if "--" not in sys.argv[3:] or not all(number.isdecimal() and int(number) >= 2 for number in sys.argv[1:3]):
        sys.exit("Usage: alternate.py TURNS MILLISECONDS_PER_TURN PGBENCH_ARGUMENT... -- PGBENCH_ARGUMENT..., with at least 2 turns")
    turns, seconds, middle = int(sys.argv[1]), int(sys.argv[2]) / 1000, sys.argv.index("--")
    with ExitStack() as resources:
        loads = [Load(resources, turns, seconds, arguments) for arguments in (sys.argv[3:middle], sys.argv[middle + 1 :])]
        for turn in range(turns):
            for load in loads if turn % 2 else loads[::-1]:
                load.take_turn()
        ones, others = (load.finish() for load in loads)
    one, other = statistics.mean(ones), statistics.mean(others)
    ratio = one / other
    margin = 2 * statistics.stdev(a - ratio * b for a, b in zip(ones, others, strict=True)) / turns**0.5 / other
    print(f"| {one:.0f} | {other:.0f} | {ratio:.2f} ± {margin:.2f} |")


main()
