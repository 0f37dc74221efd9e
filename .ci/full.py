#!/usr/bin/env python3
"""Runs all tests of the project, which a release needs, and prints what has passed on which commit.

It takes many hours. After an interruption or a failure it goes on with what has not passed on this commit. It exits with 0 only if every step has
passed on this commit, and every test that one step has skipped has passed in another.
"""

import argparse
import contextlib
import os
import shutil
import signal
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path

from results import Results

ROOT = Path(__file__).resolve().parent.parent
STOP_SECONDS = 120


@dataclass(frozen=True)
class Step:
    """A stage of .ci/run on one version of PostgreSQL. Where tests skip themselves by version, only their reports tell what is missing."""

    stage: str
    postgresql: int = 17
    skips_by_version: bool = False


STEPS = {
    **{stage: Step(stage) for stage in ("lint", "programs", "deployment", "upgrade", "regression", "sharded_regression")},
    "java": Step("java", skips_by_version=True),
    **{f"{stage}-{version}": Step(stage, version, skips_by_version=True) for version in (18, 19) for stage in ("formats", "cluster")},
    "sharding-18": Step("sharding", 18, skips_by_version=True),
    **{stage: Step(stage) for stage in ("kubernetes", "rehearsal", "testcontainers", "compose", "vm", "release", "simulate", "operator_soak")},
    **{f"campaign-{part}": Step("campaign") for part in range(1, 7)},
}


def git(*arguments: str) -> str:
    return subprocess.check_output(["git", *arguments], cwd=ROOT, text=True).strip()


def committed() -> str:
    """The commit of the checkout. Exits if files differ from it, because a result must belong to a commit."""
    if changes := git("status", "--porcelain"):
        sys.exit(f"full.py: these files differ from the commit:\n{changes}")
    return git("rev-parse", "HEAD")


def report_folders() -> list[Path]:
    return [folder for modules in ("*", "libs/*") for folder in ROOT.glob(f"{modules}/target/*-reports")]


def processes_of(session: int) -> list[int]:
    found = []
    for file in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):  # It has just ended.
            state, _, _, its_session, *_ = file.read_bytes().rpartition(b")")[2].split()
            if int(its_session) == session and state != b"Z":
                found.append(int(file.parent.name))
    return found


def stop(session: int) -> None:
    """Ends all processes of a step, and gives them time to clean up. They are in several process groups: timeout, for one, makes its own."""
    for number in (signal.SIGTERM, signal.SIGKILL):
        for process in processes_of(session):
            with contextlib.suppress(ProcessLookupError):
                os.kill(process, number)
        deadline = time.monotonic() + STOP_SECONDS
        while processes_of(session) and time.monotonic() < deadline:
            time.sleep(0.2)


def execute(step: Step, left_out: list[str], log: Path, hours: float) -> int | None:
    """Returns the exit code, or None after an interruption."""
    settings = {"CI": "true", "OMNISQL_CI_FULL": "true", "OMNISQL_CI_POSTGRES": str(step.postgresql), "OMNISQL_CI_PASSED": ",".join(left_out)}
    with log.open("w") as output:
        command = [str(ROOT / ".ci/run"), step.stage]
        process = subprocess.Popen(command, env=os.environ | settings, stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True)
    try:
        return process.wait(hours * 3600)
    except subprocess.TimeoutExpired:
        print(f"full.py: the step has not ended within {hours:g} hours", flush=True)
        return 1
    except KeyboardInterrupt:
        return None
    finally:
        stop(process.pid)
        process.wait()


def attempt(name: str, commit: str, results: Results, hours: float) -> bool:
    """Runs one step and stores its result. Returns False after an interruption."""
    step, record = STEPS[name], results.begin(name, commit)
    committed()  # The results may be in a folder that Git does not ignore.
    log = results.folder / f"{name}-{time.strftime('%Y%m%d-%H%M%S')}.log"
    print(f"{time.strftime('%T')} {name}: {log}", flush=True)
    for folder in report_folders():
        shutil.rmtree(folder)
    start = time.monotonic()
    code = execute(step, record.passed_classes, log, hours)
    if committed() != commit:
        sys.exit(f"full.py: the commit has changed during the step {name}")
    record.seconds += round(time.monotonic() - start)
    reports = [report for folder in report_folders() for report in folder.glob("TEST-*.xml")]
    record.end(code, log.read_text(errors="replace"), reports, step.skips_by_version)
    results.save()
    return code is not None


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("steps", nargs="*", metavar="STEP", help=f"run these, even if they have passed: {', '.join(STEPS)}")
    parser.add_argument("--results", type=Path, default=ROOT / "target/full", metavar="FOLDER", help="for results and logs (default: target/full)")
    parser.add_argument("--step-hours", type=float, default=6, metavar="N", help="a step that takes longer fails (default: 6)")
    parser.add_argument("--table", action="store_true", help="only print the table")
    options = parser.parse_args()
    if unknown := [name for name in options.steps if name not in STEPS]:
        parser.error(f"unknown step '{unknown[0]}'; the steps are: {', '.join(STEPS)}")
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) is not signal.SIG_IGN:  # As under nohup.
            signal.signal(number, signal.default_int_handler)

    commit, results = committed(), Results(options.results)
    for name in [] if options.table else options.steps or results.open_steps(STEPS, commit):
        if not attempt(name, commit, results, options.step_hours):
            break
    print(results.table(STEPS, commit))
    return 0 if results.is_whole(STEPS, commit) else 1


if __name__ == "__main__":
    sys.exit(main())
