"""Loads of pgbench, and what its log says."""

import signal
import time
from dataclasses import dataclass
from typing import NamedTuple

from .endpoint import Endpoint
from .failure import Failure, check
from .programs import wait_until
from .workspace import Workspace, tail

LIFE_SECONDS_MAX = 24 * 3600
STOP_SECONDS_MAX = 120


@dataclass(frozen=True)
class Script:
    """A script of pgbench; without a text, its standard script. Without a `setup` it uses pgbench's own tables."""

    text: str = ""
    setup: str = ""
    holds_locks: bool = False  # Between its statements.


class Transaction(NamedTuple):
    """Its end in seconds since 1970, its duration, and "ok" or its SQLSTATE."""

    ended: float
    seconds: float
    outcome: str = "ok"

    @staticmethod
    def parse(line: str) -> Transaction:
        """Reads a line of pgbench's log. With a fixed rate, the wait for the transaction's turn does not count."""
        _, _, micros, _, epoch, epoch_micros, *lag = line.split()
        ended = int(epoch) + int(epoch_micros) / 1e6
        if micros == "failed":
            return Transaction(ended, 0, "40001")
        return Transaction(ended, (int(micros) - int(lag[0] if lag else 0)) / 1e6)


class Load:
    """A running pgbench. It keeps its connections while it is paused."""

    def __init__(self, space: Workspace, endpoint: Endpoint, script: Script, connections: int, *options: str) -> None:
        self._folder = space.new_path("pgbench")
        self._folder.mkdir()
        self._output = self._folder.with_suffix(".log")
        source = f"--file={space.write(f'{self._folder.name}.sql', script.text)}" if script.text else "--builtin=tpcb-like"
        fixed = ["--no-vacuum", "--jobs=2", f"--time={LIFE_SECONDS_MAX}", "--log", f"--log-prefix={self._folder}/thread"]
        command = [*endpoint.prefix, "pgbench", *fixed, source, f"--client={connections}", *options]
        self._process = space.spawn(self._output, *command, environment=endpoint.variables())
        wait_until(lambda: any(self._folder.iterdir()) or self.has_ended(), "pgbench has not started", pause=0.01)

    def has_ended(self) -> bool:
        """True after `finish`, and after an error that has ended all clients."""
        return self._process.poll() is not None

    def await_transactions(self) -> None:
        """pgbench starts when all its clients are connected, and writes its log after about a hundred transactions."""
        wait_until(lambda: any(log.stat().st_size for log in self._folder.iterdir()) or self.has_ended(), "pgbench has logged nothing", pause=0.01)
        check(not self.has_ended(), f"pgbench has failed: {tail(self._output)}")

    def pause(self) -> None:
        """Open transactions keep their locks meanwhile."""
        self._process.send_signal(signal.SIGSTOP)

    def run(self, seconds: float) -> None:
        """Continues for this time, and pauses again."""
        self._process.send_signal(signal.SIGCONT)
        time.sleep(seconds)
        self.pause()

    def end(self) -> None:
        """Lets the open transactions end, and does not wait for them."""
        self._process.send_signal(signal.SIGALRM)  # As at the end of its time.
        self._process.send_signal(signal.SIGCONT)

    def finish(self, allows_errors: bool = False) -> list[Transaction]:
        """Ends, and returns all transactions in the order of their ends."""
        self.end()
        status = self._process.wait(STOP_SECONDS_MAX)
        transactions: list[Transaction] = []
        for log in self._folder.iterdir():
            with log.open() as lines:
                transactions.extend(Transaction.parse(line) for line in lines if line.endswith("\n"))
            log.unlink()
        if not allows_errors and (status != 0 or any(each.outcome != "ok" for each in transactions)):
            raise Failure(f"a client of pgbench has had an error: {tail(self._output)}")
        return sorted(transactions)


def longest_seconds(transactions: list[Transaction]) -> float:
    """The duration of the slowest, or 0 if there is none."""
    return max((each.seconds for each in transactions), default=0)
