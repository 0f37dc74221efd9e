"""Reads that a gateway spreads over three members, against one. Each member with its PostgreSQL may use only a part of a core."""

import os
import time
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from harness.figures import PER_SECOND, Row, Sample
from harness.load import Load
from harness.node import Node
from harness.processes import processor_seconds, with_children
from harness.programs import wait_until
from harness.scenario import Scenario, Trial
from harness.turns import sample_of, take_turn
from harness.workspace import Workspace

from .rates import READS

CORE_SHARE = 0.33
CONNECTIONS = 96
# All reads need the leader. With the usual 100 ms it would pause for longer than a read takes.
PERIOD_MICROS = 10_000
SETTINGS = {
    "OMNISQL_JAVA_OPTS": "-XX:TieredStopAtLevel=1",  # The optimising compiler would take most of a member's share for minutes.
    "OMNISQL_TIMING_ELECTION_TIMEOUT_TICKS": "100",  # A member without processor time must not elect.
}


class ControlGroup:
    """Limits the processor time of its processes. Create it before them, so that it is removed after their end."""

    def __init__(self, space: Workspace, number: int) -> None:
        self._is_version_1 = Path("/sys/fs/cgroup/cpu/cpu.cfs_quota_us").exists()
        self._folder = Path("/sys/fs/cgroup", "cpu" if self._is_version_1 else "", f"omnisql-bench-{os.getpid()}-{number}")
        self._folder.mkdir()
        space.clean_up.callback(self._remove)

    def add(self, processes: Sequence[int]) -> None:
        """Their later children belong to it too."""
        for process in processes:
            with suppress(ProcessLookupError):
                (self._folder / "cgroup.procs").write_text(str(process))

    def limit(self, share: float | None) -> None:
        """To this share of a core. None ends the limit."""
        quota = share and int(share * PERIOD_MICROS)
        if self._is_version_1:
            (self._folder / "cpu.cfs_period_us").write_text(str(PERIOD_MICROS))
            (self._folder / "cpu.cfs_quota_us").write_text(str(quota or -1))
        else:
            (self._folder / "cpu.max").write_text(f"{quota or 'max'} {PERIOD_MICROS}")

    def _remove(self) -> None:
        wait_until(lambda: not (self._folder / "cgroup.procs").read_text(), f"the processes of {self._folder} have not ended", seconds=30)
        self._folder.rmdir()


def gateway_reads(trial: Trial) -> Iterator[Row]:
    """Measures three members, removes two, and measures again."""
    groups = [ControlGroup(trial.lab.space, number) for number in range(3)]
    cluster = trial.lab.cluster(settings=SETTINGS)
    cluster.gateway.run("pgbench", "--initialize")
    members = [cluster.leader, *cluster.followers()]
    for group, node in zip(groups, members, strict=True):
        group.add(node.processes())
    three = _measure(trial, members, groups, trial.options.warm_up)
    for node in members[1:]:
        cluster.demo("remove-node", node)
    one = _measure(trial, members[:1], groups, warm_up=3)
    for (case, unit), sample in three.items():
        yield from trial.rows(case, unit, {"3 members": sample, "1 member": one[case, unit]})


def _measure(trial: Trial, members: Sequence[Node], groups: Sequence[ControlGroup], warm_up: float) -> dict[tuple[str, str], Sample]:
    cluster, seconds = trial.lab.cluster(), trial.options.seconds
    load = Load(trial.lab.space, cluster.gateway.at_level("linearizable"), READS, CONNECTIONS, "--protocol=prepared", "--jobs=1")
    load.await_transactions()
    time.sleep(warm_up)
    for group in groups:
        group.limit(CORE_SHARE)
    load.run(3)  # Sessions move to the members that have time.
    parts = {
        "nodes": [node.pid() for node in members],
        "PostgreSQL": [process for node in members for process in with_children(node.postmaster())],
        "gateway": [int((cluster.folder / "gateway-1/gateway.pid").read_text().split()[0])],
    }
    before = {part: processor_seconds(processes) for part, processes in parts.items()}
    turns = [take_turn(load, seconds, run_in_share=0) for _ in range(trial.options.rounds)]
    used = {part: processor_seconds(processes) - before[part] for part, processes in parts.items()}
    for group in groups:
        group.limit(None)

    rate, all_seconds = sample_of(load.finish(), turns), seconds * len(turns)
    return {
        (f"{CONNECTIONS} connections", PER_SECOND): rate,
        ("used by a member", "% of a core"): Sample([100 * (used["nodes"] + used["PostgreSQL"]) / all_seconds / len(members)]),
        **{(f"per read: {part}", "µs"): Sample([1e6 * used[part] / all_seconds / rate.mean()]) for part in parts},
    }


SCENARIOS = {
    "gateway-reads": Scenario(
        "linearizable reads through a gateway",
        gateway_reads,
        systems=("3 members",),
        rivals=("1 member",),
        defaults={"rounds": 3, "seconds": 10},
        lab=None,
        needs_root=True,
    )
}
