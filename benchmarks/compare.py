#!/usr/bin/env python3
"""Compares a local cluster with PostgreSQL's own replication. The loads keep their connections and take short turns.

Prints rates, latencies, and the ratio of the rates with two standard errors. Writes table.md, chart.svg and results.json.
The nodes get the OMNISQL_ variables of the environment. Slow flushes need a C compiler, and a rival needs its program.

example:
  benchmarks/compare.py upserts upserts-slow --rivals baseline,haproxy --connections 1,16
"""

import argparse
import shutil
import signal
import subprocess
import sys
from collections.abc import Callable, Collection
from contextlib import ExitStack
from pathlib import Path
from typing import TextIO

from comparison import report, targets
from comparison.figures import Failure, Row
from comparison.scenarios import BASELINES, SCENARIOS, TPCB, TRANSACTIONS, Runner, Scenario, names_in, turn_of
from comparison.servers import OTHER, RIVALS, SYSTEMS, Servers

ROOT = Path(__file__).resolve().parent.parent
OTHER_PORT_DISTANCE = 20


def number(low: int, high: int) -> Callable[[str], int]:
    """An argument that is a whole number in this range."""

    def parse(text: str) -> int:
        if not text.isdecimal() or not low <= int(text) <= high:
            raise argparse.ArgumentTypeError(f"'{text}' is no number from {low} to {high}")
        return int(text)

    return parse


def one_of(names: Collection[str]) -> Callable[[str], str]:
    """An argument that is one of these names."""

    def parse(text: str) -> str:
        if text not in names:
            raise argparse.ArgumentTypeError(f"'{text}' is none of {', '.join(names)}")
        return text

    return parse


def several[T](parse: Callable[[str], T]) -> Callable[[str], list[T]]:
    """An argument whose values are separated by commas or spaces."""
    return lambda text: list(dict.fromkeys(map(parse, text.replace(",", " ").split() or [text])))


def setting(text: str) -> tuple[str, str]:
    """An argument of the form NAME=VALUE."""
    name, value = text.split("=", 1)
    return name, value


def legend() -> str:
    """The names that the arguments accept."""
    scenarios = {name: each.title + (", with slow flushes" if each.has_slow_flushes else "") for name, each in SCENARIOS.items()}
    lists = {"scenarios": scenarios, "systems": SYSTEMS, "rivals": RIVALS}
    return "\n\n".join("\n".join([f"{title}:", *(f"  {name:18}{text}" for name, text in names.items())]) for title, names in lists.items())


def parse_options() -> argparse.Namespace:
    """Reads the command line, or ends with status 2."""
    parser = argparse.ArgumentParser(description=__doc__, epilog=legend(), formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("scenarios", nargs="*", type=one_of(SCENARIOS), metavar="SCENARIO", help="default: all")
    add("--systems", type=several(one_of(SYSTEMS)), metavar="NAME,...", help="default: leader; for reads follower, for read-levels each level")
    add("--rivals", type=several(one_of(RIVALS)), metavar="NAME,...", help="default: baseline; for reads, read-levels and logins pgbouncer")
    add("--connections", type=several(number(1, 1000)), default="1,16,64", metavar="N,...", help="default: %(default)s")
    add("--turns", type=number(1, 1000), default=20, metavar="N", help="turns of each load (default: %(default)s)")
    add("--turn-millis", type=number(50, 10_000), default=500, metavar="N", help="length of a turn (default: %(default)s)")
    add("--measured-seconds", type=number(1, 3600), metavar="N", help="the part of a turn that counts, instead of --turn-millis")
    add("--run-in-seconds", type=number(0, 3600), metavar="N", help="the part before it (default: a fifth of the turn)")
    add("--warm-up", type=number(0, 3600), default=75, metavar="SECONDS", help="for each system and script (default: %(default)s)")
    add("--migrations", type=number(1, 100), default=6, metavar="N", help="turns of the scenario migration (default: %(default)s)")
    add("--flush-micros", type=number(0, 9_999_999), default=2000, metavar="N", help="added to each slow flush (default: %(default)s)")
    add("--scale", type=number(1, 1000), default=20, metavar="N", help="of pgbench's tables (default: %(default)s)")
    add("--protocol", choices=("simple", "extended", "prepared"), default="prepared", help="of pgbench (default: %(default)s)")
    add("--other-checkout", type=Path, default=ROOT, metavar="FOLDER", help="the code of the second cluster (default: this checkout)")
    add("--other-setting", type=setting, action="append", default=[], metavar="NAME=VALUE", help="an environment variable of the second cluster")
    add("--port-offset", type=number(0, 40_000), default=8900, metavar="N", help="added to the ports of a local cluster (default: %(default)s)")
    add("--output", type=Path, default=ROOT / "results/compare", metavar="FOLDER", help="default: results/compare")
    add("--combine", type=Path, nargs="+", metavar="FILE", help="measure nothing, but make one table and chart of several results.json")
    add("--targets", action="store_true", help="run all benchmarks that have a target, also large.sh and failover.sh, and print results and targets")
    options = parser.parse_args()
    if options.targets and (options.scenarios or options.systems or options.rivals or options.combine):
        parser.error("--targets chooses the scenarios, systems and rivals itself")
    return options


def start_servers(resources: ExitStack, options: argparse.Namespace, scenarios: list[Scenario]) -> list[Servers]:
    """Starts only what the scenarios need."""
    names = {name for scenario in scenarios for name in names_in(scenario.pairs(options))}
    has_other = any(name.startswith(OTHER) for name in names)
    if not has_other and (options.other_setting or options.other_checkout != ROOT):
        raise Failure("the options of the second cluster need the rival other-leader or other-follower")
    if any(scenario.script in (TPCB, TRANSACTIONS) and rival == "follower" != system for scenario in scenarios for system, rival in scenario.pairs(options)):
        raise Failure("the rival follower shares its tables with the system, so a paused transaction would block the other load")
    disks = ["slow-flushes"] if any(scenario.has_slow_flushes for scenario in scenarios) else []
    parts = names | {"baseline"} if names & BASELINES else names
    servers = [Servers(resources, ROOT, options.port_offset, [*disks, *parts], {})]
    if has_other:
        servers.append(Servers(resources, options.other_checkout, options.port_offset + OTHER_PORT_DISTANCE, disks, dict(options.other_setting)))
    return servers


def measure(options: argparse.Namespace, scenarios: list[Scenario], out: TextIO) -> dict[Scenario, list[Row]]:
    """Prints each row at once, and writes the files if the clusters have kept their leaders."""
    rows: dict[Scenario, list[Row]] = {scenario: [] for scenario in scenarios}
    with ExitStack() as resources:
        servers = start_servers(resources, options, scenarios)
        runner = Runner(options, servers)
        print(report.HEADER, file=out, flush=True)
        for scenario in scenarios:
            for row in runner.measure(scenario):
                rows[scenario].append(row)
                print(report.table_line(row), file=out, flush=True)
        memory = [each.finish() for each in servers]
    turns = f"{options.turns} turns of {1000 * turn_of(options)[0]:.0f} ms"
    print(f"\n{servers[0].machine}. {turns}. Largest Java process of the cluster: {memory[0]} MiB.", file=out)
    report.save(options.output, servers[0].machine, [row for each in rows.values() for row in each])
    return rows


def measure_targets(options: argparse.Namespace) -> None:
    """Prints the table of the targets, also if a part has failed. The tables of the parts go to standard error."""
    for program in targets.PROGRAMS:
        if shutil.which(program) is None:
            raise Failure(f"{program} is needed")
    options.flush_micros = targets.FLUSH_MICROS
    try:
        rows = measure(options, list(targets.RATES), sys.stderr)
    except Failure as failure:
        print(f"compare.py: {failure}", file=sys.stderr)
        rows = {}
    file = options.output / "targets.txt"
    has_succeeded = targets.run_scripts(file)
    print(*targets.table(rows, file.read_text(encoding="utf-8").splitlines()), sep="\n")
    if not rows or not has_succeeded:
        raise Failure("a benchmark has failed")


def main() -> None:
    """Ends with status 1 if a measurement fails. A signal stops the servers too."""
    options = parse_options()
    for stop in (signal.SIGINT, signal.SIGTERM):
        signal.signal(stop, lambda code, _: sys.exit(128 + code))
    try:
        options.output.mkdir(parents=True, exist_ok=True)
        if options.combine:
            report.save(options.output, *report.load(options.combine))
        elif options.targets:
            measure_targets(options)
        else:
            measure(options, [scenario for name, scenario in SCENARIOS.items() if name in (options.scenarios or SCENARIOS)], sys.stdout)
    except (Failure, OSError, subprocess.TimeoutExpired) as failure:
        sys.exit(f"compare.py: {failure}")
    print(f"The table and the chart are in {options.output}", file=sys.stderr)


if __name__ == "__main__":
    main()
