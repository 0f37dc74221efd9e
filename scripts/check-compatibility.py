#!/usr/bin/env python3
"""Fails if a checkout lacks something that a release has offered to its users. Additions are allowed.

Runs the scripts and commands of the checkout against a temporary local cluster, reduces their answers to one fact per line, and compares these
with scripts/compatibility/recorded. Needs PyYAML, psql and openssl.

Exit codes: 0 if nothing is missing, 1 if something is, 2 if the check could not be completed.
"""

import argparse
import shutil
import signal
import sys
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from compatibility import commands, record, resources, routes, settings
from compatibility.answer import Answer, CheckError
from compatibility.checkout import Checkout
from compatibility.cluster import running_cluster

ROOT = Path(__file__).resolve().parent.parent


def observe(checkout: Checkout, answers: list[Answer]) -> None:
    """Appends to the list, which so keeps the answers before a failure. Each step with the cluster builds on those before it."""

    def step(title: str, found: Iterator[Answer]) -> None:
        print(f"Observing {title} ...", flush=True)
        answers.extend(found)

    step("resources and chart", resources.schemas(checkout))
    step("options", commands.options(checkout))
    step("the node's settings", settings.of_node(checkout))
    with ThreadPoolExecutor(1) as background, running_cluster(checkout) as (cluster, started):
        answers.append(started)
        reconfiguration = background.submit(routes.reconfiguration, cluster)
        step("the local cluster", commands.local_cluster(cluster))
        step("the load client", commands.load_client(cluster))
        step("backups", commands.backups(cluster))
        step("SQL over HTTP", routes.sql(cluster))
        step("status and metrics", routes.reports(cluster))
        step("the command line", commands.command_line(cluster))
        step("the router's settings", settings.of_router(cluster))
        step("the admin API", routes.administration(cluster))
        answers.append(reconfiguration.result())
        step("changes of the members", commands.member_changes(cluster))


def parse_arguments() -> argparse.Namespace:
    """Ends the program if an argument is wrong or a needed program is missing."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("checkout", nargs="?", type=Path, default=ROOT, help="default: the one that contains this script")
    parser.add_argument("--record", action="store_true", help="replace the recorded facts by those of the checkout, which must be a release")
    parser.add_argument("--answers", type=Path, default=ROOT / "target/compatibility.json", metavar="FILE", help="where the full answers are kept")
    arguments = parser.parse_args()
    if not (arguments.checkout / "run-local-cluster.sh").is_file():
        parser.error(f"{arguments.checkout} is not a checkout of OmniSQL")
    for program in ("psql", "openssl"):
        if not shutil.which(program):
            parser.error(f"{program} is not installed")
    return arguments


def main() -> int:
    """Returns the exit code."""
    arguments = parse_arguments()
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # The cluster must stop in that case too.
    answers: list[Answer] = []
    with tempfile.TemporaryDirectory(prefix="omnisql-compatibility-") as work:
        Path(work).chmod(0o711)  # A node of root runs PostgreSQL as another user.
        try:
            observe(Checkout(arguments.checkout.resolve(), Path(work).resolve()), answers)
        finally:
            record.keep_answers(answers, arguments.answers)
    if arguments.record:
        record.write(answers)
    recorded = record.read()
    missing = record.missing(recorded, answers)
    for line in missing:
        print(f"MISSING {line}")
    print(f"{len(missing)} of {sum(map(len, recorded.values()))} recorded facts are missing. The full answers are in {arguments.answers}")
    return 1 if missing else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (CheckError, OSError, KeyboardInterrupt) as failure:
        print(f"check-compatibility.py: {str(failure) or 'interrupted'}", file=sys.stderr)
        sys.exit(2)
