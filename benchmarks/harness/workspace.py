"""A temporary folder with the processes that work in it. Both end together, also after a signal."""

import os
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from itertools import count
from pathlib import Path

from .programs import Word, note

SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
STOP_SECONDS_MAX = 90


class Workspace:
    """Whatever is added to `clean_up` is undone in reverse order."""

    def __init__(self, folder: Path, clean_up: ExitStack) -> None:
        self.folder = folder
        self.clean_up = clean_up
        self._numbers = count(1)

    def new_path(self, name: str) -> Path:
        """A path that has not been used."""
        return self.folder / f"{name}-{next(self._numbers)}"

    def write(self, name: str, text: str) -> Path:
        """Writes a file that only this user can read."""
        file = self.folder / name
        file.touch(0o600)
        file.write_text(text, encoding="utf-8")
        return file

    def spawn(
        self, log: Path, *command: Word, environment: Mapping[str, str] = {}, folder: Path | None = None, talks: bool = False, own_session: bool = False
    ) -> subprocess.Popen[bytes]:
        """Starts a program that appends its output to the log. If it `talks`, its standard input and output are pipes.

        With autogroups, Linux shares the cores between sessions. Each node and each process of PostgreSQL has its own.
        """
        with log.open("ab") as file:
            process = subprocess.Popen(
                [str(word) for word in command],
                env={**os.environ, **environment},
                cwd=folder,
                start_new_session=own_session,
                process_group=None if own_session else 0,  # Ctrl-C must not end it before its turn in the clean-up.
                bufsize=0,
                stdin=subprocess.PIPE if talks else subprocess.DEVNULL,
                stdout=subprocess.PIPE if talks else file,
                stderr=file,
            )
        self.clean_up.callback(stop, process)
        return process


def stop(process: subprocess.Popen[bytes]) -> None:
    """Asks a process to end, also a paused one, and kills it if it does not."""
    process.terminate()
    process.send_signal(signal.SIGCONT)
    try:
        process.wait(STOP_SECONDS_MAX)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()


def tail(log: Path) -> str:
    """The end of a log, for the message of a failure."""
    return log.read_text(errors="replace")[-1500:].strip()


@contextmanager
def workspace(logs: Path) -> Iterator[Workspace]:
    """Turns signals into an exit, which waits for the clean-up. After an error the logs are copied to the given folder."""
    received: list[int] = []
    is_ending = False

    def on_signal(number: int, _: object) -> None:
        received.append(number)
        if not is_ending and len(received) == 1:
            note("Stopping the servers ...")
            sys.exit(128 + number)

    with ExitStack() as clean_up:
        for number in SIGNALS:
            clean_up.callback(signal.signal, number, signal.signal(number, on_signal))
        folder = Path(clean_up.enter_context(tempfile.TemporaryDirectory(prefix="omnisql-bench.")))
        folder.chmod(0o755)  # The PostgreSQL of root's nodes runs as another user.
        try:
            yield Workspace(folder, clean_up)
        except Exception:
            _keep_logs(folder, logs)
            raise
        finally:
            is_ending = True
    if received:
        sys.exit(128 + received[0])


def _keep_logs(folder: Path, logs: Path) -> None:
    for log in folder.rglob("*.log"):
        logs.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(log, logs / "-".join(log.relative_to(folder).parts))
    note(f"The logs are in {logs}")
