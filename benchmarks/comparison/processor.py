"""The processor time of running programs."""

import os
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

PARENT, USER_TIME, SYSTEM_TIME = 1, 11, 12


def processor_seconds(parents: Iterable[int]) -> float:
    """What these processes and their living children have used so far."""
    wanted, ticks = set(parents), 0
    for folder in Path("/proc").glob("[0-9]*"):
        with suppress(FileNotFoundError, ProcessLookupError):
            fields = (folder / "stat").read_text().rpartition(")")[2].split()
            if int(folder.name) in wanted or int(fields[PARENT]) in wanted:
                ticks += int(fields[USER_TIME]) + int(fields[SYSTEM_TIME])
    return ticks / os.sysconf("SC_CLK_TCK")
