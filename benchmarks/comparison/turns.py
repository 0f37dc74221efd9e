"""Loads of pgbench that keep their connections and take short turns, because the speed of a shared machine changes within seconds."""

import signal
import subprocess
import tempfile
import time
from bisect import bisect
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack
from pathlib import Path

from .figures import Failure, Sample
from .processor import processor_seconds

# The start of a turn does not count, because the servers may still work for the previous load.
RUN_IN_SHARE = 0.2
WAIT_SECONDS_MAX = 120
LIFE_SECONDS_MAX = 24 * 3600
POLL_SECONDS = 0.01


class Load:
    """A pgbench that runs only during its turns. It ends with the resources, if not before."""

    def __init__(self, resources: ExitStack, arguments: Sequence[str], environment: Mapping[str, str] | None = None, charged: Sequence[int] = ()) -> None:
        """With `charged`, a rate is per second of the processor time of these processes and their children, and a turn has no run-in."""
        self._charged = charged
        self._folder = Path(resources.enter_context(tempfile.TemporaryDirectory()))
        self._turns: list[tuple[float, float, float, float]] = []
        command = ["pgbench", f"--time={LIFE_SECONDS_MAX}", "--log", f"--log-prefix={self._folder}/log", *arguments]
        self._process = resources.enter_context(subprocess.Popen(command, stdout=subprocess.DEVNULL, env=environment))
        resources.callback(self._process.kill)
        self._await_transactions()
        self._process.send_signal(signal.SIGSTOP)

    def _await_transactions(self) -> None:
        """pgbench starts when all its clients are connected, and writes its log after about a hundred transactions."""
        deadline = time.monotonic() + WAIT_SECONDS_MAX
        while not any(log.stat().st_size for log in self._folder.iterdir()):
            if self._process.poll() is not None or time.monotonic() > deadline:
                raise Failure("pgbench has not started its transactions")
            time.sleep(POLL_SECONDS)

    def run(self, seconds: float) -> None:
        """Runs without a measurement."""
        self._process.send_signal(signal.SIGCONT)
        time.sleep(seconds)
        self._process.send_signal(signal.SIGSTOP)

    def take_turn(self, seconds: float, run_in_share: float = RUN_IN_SHARE) -> None:
        """Runs, and measures after the run-in."""
        run_in = 0 if self._charged else run_in_share * seconds
        before = processor_seconds(self._charged) if self._charged else 0
        resumed = time.time()
        self.run(seconds)
        spent = processor_seconds(self._charged) - before if self._charged else seconds - run_in
        self._turns.append((resumed, resumed + run_in, resumed + seconds, spent))

    def stop(self) -> None:
        """Lets the open transactions end. Raises Failure if a client has had an error."""
        self._process.send_signal(signal.SIGALRM)  # As at the end of its time.
        self._process.send_signal(signal.SIGCONT)
        if self._process.wait(WAIT_SECONDS_MAX) != 0:
            raise Failure(f"pgbench has failed with status {self._process.returncode}")

    def finish(self) -> Sample:
        """Stops, and returns the transactions that ended in the turns. One that spans a pause has no latency."""
        self.stop()
        rows = (line.split() for log in self._folder.iterdir() for line in log.read_text().splitlines())
        ended = sorted((int(row[4]) + int(row[5]) / 1e6, int(row[2]) / 1e6) for row in rows)
        sample = Sample([], [])
        for resumed, start, end, spent in self._turns:
            counted = ended[bisect(ended, (start, 0)) : bisect(ended, (end, 0))]
            sample.rates.append(len(counted) / spent)
            sample.millis.extend(1000 * seconds for at, seconds in counted if at - seconds >= resumed)
        if not sample.millis:
            raise Failure("no transaction fitted into a turn; choose longer turns")
        return sample


def in_turns[T](items: Sequence[T], turns: int) -> Iterator[T]:
    """Each item once in each turn. The order alternates, so that a trend of the machine favours none.

    >>> "".join(in_turns("abc", 3))
    'abccbaabc'
    """
    for turn in range(turns):
        yield from reversed(items) if turn % 2 else items


def alternate(loads: Sequence[Load], turns: int, seconds: float, unmeasured_turns: int = 1, run_in_share: float = RUN_IN_SHARE) -> list[Sample]:
    """Measures and stops the loads. None of them may hold a lock between its statements that another needs."""
    for load in in_turns(loads, unmeasured_turns):
        load.run(seconds)
    for load in in_turns(loads, turns):
        load.take_turn(seconds, run_in_share)
    return [load.finish() for load in loads]
