"""The benchmarks that have a target, and their table. A result that misses its target is bold."""

import os
import subprocess
import sys
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from statistics import median

from .figures import Row
from .scenarios import COLD, FOLDER, SCENARIOS, Scenario

FLUSH_MICROS = 1000
PROGRAMS = ("curl", "pgbouncer", "cc")
BEHIND_PGBOUNCER = {name: replace(SCENARIOS[name], systems=("follower",), rival="pgbouncer") for name in ("tpcb", "upserts")}
LOCAL = replace(SCENARIOS["reads"], connections=16)
LINEARIZABLE = replace(LOCAL, title="reads by key", systems=("read-linearizable",), rival="follower")
# Work, what it is relative to, and the lowest ratio of the rates that meets the target.
RATES: dict[Scenario, tuple[str, str, float]] = {
    COLD: ("first 10 s of new processes", "10 s after the warm-up", 0.7),
    **{
        scenario: target
        for name, behind_pgbouncer in BEHIND_PGBOUNCER.items()
        for scenario, target in (
            (SCENARIOS[name], (f"`{name}` at the leader", "primary with standbys", 0.8)),
            (SCENARIOS[f"{name}-slow"], (f"`{name}`, each flush 1 ms longer", "the same", 1.0)),
            (behind_pgbouncer, (f"`{name}` at a follower", "the same behind PgBouncer", 0.75)),
        )
    },
    LOCAL: ("reads at level `local`", "PgBouncer", 0.9),
    LINEARIZABLE: ("reads at level `linearizable`", "level `local`", 0.8),
    SCENARIOS["logins"]: ("new connections", "PgBouncer", 0.5),
}


def run_scripts(file: Path) -> bool:
    """Runs the benchmarks that need clusters of their own, which write their measurements to the file. Returns whether all have succeeded."""
    file.write_text("", encoding="utf-8")
    environment = {**os.environ, "RESULTS": str(file.resolve()), "ROUNDS": "20"}
    statuses = [subprocess.call([FOLDER / script], env=environment, stdout=sys.stderr) for script in ("large.sh", "failover.sh")]
    return not any(statuses)


def table(rows: Mapping[Scenario, Sequence[Row]], recorded: Iterable[str]) -> Iterator[str]:
    """The lines of the table, from the rows of RATES and the lines that `record` of common.sh has written.

    >>> lines = list(table({}, ["failover|OmniSQL|4|1|900", "failover|OmniSQL|4|2|2100", "failover|OmniSQL|4|3|800"]))
    >>> lines[-3:]
    ['| failover: median, s |  | 0.90 | ≤ 1.0 |', '| failover: longest, s |  | **2.10** | ≤ 2.0 |', '| handover: longest write, s |  | not measured | ≤ 1.0 |']
    """
    values: dict[tuple[str, str], list[float]] = defaultdict(list)
    for line in recorded:
        work, system, _, _, value = line.split("|")
        values[work, system].append(float(value))

    def seconds(work: str, summary: Callable[[list[float]], float]) -> list[float]:
        return [summary(values[work, "OmniSQL"]) / 1000] if values[work, "OmniSQL"] else []

    yield "| Work | Relative to | Result | Target |\n|---|---|--:|--:|"
    for scenario, (work, rival, target) in RATES.items():
        yield _line(work, rival, [row.ratio for row in rows.get(scenario, ())], "≥", target)
    for work in ("COPY of 1000 MB", "CREATE INDEX on these rows", "migration of 1,000 statements"):
        ratios = [ours / theirs for ours, theirs in zip(values[work, "OmniSQL"], values[work, "PostgreSQL"], strict=False)]
        yield _line(f"{work}: time", "primary with standbys", ratios, "≤", 1.3)
    yield _line("failover: median, s", "", seconds("failover", median), "≤", 1.0)
    yield _line("failover: longest, s", "", seconds("failover", max), "≤", 2.0)
    yield _line("handover: longest write, s", "", seconds("handover", max), "≤", 1.0)


def _line(work: str, rival: str, results: list[float], relation: str, target: float) -> str:
    cells = [f"{value:.2f}" if (value >= target if relation == "≥" else value <= target) else f"**{value:.2f}**" for value in results]
    return f"| {work} | {rival} | {' / '.join(cells) or 'not measured'} | {relation} {target} |"
