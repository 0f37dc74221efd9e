#!/usr/bin/env python3
"""Runs benchmarks on this machine. A system and its rivals take turns, so that they meet the same conditions.

Prints a table, and writes table.md, chart.svg and results.json. A ratio is the system's mean divided by the rival's, with two
standard errors: above 1 is better for a rate, and worse for a time. The nodes get the OMNISQL_ variables of the environment.

examples:
  benchmarks/compare.py upserts upserts-slow --rivals baseline,haproxy --connections 1,16
  benchmarks/compare.py upserts reads status failover start --other-checkout ../previous-release
"""

import os
import resource
import subprocess
import sys
from argparse import Namespace
from collections.abc import Iterator, Mapping

from harness import choice, report
from harness.failure import Failure
from harness.figures import Row
from harness.lab import Lab
from harness.options import parser_for
from harness.processes import machine
from harness.programs import note, postgresql
from harness.scenario import Scenario, Trial
from harness.workspace import workspace
from scenarios import SCENARIOS


def prepare_process() -> None:
    """Clients get PostgreSQL's programs, enough files for thousands of connections, and none of the user's variables for libpq."""
    for name in [name for name in os.environ if name.startswith("PG")]:
        del os.environ[name]
    os.environ["PATH"] = f"{postgresql()}{os.pathsep}{os.environ['PATH']}"
    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))


def rows_of(name: str, scenario: Scenario, lab: Lab, options: Namespace) -> Iterator[Row]:
    """Runs one scenario. A failure gets its name."""
    note(f"Scenario {name} ...")
    try:
        yield from scenario.measure(Trial(scenario.title, lab, choice.options_of(scenario, options), choice.pairs_of(scenario, options)))
    except (Failure, OSError, subprocess.TimeoutExpired) as cause:
        raise Failure(f"{name}: {cause}") from cause


def measure(chosen: Mapping[str, Scenario], options: Namespace) -> None:
    """Prints each row at once, and writes the files after each scenario."""
    prepare_process()
    description = machine()
    rows: list[Row] = []
    print(description, report.HEADER, sep="\n\n", flush=True)
    for group in choice.by_lab(chosen):
        with workspace(options.output / "logs") as space:
            lab = Lab(space, options, any(scenario.has_slow_flushes for scenario in group.values()))
            for name, scenario in group.items():
                for row in rows_of(name, scenario, lab, options):
                    rows.append(row)
                    print(report.table_line(row), flush=True)
                report.save(options.output, description, rows)


def main() -> None:
    """Ends with status 2 for wrong arguments, and with 1 if a measurement fails."""
    parser = parser_for(SCENARIOS, __doc__)
    options = parser.parse_intermixed_args()
    if bool(options.scenarios) == bool(options.combine):
        parser.error("name either scenarios or --combine; --help lists the scenarios")
    try:
        chosen = choice.choose(SCENARIOS, options)
    except Failure as failure:
        parser.error(str(failure))
    try:
        choice.check_machine(chosen, options)
        options.output.mkdir(parents=True, exist_ok=True)
        if options.combine:
            report.save(options.output, *report.load(options.combine))
        else:
            measure(chosen, options)
    except (Failure, OSError) as failure:
        sys.exit(f"compare.py: {failure}")
    except KeyboardInterrupt:
        sys.exit(130)
    note(f"The table and the chart are in {options.output}")


if __name__ == "__main__":
    main()
