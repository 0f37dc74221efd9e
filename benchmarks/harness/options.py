"""The command line."""

import argparse
from collections.abc import Callable, Collection, Mapping
from pathlib import Path

from .lab import RIVALS, SYSTEMS
from .programs import ROOT
from .scenario import Scenario, Sides

MARKS = {Sides.ENDPOINTS: "*", Sides.CLUSTERS: "+", Sides.FIXED: " "}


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
    """An argument whose values are separated by commas."""
    return lambda text: list(dict.fromkeys(map(parse, text.split(","))))


def setting(text: str) -> tuple[str, str]:
    """An argument of the form NAME=VALUE."""
    name, equals, value = text.partition("=")
    if not name or not equals:
        raise argparse.ArgumentTypeError(f"'{text}' does not have the form NAME=VALUE")
    return name, value


def checkout(text: str) -> Path:
    """An argument that is a checkout or an unpacked archive."""
    if not Path(text, "bin/omnisql").is_file():
        raise argparse.ArgumentTypeError(f"'{text}' has no file bin/omnisql")
    return Path(text).resolve()


def legend(scenarios: Mapping[str, Scenario]) -> str:
    """The names that the arguments accept."""
    lines = ["scenarios (* takes --systems, --rivals and a second cluster; + takes a second cluster):"]
    for name, each in scenarios.items():
        remarks = [f"--{option} {value}" for option, value in each.defaults.items()]
        remarks += ["slow flushes"] * each.has_slow_flushes + ["needs root"] * each.needs_root
        lines.append(f"  {name:18}{MARKS[each.sides]} {each.title}" + (f" ({', '.join(remarks)})" if remarks else ""))
    for title, names in (("systems", SYSTEMS), ("rivals", RIVALS)):
        lines += ["", f"{title}:", *(f"  {name:25}{text}" for name, text in names.items())]
    return "\n".join(lines)


def parser_for(scenarios: Mapping[str, Scenario], description: str | None = None) -> argparse.ArgumentParser:
    """The parser of all options."""
    parser = argparse.ArgumentParser(
        usage="%(prog)s SCENARIO... [OPTION...]", description=description, epilog=legend(scenarios), formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("scenarios", nargs="*", type=one_of(scenarios), metavar="SCENARIO", help="see below; they run in the order of that list")

    add = parser.add_argument_group("what is compared").add_argument
    add("--systems", type=several(one_of(SYSTEMS)), metavar="NAME,...", help="default: that of the scenario")
    add("--rivals", type=several(one_of(RIVALS)), metavar="NAME,...", help="default: that of the scenario, or the same system of the second cluster")
    add("--checkout", type=checkout, default=ROOT, metavar="FOLDER", help="the code under test (default: this checkout)")
    add("--other-checkout", type=checkout, metavar="FOLDER", help="the code of a second cluster")
    add("--other-setting", type=setting, action="append", default=[], metavar="NAME=VALUE", help="an environment variable of a second cluster")

    add = parser.add_argument_group("loads of pgbench").add_argument
    add("--connections", type=several(number(1, 1000)), default="1,16,64", metavar="N,...", help="unless the scenario has its own (default: %(default)s)")
    add("--turns", type=number(1, 1000), default=20, metavar="N", help="of each load (default: %(default)s)")
    add("--turn-millis", type=number(50, 60_000), default=500, metavar="N", help="length of a turn (default: %(default)s)")
    add("--warm-up", type=number(0, 3600), default=75, metavar="SECONDS", help="for each system and script (default: %(default)s)")
    add("--flush-micros", type=number(0, 9_999_999), default=2000, metavar="N", help="added to each slow flush (default: %(default)s)")
    add("--scale", type=number(1, 1000), default=20, metavar="N", help="of pgbench's tables (default: %(default)s)")
    add("--protocol", choices=("simple", "extended", "prepared"), default="prepared", help="unless the scenario has its own (default: %(default)s)")

    add = parser.add_argument_group("sizes, whose defaults stand beside each scenario").add_argument
    add("--rounds", type=number(1, 1000), metavar="N", help="repetitions for each system")
    add("--seconds", type=number(1, 80_000), metavar="N", help="length of a measurement")
    add("--megabytes", type=number(1, 1_000_000), metavar="N", help="of data")
    add("--rows", type=number(100, 1_000_000_000), metavar="N", help="of a table")
    add("--clients", type=number(1, 100_000), metavar="N", help="connected at once")
    add("--nice", type=number(0, 19), metavar="N", help="of each node's Java process; 10 is a tenth of a busy process's weight")

    add = parser.add_argument_group("places").add_argument
    add("--port-offset", type=number(0, 40_000), default=8900, metavar="N", help="added to the ports of a local cluster (default: %(default)s)")
    add("--output", type=Path, default=ROOT / "results/compare", metavar="FOLDER", help="default: results/compare")
    add("--combine", type=Path, nargs="+", metavar="FILE", help="measure nothing, but make one table and chart of several results.json")
    return parser
