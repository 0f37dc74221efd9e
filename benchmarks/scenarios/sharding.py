"""A sharded database of two groups of three nodes and a router."""

import time
from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from harness.cluster import Cluster
from harness.endpoint import Session
from harness.failure import check
from harness.figures import PER_SECOND, SECONDS, Row
from harness.load import Load, Script, longest_seconds
from harness.postgres import Postgres
from harness.processes import is_machine_idle, peak_mebibytes
from harness.programs import note, timed
from harness.proxies import start_pgbouncer
from harness.scenario import Figures, Scenario, Trial
from harness.turns import alternate

KEYS = 100_000  # In each group. The loads use those of the first.
KEY = f"\\set k random(1, {KEYS})\n"
UPSERT = Script(KEY + "INSERT INTO kv VALUES (:k, :k) ON CONFLICT (key) DO UPDATE SET value = EXCLUDED.value;")
READ = Script(KEY + "SELECT value FROM kv WHERE key = :k;")
UNCACHED_READ = Script(KEY + "SELECT value FROM kv WHERE key = ':k';")
# Case, system, script and protocol. PgBouncer shows what a proxy costs that neither reads nor routes statements.
KEY_LOADS = (
    ("upserts, prepared", "router", UPSERT, "prepared"),
    ("reads, prepared", "router", READ, "prepared"),
    ("reads, prepared", "pgbouncer", READ, "prepared"),
    ("upserts, not prepared", "router", UPSERT, "simple"),
    ("reads, not prepared", "router", READ, "simple"),
    ("reads whose plan is not cached", "router", UNCACHED_READ, "simple"),
)

TABLES = """CREATE TYPE state AS ENUM ('done', 'open'); CREATE TABLE tenant (id int PRIMARY KEY, region int);
  CREATE TABLE event (tenant int, id bigserial, kind int, amount int, at timestamptz, state state, PRIMARY KEY (tenant, id))"""
SHARD = "CALL omnisql.shard_table('tenant', 'id', '{250,500,750}'); CALL omnisql.shard_table('event', 'tenant', together_with => 'tenant')"
# Twenty rows are recent and open.
EVENTS = (
    "SELECT i * 53 % 1000, i % 20, i * 7919 % 100003, now() - CASE WHEN i > 20 THEN i + 200000 ELSE 0 END * interval '1 second', "
    "CASE WHEN i > 20 THEN 'done' ELSE 'open' END FROM generate_series(1, {rows}::bigint) i"
)
QUERIES = {
    "count": "SELECT count(*) FROM event",
    "sum, grouped by another column": "SELECT kind, sum(amount) FROM event GROUP BY 1 ORDER BY 1",
    "sum, grouped by the key": "SELECT tenant, sum(amount) FROM event GROUP BY 1 ORDER BY 1",
    "sum of a colocated join": "SELECT region, sum(amount) FROM event JOIN tenant t ON t.id = tenant GROUP BY 1 ORDER BY 1",
    "first ten, without an index": "SELECT amount, tenant FROM event ORDER BY amount DESC, tenant LIMIT 10",
    "indexed condition with now()": "SELECT amount FROM event WHERE at > now() - interval '1 day' ORDER BY 1",
    "indexed condition with an enum": "SELECT amount FROM event WHERE state = 'open' ORDER BY 1",
}


def database(trial: Trial) -> Cluster:
    """Its `front` is the router, and its members are those of the first group."""
    return trial.lab.cluster(options=["--groups", 2])


def router_memory(trial: Trial) -> Row:
    """The peak so far."""
    return trial.row("peak memory of the router", "MiB", peak_mebibytes(int((database(trial).folder / "router.pid").read_text().split()[0])))


def keys(trial: Trial) -> Iterator[Row]:
    """16 connections through the router, against the same at the leader of the group."""
    lab, cluster = trial.lab, database(trial)
    cluster.front().sql(
        "CREATE TABLE kv (key bigint PRIMARY KEY, value bigint)",
        f"INSERT INTO kv SELECT i, i FROM generate_series(1, {2 * KEYS}) i",
        f"CALL omnisql.shard_table('kv', 'key', '{{{KEYS + 1}}}')",
        "VACUUM ANALYZE kv",
    )
    group = cluster.leader.endpoint
    endpoints = {"router": cluster.front(), "group": group, "pgbouncer": start_pgbouncer(lab.space, lab.port("pgbouncer"), group, cluster.password)}
    for case, system, script, protocol in KEY_LOADS:
        starts = {name: partial(Load, lab.space, endpoints[name], script, 16, f"--protocol={protocol}") for name in (system, "group")}
        warm_up = starts[system]()
        time.sleep(trial.options.warm_up / 4)
        warm_up.finish()
        samples = alternate(starts, trial.options.turns, trial.options.turn_millis / 1000)
        lab.check_leaders()
        yield from replace(trial, pairs=[(system, "group")]).rows(case, PER_SECOND, samples)


def across_groups(trial: Trial) -> Iterator[Row]:
    """The rival is one PostgreSQL without a standby, and like a node without JIT. Both must give the same answers."""
    space, file = trial.lab.space, trial.lab.space.new_path("events")
    router, single = database(trial).front(), Postgres(space, trial.lab.port("single")).create().start("jit = off").endpoint
    for endpoint, statements in ((single, [TABLES]), (router, [TABLES, SHARD])):
        endpoint.sql(*statements, "INSERT INTO tenant SELECT i, i % 5 FROM generate_series(0, 999) i")
    single.sql(rf"\copy ({EVENTS.format(rows=trial.options.rows)}) TO '{file}'")
    sessions = {"router": Session(space, router), "single": Session(space, single)}

    def warm_up() -> None:
        """After only a few hundred queries, the compilers of the seven Java processes still take much of the processor time."""
        end = time.monotonic() + trial.options.warm_up / 2
        while time.monotonic() < end:
            sessions["router"].ask("SELECT region, count(*) FROM tenant WHERE now() IS NOT NULL GROUP BY 1")

    def compare(case: str, statement: str, rounds: int) -> Iterator[Row]:
        answers: set[tuple[str, ...]] = set()

        def job(name: str) -> Figures:
            if rounds == 1 or not answers:
                _await_idle_machine(trial.options.warm_up)
            answer = sessions[name].ask(statement)
            answers.add(tuple(answer.rows))
            check(len(answers) == 1, f"the answers differ: {statement}")
            return {(case, SECONDS): answer.seconds}

        return trial.in_rounds(job, rounds)

    warm_up()
    yield from compare(f"COPY of {trial.options.rows:,} rows", rf"\copy event (tenant, kind, amount, at, state) FROM '{file}'", rounds=1)
    for endpoint in (single, router):
        endpoint.sql("CREATE INDEX ON event (at); CREATE INDEX ON event (state)", "VACUUM ANALYZE tenant, event")
    warm_up()
    for case, query in QUERIES.items():
        yield from compare(case, query, trial.options.rounds)
    router.sql(rf"\copy (SELECT * FROM event) TO '{file}'")
    with file.open("rb") as lines:
        check(sum(1 for _ in lines) == trial.options.rows, "the router has not returned all rows")
    yield router_memory(trial)


def _await_idle_machine(seconds_max: float) -> None:
    """The replay and the vacuum after one system's writes must not slow down the other."""
    end = time.monotonic() + seconds_max
    while not is_machine_idle():
        if time.monotonic() > end:
            note("The machine stays busy, so the next figure is doubtful")
            return


def move(trial: Trial) -> Iterator[Row]:
    """A range moves to the other group under 200 updates a second."""
    router, rows = database(trial).front(), trial.options.megabytes * 10**6 * 7 // 8192  # Seven fit into a page.
    router.sql(
        "CREATE TABLE large (key int PRIMARY KEY, n int, pad text)",
        "CALL omnisql.shard_table('large', 'key', '{}')",
        f"INSERT INTO large SELECT i, 0, repeat(md5(i::text), 32) FROM generate_series(1, {rows}) i",
    )
    script = Script(f"\\set k random(1, {rows})\nUPDATE large SET n = n + 1 WHERE key = :k;")
    load = Load(trial.lab.space, router, script, 4, "--protocol=prepared", "--rate=200")
    time.sleep(2)
    seconds = timed(lambda: router.sql("CALL omnisql.move_range('large', 1, 2)"))
    time.sleep(3)
    updates = load.finish()
    check(router.sql("SELECT count(*), sum(n) FROM large") == f"{rows}|{len(updates)}", "the move has lost a write")
    yield trial.row(f"{trial.options.megabytes:,} MB", SECONDS, seconds)
    yield trial.row("longest update", SECONDS, longest_seconds(updates))
    yield router_memory(trial)


SHARDED = partial(Scenario, systems=("router",), lab="sharded")
SCENARIOS = {
    "router-keys": SHARDED("statements on one key through a router", keys, rivals=("group",), programs=("pgbouncer",)),
    "across-groups": SHARDED("queries across two groups", across_groups, rivals=("single",), defaults={"rounds": 15, "rows": 500_000}),
    "move": SHARDED("move of a range", move, defaults={"megabytes": 1000}),
}
