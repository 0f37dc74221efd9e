"""How clients reach a database, and sessions that stay open."""

import select
import subprocess
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import NamedTuple

from .failure import Failure, check
from .programs import RUN_SECONDS_MAX, Word, run
from .workspace import Workspace, tail

PSQL = ("psql", "-XqAt")
PATIENCE = "SET omnisql.timeout = '30min'"


@dataclass(frozen=True)
class Endpoint:
    """The password is in the environment, because all users of the machine can see the arguments of commands."""

    port: int
    user: str
    database: str
    environment: Mapping[str, str] = field(default_factory=dict)
    host: str = "127.0.0.1"
    prefix: tuple[str, ...] = ()  # For the commands of clients.

    def variables(self) -> dict[str, str]:
        """What libpq needs to connect."""
        return {"PGHOST": self.host, "PGPORT": str(self.port), "PGUSER": self.user, "PGDATABASE": self.database, **self.environment}

    def with_environment(self, **variables: str) -> Endpoint:
        """The same with further variables."""
        return replace(self, environment={**self.environment, **variables})

    def at_level(self, level: str) -> Endpoint:
        """The same with this read level."""
        return self.with_environment(PGOPTIONS=f"-c omnisql.read_level={level}")

    def run(self, *command: Word) -> str:
        """Runs a client program to its end."""
        return run(*self.prefix, *command, environment=self.variables())

    def sql(self, *statements: str) -> str:
        """Runs the statements in a new session, and returns their rows. Raises Failure at the first error."""
        return self.run(*PSQL, "--set=ON_ERROR_STOP=1", *(f"--command={statement}" for statement in statements))

    def try_sql(self, statement: str) -> str | None:
        """The rows, or None after an error."""
        try:
            return self.sql(statement)
        except Failure:
            return None


class Dialogue:
    """A program that answers lines with lines."""

    def __init__(self, space: Workspace, name: str, *command: Word, environment: Mapping[str, str]) -> None:
        self.log: Path = space.new_path(name).with_suffix(".log")
        self.process: subprocess.Popen[bytes] = space.spawn(self.log, *command, environment=environment, talks=True)
        self._unread = b""

    def say(self, line: str) -> None:
        """Sends a line."""
        assert self.process.stdin
        self.process.stdin.write(f"{line}\n".encode())

    def hear(self) -> str:
        """Waits for the next line."""
        assert self.process.stdout
        while b"\n" not in self._unread:
            output = select.poll()  # select() takes no descriptor above 1023.
            output.register(self.process.stdout, select.POLLIN)
            is_readable = output.poll(1000 * RUN_SECONDS_MAX)
            more = self.process.stdout.read(65536) if is_readable else b""
            if not more:
                raise Failure(f"{self.log.stem} has not answered: {tail(self.log)}")
            self._unread += more
        line, _, self._unread = self._unread.partition(b"\n")
        return line.decode()


class Answer(NamedTuple):
    """The rows of a statement, and its time as psql measures it."""

    rows: list[str]
    seconds: float


class Session(Dialogue):
    """A psql that keeps its connection."""

    END = "end of the answer, SQLSTATE "

    def __init__(self, space: Workspace, endpoint: Endpoint) -> None:
        super().__init__(space, "psql", *endpoint.prefix, *PSQL, environment={**endpoint.variables(), "LC_ALL": "C"})
        self.say(r"\timing on")

    def ask(self, statement: str, expected_state: str = "00000") -> Answer:
        """Runs a statement without its semicolon, or a command of psql."""
        self.say(statement if statement.startswith("\\") else f"{statement};")
        self.say(rf"\echo {self.END}:SQLSTATE")
        lines = []
        while not (line := self.hear()).startswith(self.END):
            lines.append(line)
        state = line.removeprefix(self.END)
        check(state == expected_state, f"'{statement}' has ended with {state} instead of {expected_state}: {tail(self.log)}")
        *rows, timing = lines
        return Answer(rows, float(timing.split()[1]) / 1000)
