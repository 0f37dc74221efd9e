"""A cluster that lacks processor time, and one under full load for an hour."""

import os
import time
from collections.abc import Iterator
from itertools import pairwise
from pathlib import Path

from harness.failure import check
from harness.figures import PER_SECOND, SECONDS, Row
from harness.load import Load, Transaction
from harness.processes import peak_mebibytes
from harness.scenario import Scenario, Trial
from harness.workspace import stop

from .rates import TPCB, UPSERTS

BUSY_PER_CORE = 3
DIFFERENT_SUMS = """SELECT count(DISTINCT sum) FROM (SELECT sum(abalance) FROM pgbench_accounts UNION ALL SELECT sum(bbalance) FROM pgbench_branches
  UNION ALL SELECT sum(tbalance) FROM pgbench_tellers UNION ALL SELECT sum(delta) FROM pgbench_history) AS sums"""
# They extend, truncate, rewrite and drop files, which the check of a copy must not take for damage.
BULK_LOAD = (
    "CREATE TABLE bulk (n int PRIMARY KEY, text text DEFAULT repeat(md5(random()::text), 4))",
    r"\copy bulk (n) FROM PROGRAM 'seq 200000'",
    "DELETE FROM bulk WHERE n > 50000",
    "VACUUM bulk",
    "SELECT pg_sleep(5)",
    "VACUUM FULL bulk",
    "TRUNCATE bulk",
    "INSERT INTO bulk SELECT generate_series(1, 50000)",
    "VACUUM bench_table",
    "SELECT pg_sleep(5)",
    "DROP TABLE bulk",
)


def busy_machine(trial: Trial) -> Iterator[Row]:
    """Busy processes compete for the cores, while four clients write at each node of a new cluster."""
    space, cluster = trial.lab.space, trial.lab.cluster()
    cluster.leader.endpoint.run("pgbench", "--initialize", "--scale=4", "--init-steps=dtGp")
    for node in cluster.members if trial.options.nice else ():
        check(Path("/proc/sys/kernel/sched_autogroup_enabled").read_text().strip() == "1", "--nice needs the autogroups of Linux")
        Path(f"/proc/{node.pid()}/autogroup").write_text(str(trial.options.nice))
        time.sleep(0.2)  # Linux accepts ten changes a second.
    events = {"new terms": "step=term-opened", "rewinds": "step=rewind-recorded", "snapshots": "step=snapshot-fetched"}
    before = {text: sum(len(node.logged(text)) for node in cluster.members) for text in events.values()}
    count = BUSY_PER_CORE * len(os.sched_getaffinity(0))
    busy = [space.spawn(space.folder / "busy.log", "sh", "-c", "while :; do :; done", own_session=True) for _ in range(count)]
    begin = time.time()
    commits = [each.ended for each in _write_at_all_nodes(trial) if each.outcome == "ok"]
    for process in busy:
        stop(process)

    yield trial.row("commits", "count", len(commits))
    yield trial.row("longest pause", SECONDS, max(b - a for a, b in pairwise(sorted([begin, *commits, begin + trial.options.seconds]))))
    for case, text in events.items():
        yield trial.row(case, "count", sum(len(node.logged(text)) for node in cluster.members) - before[text])
    stored = int(cluster.leader.endpoint.sql("SELECT count(*) FROM pgbench_history"))
    check(stored >= len(commits), f"{len(commits)} commits were acknowledged, but the table has {stored}")


def _write_at_all_nodes(trial: Trial) -> Iterator[Transaction]:
    """After any error but 40001, the clients of that node connect again."""
    end = time.monotonic() + trial.options.seconds
    loads: dict[int, Load] = {}
    while time.monotonic() < end:
        for number, node in enumerate(trial.lab.cluster().members):
            if number in loads and loads[number].has_ended():
                yield from loads.pop(number).finish(allows_errors=True)
            if number not in loads:
                loads[number] = Load(trial.lab.space, node.endpoint, TPCB, 4, "--jobs=1", "--exit-on-abort")
        time.sleep(0.2)
    for load in loads.values():
        yield from load.finish(allows_errors=True)


def endurance(trial: Trial) -> Iterator[Row]:
    """The nodes check their copies every minute. An election, an alarm, an error or a wrong sum is a failure."""
    cluster = trial.lab.cluster(settings={"OMNISQL_VERIFY_PERIOD": "60s"})
    for script in (TPCB, UPSERTS):
        trial.lab.create_tables("leader", script)
    ballots = [node.status()["ballot"] for node in cluster.members]
    begin = time.monotonic()
    scripts = zip(cluster.members, (TPCB, TPCB, UPSERTS), strict=True)
    loads = [Load(trial.lab.space, node.endpoint, script, 20, "--protocol=prepared") for node, script in scripts]
    while time.monotonic() < begin + trial.options.seconds:
        cluster.leader.endpoint.sql(*BULK_LOAD)
    seconds = time.monotonic() - begin
    for load in loads:
        load.end()

    for number, (node, load) in enumerate(zip(cluster.members, loads, strict=True), 1):
        yield trial.row(f"node {number}", PER_SECOND, len(load.finish()) / seconds)
        yield trial.row(f"node {number}: peak memory", "MiB", peak_mebibytes(node.pid()))
        check(not node.logged("Self-check failed") and not node.logged("copy of the database is damaged"), f"node {number} has raised an alarm")
    for number, node in enumerate(cluster.members, 1):
        check(node.endpoint.at_level("linearizable").sql(DIFFERENT_SUMS) == "1", f"the sums differ on node {number}")
    check([node.status()["ballot"] for node in cluster.members] == ballots, "there was an election")


SCENARIOS = {
    "busy-machine": Scenario("writes on a busy machine", busy_machine, defaults={"seconds": 600, "nice": 0}, lab=None),
    "endurance": Scenario("full load with bulk loads", endurance, defaults={"seconds": 3600}, lab=None),
}
