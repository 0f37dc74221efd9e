"""Makes the flushes of all servers slower, like those of a disk behind a network."""

import shlex
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path

from .failure import check
from .processes import has_mapped
from .programs import postgresql, run
from .workspace import Workspace


class SlowFlushes:
    """Servers need the `environment`, and nodes also the folder `programs`. Their flushes are slow only within `delay`."""

    def __init__(self, space: Workspace) -> None:
        self._library = space.folder / "slow-flush.so"
        run("cc", "-std=c23", "-shared", "-fPIC", "-O2", "-o", self._library, Path(__file__).with_name("slow-flush.c"), "-ldl")
        self._micros = space.write("flush-micros", "0\n")
        self.environment = {"LD_PRELOAD": str(self._library), "FLUSH_MICROS_FILE": str(self._micros)}

        # A node does not pass its environment on to its PostgreSQL, so it gets a script in place of that program.
        self.programs = space.folder / "bin"
        self.programs.mkdir()
        for name in ("initdb", "pg_rewind"):
            (self.programs / name).symlink_to(postgresql() / name)
        command = ["env", *(f"{name}={value}" for name, value in self.environment.items()), str(postgresql() / "postgres")]
        script = space.write("bin/postgres", f'#!/usr/bin/env bash\nexec {shlex.join(command)} "$@"\n')
        for path in (self.programs, script, self._library, self._micros):
            path.chmod(0o755)

    @contextmanager
    def delay(self, micros: int, servers: Iterable[int]) -> Iterator[None]:
        """Raises Failure if one of these processes would flush at full speed."""
        for process in servers:
            check(has_mapped(process, self._library.name), f"the process {process} flushes at full speed")
        self._set(micros)
        yield
        self._set(0)

    def _set(self, micros: int) -> None:
        with self._micros.open("r+") as file:  # The servers have it in their memory, so it must not be truncated.
            file.write(f"{micros}\n")
