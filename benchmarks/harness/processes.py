"""What Linux tells about running processes and the machine."""

import os
import signal
import time
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from .programs import run

PARENT, USER_TIME, SYSTEM_TIME = 1, 11, 12  # In /proc/PID/stat, after the name.
IDLE_TIME = 3  # In /proc/stat, after the name.


def with_children(parent: int) -> list[int]:
    """The process and its living children."""
    everyone = (int(folder.name) for folder in Path("/proc").glob("[0-9]*"))
    return [parent, *(process for process in everyone if _stat(process, PARENT) == parent)]


def processor_seconds(processes: Iterable[int]) -> float:
    """What these processes have used so far."""
    return sum(_stat(process, USER_TIME, SYSTEM_TIME) for process in processes) / os.sysconf("SC_CLK_TCK")


def peak_mebibytes(process: int) -> float:
    """The most resident memory that the process has had."""
    return _kibibytes(Path(f"/proc/{process}/status"), "VmHWM") / 1024


def has_mapped(process: int, *names: str) -> bool:
    """Whether the process has a file with one of these names in its memory."""
    maps = Path(f"/proc/{process}/maps").read_text()
    return any(f"/{name}" in maps for name in names)


def send(processes: Iterable[int], number: signal.Signals) -> None:
    """Sends the signal to those that still exist."""
    for process in processes:
        with suppress(ProcessLookupError):
            os.kill(process, number)


def is_machine_idle() -> bool:
    """Whether the processors are idle for 80 % of the next half second."""
    before = _machine_ticks()
    time.sleep(0.5)
    ticks = [now - then for now, then in zip(_machine_ticks(), before, strict=True)]
    return ticks[IDLE_TIME] >= 0.8 * sum(ticks)


def machine() -> str:
    """Cores, memory, kernel and PostgreSQL."""
    gibibytes = _kibibytes(Path("/proc/meminfo"), "MemTotal") >> 20
    version = run("postgres", "--version").removeprefix("postgres (PostgreSQL) ")
    return f"{os.process_cpu_count()} cores, {gibibytes} GiB, Linux {os.uname().release}, PostgreSQL {version}"


def _stat(process: int, *places: int) -> int:
    """The sum of these fields, or 0 if the process has ended."""
    try:
        fields = Path(f"/proc/{process}/stat").read_bytes().rpartition(b")")[2].split()
    except (FileNotFoundError, ProcessLookupError):
        return 0
    return sum(int(fields[place]) for place in places)


def _kibibytes(file: Path, field: str) -> int:
    return int(file.read_text().partition(f"{field}:")[2].split()[0])


def _machine_ticks() -> list[int]:
    return [int(word) for word in Path("/proc/stat").read_text().split()[1:8]]
