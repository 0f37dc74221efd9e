"""What clients notice when the leader changes, and how fast a member catches up."""

import time
from collections.abc import Iterator
from contextlib import contextmanager

from harness.endpoint import Endpoint, Session
from harness.failure import check
from harness.figures import SECONDS, Row
from harness.load import Load, Script, Transaction, longest_seconds
from harness.processes import peak_mebibytes
from harness.programs import timed
from harness.scenario import Figures, Scenario, Sides, Trial
from harness.workspace import stop

from .rates import UPSERTS

WRITES = Script("INSERT INTO item VALUES (0)", setup="CREATE TABLE item (number int)")
WRITES_PER_SECOND = 200
WARM_UP_SECONDS_MAX = 5


@contextmanager
def other_writes(trial: Trial, endpoint: Endpoint) -> Iterator[list[Transaction]]:
    """Four clients write outside transactions, from a second before the block until a second after it. Each write must be stored once."""
    endpoint.sql("DELETE FROM item")
    load = Load(trial.lab.space, endpoint, WRITES, 4, f"--rate={WRITES_PER_SECOND}")
    writes: list[Transaction] = []
    time.sleep(1)
    yield writes
    time.sleep(1)
    writes.extend(load.finish())
    stored = int(endpoint.sql("SELECT count(*) FROM item WHERE number = 0"))
    check(stored == len(writes), f"{len(writes)} writes were acknowledged, but the table has {stored}")


def prepare(trial: Trial) -> None:
    """Creates the table, and lets each cluster write for some seconds."""
    for name in trial.names:
        trial.lab.create_tables(name, WRITES)
    for name in trial.names:
        with other_writes(trial, trial.lab.cluster(name).leader.endpoint):
            time.sleep(min(trial.options.warm_up, WARM_UP_SECONDS_MAX))


def failover(trial: Trial) -> Iterator[Row]:
    """A client of a follower has an open transaction without replay. The pause lasts from the kill until its next transaction has committed."""

    def job(name: str) -> Figures:
        cluster = trial.lab.cluster(name)
        follower = cluster.followers()[0].endpoint
        with other_writes(trial, follower):
            client = Session(trial.lab.space, follower)
            for statement in ("SET omnisql.replay = off", "BEGIN", "INSERT INTO item VALUES (1)"):
                client.ask(statement)
            killed = time.monotonic()
            cluster.kill(cluster.leader)
            client.ask("INSERT INTO item VALUES (1)", expected_state="40001")
            for statement in ("ROLLBACK", "BEGIN", "INSERT INTO item VALUES (2)", "COMMIT"):
                client.ask(statement)
            seconds = time.monotonic() - killed
            stop(client.process)
        cluster.restart(cluster.leader)
        return {("until the next commit", SECONDS): seconds}

    prepare(trial)
    return trial.in_rounds(job)


def handover(trial: Trial) -> Iterator[Row]:
    """The clients are those of the former leader."""

    def job(name: str) -> Figures:
        cluster = trial.lab.cluster(name)
        former = cluster.leader
        with other_writes(trial, former.endpoint) as writes:
            cluster.hand_over()
            time.sleep(2)
        cluster.await_ready()
        check(cluster.leader is not former, "the former leader still leads")
        return {("longest write", SECONDS): longest_seconds(writes)}

    prepare(trial)
    return trial.in_rounds(job)


def catch_up(trial: Trial) -> Iterator[Row]:
    """A follower misses --rows upserts. The time lasts from its start until it has applied all, while other clients write."""

    def job(name: str) -> Figures:
        cluster = trial.lab.cluster(name)
        leader, follower = cluster.leader, cluster.followers()[0]
        trial.lab.create_tables(name, UPSERTS)
        cluster.demo("kill", follower)
        script = trial.lab.space.write("missed.sql", UPSERTS.text)
        leader.endpoint.run("pgbench", "-n", "--protocol=prepared", f"--file={script}", "--client=50", f"--transactions={trial.options.rows // 50}")
        with other_writes(trial, leader.endpoint):
            seconds = timed(lambda: cluster.restart(follower)) + timed(cluster.await_replay)
        sums = {node.endpoint.at_level("linearizable").sql("SELECT count(*), sum(v) FROM bench_table") for node in cluster.members}
        check(len(sums) == 1, "the members have different rows")
        return {(f"{trial.options.rows:,} writes behind", SECONDS): seconds, ("peak memory of the leader", "MiB"): peak_mebibytes(leader.pid())}

    prepare(trial)
    return trial.in_rounds(job)


SCENARIOS = {
    "failover": Scenario("pause after a kill of the leader", failover, Sides.CLUSTERS, defaults={"rounds": 10}),
    "handover": Scenario("handover of the leadership", handover, Sides.CLUSTERS, defaults={"rounds": 5}),
    "catch-up": Scenario("a follower catches up", catch_up, Sides.CLUSTERS, defaults={"rounds": 1, "rows": 1_000_000}),
}
