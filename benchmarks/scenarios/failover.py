"""What clients notice when the leader changes, and how fast a member catches up."""

import math
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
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


@contextmanager
def holders(trial: Trial, endpoint: Endpoint, listeners: int, locks: int, blocks: int) -> Iterator[None]:
    """Idle sessions with a channel, an advisory lock or a locked row. Each must still have that afterwards."""
    steps = [("LISTEN news", "UNLISTEN news")] * listeners
    steps += [(f"SELECT pg_advisory_lock({key})", f"SELECT 1 / pg_advisory_unlock({key})::int") for key in range(locks)]
    steps += [(f"BEGIN \\; SELECT FROM mutex WHERE id = {key} FOR UPDATE", "COMMIT") for key in range(blocks)]
    sessions = [Session(trial.lab.space, endpoint) for _ in steps]
    for session, (take, _) in zip(sessions, steps, strict=True):
        session.ask(take)
    time.sleep(2)  # The leader tells the listeners that they have heard all commits.
    yield
    for session, (_, release) in zip(sessions, steps, strict=True):
        session.ask(release)
        stop(session.process)


def grace(trial: Trial) -> Iterator[Row]:
    """A gateway has 100 listeners, 100 advisory locks and 50 open blocks, or none. All must outlast the change. A further client times its requests."""

    def longest_request(client: Session, change: Callable[[], None]) -> float:
        with ThreadPoolExecutor(1) as thread:
            changed = thread.submit(change)
            seconds, until = 0.0, math.inf
            while time.monotonic() < until:
                seconds = max(seconds, timed(lambda: client.ask("SELECT count(*) FROM mutex")))
                until = min(until, time.monotonic() + 1) if changed.done() else until
                time.sleep(0.005)
            changed.result()
        return seconds

    def job(name: str) -> Figures:
        cluster = trial.lab.cluster(name, settings={"OMNISQL_POSTGRES_PARAMETERS_MAX_CONNECTIONS": "300"})
        client = Session(trial.lab.space, cluster.gateway)
        client.ask("CREATE TABLE IF NOT EXISTS mutex AS SELECT generate_series(0, 99) AS id")
        figures = {}
        for case, share in ("no holders", 0), ("250 holders", 50):
            with holders(trial, cluster.gateway, 2 * share, 2 * share, share):
                figures[f"handover, {case}", SECONDS] = longest_request(client, cluster.hand_over)
            cluster.await_ready()
            with holders(trial, cluster.gateway, 2 * share, 2 * share, share):
                figures[f"kill, {case}", SECONDS] = longest_request(client, lambda: cluster.kill(cluster.leader))
            cluster.restart(cluster.leader)
        stop(client.process)
        return figures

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
    "grace": Scenario("changes of the leader with locks and listeners", grace, Sides.CLUSTERS, defaults={"rounds": 5}, lab=None),
    "catch-up": Scenario("a follower catches up", catch_up, Sides.CLUSTERS, defaults={"rounds": 1, "rows": 1_000_000}),
}
