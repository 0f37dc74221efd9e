"""Runs the programs of the observed checkout."""

import os
import shlex
import signal
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from subprocess import PIPE, CompletedProcess, Popen, TimeoutExpired

from .answer import Answer, CheckError, Format, Topic

INPUTS = Path(__file__).parent / "inputs"
COMMAND_SECONDS_MAX = 600  # A script may have to build its program first.


@dataclass(frozen=True)
class Checkout:
    """A checkout, and the temporary folder in which its programs run."""

    root: Path
    work: Path

    def run(self, command: str, variables: Mapping[str, str] | None = None, stdin: str = "") -> CompletedProcess[str]:
        """Runs a command whose first word is a path in the checkout, without the caller's settings for OmniSQL and psql."""
        program, *arguments = shlex.split(command)
        environment = {
            name: value for name, value in os.environ.items() if name == "OMNISQL_JAVA_OPTS" or not name.startswith(("OMNISQL_", "QUARKUS_", "SMALLRYE_", "PG"))
        }
        environment |= {"LC_ALL": "C.UTF-8", "NO_COLOR": "1", "PSQLRC": os.devnull, "OMNISQL_DATA": str(self.work / "data"), **(variables or {})}
        with Popen(
            [self.root / program, *arguments], cwd=self.work, env=environment, stdin=PIPE, stdout=PIPE, stderr=PIPE, encoding="utf-8", start_new_session=True
        ) as process:
            try:
                output, errors = process.communicate(stdin, COMMAND_SECONDS_MAX)
            except TimeoutExpired:
                raise CheckError(f"{command} did not end within {COMMAND_SECONDS_MAX} s") from None
            finally:
                if process.poll() is None:
                    os.killpg(process.pid, signal.SIGKILL)
        return CompletedProcess(command, process.returncode, output.replace(str(self.work), "<folder>"), errors.replace(str(self.work), "<folder>"))


def answer_of(result: CompletedProcess[str], format: Format, topic: Topic = "output") -> Answer:
    """The exit code and standard output of a command."""
    return Answer(topic, result.args, format, result.stdout, f"exit code {result.returncode}", result.stderr)
