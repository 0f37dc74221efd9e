"""Decides from the options what runs, against whom, and on which servers."""

import os
from argparse import Namespace
from collections.abc import Mapping, Sequence
from itertools import groupby, product

from .failure import check
from .lab import NONE, OTHER, tables_of
from .programs import require
from .scenario import Pair, Scenario, Sides, names_in

PROGRAMS = {"haproxy": "haproxy", "pgbouncer": "pgbouncer", "pooler": "pgbouncer"}


def pairs_of(scenario: Scenario, options: Namespace) -> list[Pair]:
    """Each system with each of its rivals. With a second cluster, the default rival is the same system there."""
    if scenario.sides is Sides.FIXED:
        return list(product(scenario.systems, scenario.rivals))
    systems = scenario.systems
    if scenario.sides is Sides.ENDPOINTS:
        systems = options.systems or systems
        if options.rivals:
            return [(system, NONE if rival == system else rival) for system, rival in product(systems, options.rivals)]
    if _describes_other(options) or any(rival.startswith(OTHER) for rival in options.rivals or ()):
        return [(system, OTHER + system) for system in systems]
    return list(product(systems, scenario.rivals))


def options_of(scenario: Scenario, options: Namespace) -> Namespace:
    """The options, with the scenario's defaults for those that are not given."""
    given = {name: value for name, value in vars(options).items() if value is not None}
    return Namespace(**{**vars(options), **scenario.defaults, **given})


def choose(scenarios: Mapping[str, Scenario], options: Namespace) -> dict[str, Scenario]:
    """The named ones in the order of the list. Raises Failure for options that cannot work, or that none of them would heed."""
    chosen = {name: scenario for name, scenario in scenarios.items() if name in options.scenarios}
    if options.systems or options.rivals:
        check(any(each.sides is Sides.ENDPOINTS for each in chosen.values()), "none of these scenarios takes --systems or --rivals")
    if _describes_other(options):
        names = {name for each in chosen.values() for name in names_in(pairs_of(each, options))}
        check(any(name.startswith(OTHER) for name in names), "none of these scenarios and rivals uses the second cluster")
    for size in {size for each in scenarios.values() for size in each.defaults}:
        check(getattr(options, size) is None or any(size in each.defaults for each in chosen.values()), f"none of these scenarios takes --{size}")
    for name, scenario in chosen.items():
        for system, rival in pairs_of(scenario, options) if scenario.needs_own_tables else ():
            check(tables_of(system) != tables_of(rival), f"{name}: {system} and {rival} share their tables, so a paused transaction would block the other load")
    return chosen


def check_machine(chosen: Mapping[str, Scenario], options: Namespace) -> None:
    """Raises Failure before anything starts if a scenario lacks a program or a right."""
    for name, scenario in chosen.items():
        check(not scenario.needs_root or os.geteuid() == 0, f"the scenario {name} needs root")
        rivals = (PROGRAMS[each] for each in names_in(pairs_of(scenario, options)) if each in PROGRAMS)
        for program in (*scenario.programs, *rivals):
            require(program)


def by_lab(chosen: Mapping[str, Scenario]) -> Sequence[dict[str, Scenario]]:
    """The runs of scenarios that share their servers."""
    return [dict(group) for _, group in groupby(chosen.items(), key=lambda item: item[1].lab or item[0])]


def _describes_other(options: Namespace) -> bool:
    return bool(options.other_checkout or options.other_setting)
