"""Finds programs, runs them to their end, and waits for conditions."""

import os
import shutil
import signal
import sys
import time
from collections.abc import Callable, Mapping
from contextlib import suppress
from functools import cache
from pathlib import Path
from subprocess import DEVNULL, PIPE, Popen

from .failure import Failure, check

ROOT = Path(__file__).resolve().parents[2]
# PostgreSQL refuses to run as root; in a user namespace of its own it is not.
AS_POSTGRES = ("unshare", "-U") if os.geteuid() == 0 else ()
RUN_SECONDS_MAX = 2 * 3600

type Word = str | int | Path


def note(text: str) -> None:
    """Shows the progress, apart from the results."""
    print(text, file=sys.stderr, flush=True)


def run(*command: Word, environment: Mapping[str, str] = {}, folder: Path | None = None) -> str:
    """Returns the program's output. The environment adds variables. An interruption also ends the program's children."""
    words = [str(word) for word in command]
    with Popen(words, env={**os.environ, **environment}, cwd=folder, process_group=0, text=True, stdin=DEVNULL, stdout=PIPE, stderr=PIPE) as process:
        try:
            output, errors = process.communicate(timeout=RUN_SECONDS_MAX)
        except BaseException:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            raise
    check(process.returncode == 0, f"'{' '.join(words)[:300]}' has ended with status {process.returncode}:\n{(output[-1000:] + errors[-2000:]).strip()}")
    return output.strip()


def timed(action: Callable[[], object]) -> float:
    """The seconds that the action takes."""
    start = time.monotonic()
    action()
    return time.monotonic() - start


def wait_until(condition: Callable[[], object], failure: str, seconds: float = 300, pause: float = 0.1) -> None:
    """Raises Failure if the condition does not come true in time."""
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise Failure(f"{failure} within {seconds:g} s")
        time.sleep(pause)


def require(program: str) -> None:
    """Raises Failure unless the program is installed."""
    check(shutil.which(program), f"the program {program} is needed, but is not on the PATH")


@cache
def postgresql(major: int = 17) -> Path:
    """The folder with the programs of this version, which is installed if necessary."""
    command = 'use_postgresql_17 && echo "$postgresql_17"' if major == 17 else f"newer_postgresql {major}"
    return Path(_ask_script("postgresql.sh", command))


@cache
def java() -> Path:
    """The launcher of the JDK that the nodes use."""
    return Path(_ask_script("jdk.sh", 'find_jdk25 && echo "$JAVA_HOME/bin/java"'))


def _ask_script(name: str, command: str) -> str:
    return run("bash", "-c", f'. "$0" && {command}', ROOT / "scripts" / name)
