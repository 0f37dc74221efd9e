"""Rates of pgbench's scripts. A new scenario of this kind is one line in SCENARIOS."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import partial
from itertools import product

from harness.endpoint import Endpoint
from harness.figures import PER_SECOND, Row, Sample
from harness.lab import PLAIN
from harness.load import Load, Script
from harness.processes import processor_seconds
from harness.scenario import Scenario, Sides, Trial, names_in
from harness.turns import alternate, sample_of, take_turn

KEY = "\\set k random(1, 100000)\n"
UPSERT = "INSERT INTO bench_table (k, v) VALUES (:k, :k) ON CONFLICT (k) DO UPDATE SET v = EXCLUDED.v;\n"
UPSERTS = Script(KEY + UPSERT, setup="CREATE TABLE bench_table (k bigint PRIMARY KEY, v bigint)")
TRANSACTIONS = Script(f"BEGIN;\n{KEY}{UPSERT}COMMIT;\n", UPSERTS.setup, holds_locks=True)
# The same rows at every scale, so that they fit into shared_buffers.
READS = Script(KEY + "SELECT abalance FROM pgbench_accounts WHERE aid = :k;\n")
TPCB = Script(holds_locks=True)
DYNAMIC = """CREATE TABLE {0} AS SELECT k, 0 AS v FROM generate_series(1, 100000) AS k; CREATE INDEX ON {0} (k);
    CREATE FUNCTION {0}_value(k int, OUT v int) STABLE LANGUAGE plpgsql AS $$BEGIN EXECUTE 'SELECT v FROM {0} WHERE k = $1' INTO v USING k; END$$"""
DYNAMIC_READS = Script(KEY + "SELECT read_value(:k);\n", DYNAMIC.format("read"))
DYNAMIC_WRITES = Script(KEY + "UPDATE written SET v = written_value(:k) + 1 WHERE k = :k;\n", DYNAMIC.format("written"))


@dataclass(frozen=True)
class Rate:
    """How a script is run. Without `connections` or `protocol`, the options decide."""

    script: Script
    connections: int | None = None
    protocol: str | None = None
    reads_locally: bool = False
    reconnects: bool = False
    turn_seconds_min: float = 0
    counts_processor_time: bool = False

    def scenario(self, title: str, systems: str = "leader", rival: str = "baseline", is_slow: bool = False) -> Scenario:
        """With these defaults; commas separate the systems."""
        return Scenario(
            title,
            self._with_slow_flushes if is_slow else self._measure,
            Sides.ENDPOINTS,
            tuple(systems.split(",")),
            (rival,),
            programs=("cc",) if is_slow else (),
            needs_own_tables=self.script.holds_locks,
            has_slow_flushes=is_slow,
        )

    def _with_slow_flushes(self, trial: Trial) -> Iterator[Row]:
        self._prepare(trial)
        micros = trial.options.flush_micros
        assert trial.lab.flushes
        with trial.lab.flushes.delay(micros, [process for name in trial.names for process in trial.lab.servers(name)]):
            yield from self._measure(replace(trial, title=f"{trial.title}, each flush {micros / 1000:g} ms longer"))

    def _measure(self, trial: Trial) -> Iterator[Row]:
        self._prepare(trial)
        seconds = max(trial.options.turn_millis / 1000, self.turn_seconds_min)
        clock = (lambda name: processor_seconds(trial.lab.primary_processes(name))) if self.counts_processor_time else None
        # A paused transaction keeps its locks and old row versions, so no second load may use its server meanwhile.
        groups = [[pair] for pair in trial.pairs] if self.script.holds_locks else [list(trial.pairs)]
        for connections, pairs in product([self.connections] if self.connections else trial.options.connections, groups):
            starts = {name: partial(self._start, trial, name, connections) for name in names_in(pairs)}
            samples = alternate(starts, trial.options.turns, seconds, clock)
            trial.lab.check_leaders()
            yield from replace(trial, pairs=pairs).rows(_connections(connections), PER_SECOND, samples)

    def _prepare(self, trial: Trial) -> None:
        for name in trial.names:
            trial.lab.create_tables(name, self.script)
        for name in trial.names:
            trial.lab.warm_up(name, self._endpoint(trial, name), self.script, self._protocol(trial))

    def _start(self, trial: Trial, name: str, connections: int) -> Load:
        options = [self._protocol(trial), "--connect"] if self.reconnects else [self._protocol(trial)]
        return Load(trial.lab.space, self._endpoint(trial, name), self.script, connections, *options)

    def _endpoint(self, trial: Trial, name: str) -> Endpoint:
        endpoint = trial.lab.endpoint(name)
        has_level = "PGOPTIONS" in endpoint.environment
        return endpoint.at_level("local") if self.reads_locally and name not in PLAIN and not has_level else endpoint

    def _protocol(self, trial: Trial) -> str:
        return f"--protocol={self.protocol or trial.options.protocol}"


def cold(trial: Trial) -> Iterator[Row]:
    """New processes cannot take turns, because they would go on compiling in their pauses."""
    lab, connections, protocol = trial.lab, max(trial.options.connections), f"--protocol={trial.options.protocol}"

    def sample() -> Sample:
        load = Load(lab.space, lab.endpoint("leader"), UPSERTS, connections, protocol)
        load.await_transactions()
        turn = take_turn(load, trial.options.seconds, run_in_share=0)
        return sample_of(load.finish(), [turn])

    lab.create_tables("leader", UPSERTS)
    new = sample()
    lab.warm_up("leader", lab.endpoint("leader"), UPSERTS, protocol)
    warm = sample()
    lab.check_leaders()
    return trial.rows(_connections(connections), PER_SECOND, {"new leader": new, "warm leader": warm})


def _connections(count: int) -> str:
    return "1 connection" if count == 1 else f"{count} connections"


STANDARD = "pgbench's standard script"
EXTENDED = partial(Rate, connections=16, protocol="extended")
SCENARIOS = {
    "cold": Scenario("first seconds of upserts", cold, systems=("new leader",), rivals=("warm leader",), defaults={"seconds": 10}),
    "upserts": Rate(UPSERTS).scenario("one-row upserts"),
    "upserts-slow": Rate(UPSERTS).scenario("one-row upserts", is_slow=True),
    "transactions": Rate(TRANSACTIONS).scenario("one-row upserts in transactions"),
    "transactions-slow": Rate(TRANSACTIONS).scenario("one-row upserts in transactions", is_slow=True),
    "tpcb": Rate(TPCB).scenario(STANDARD),
    "tpcb-slow": Rate(TPCB).scenario(STANDARD, is_slow=True),
    "reads": Rate(READS, reads_locally=True).scenario("reads by key at level local", "follower", "pgbouncer"),
    "dynamic-reads": Rate(DYNAMIC_READS, connections=16).scenario("reads by key through dynamic SQL"),
    "dynamic-writes": Rate(DYNAMIC_WRITES, connections=16).scenario("updates that run dynamic SQL"),
    "read-levels": Rate(READS, reads_locally=True).scenario("reads by key at each level", "follower,read-leader,read-linearizable", "pgbouncer"),
    "logins": Rate(READS, connections=4, reconnects=True).scenario("a new connection for each read", rival="pgbouncer"),
    "tpcb-extended": EXTENDED(TPCB).scenario(f"{STANDARD}, extended protocol", rival="pooler"),
    "tpcb-simple": Rate(TPCB, connections=16, protocol="simple").scenario(f"{STANDARD}, simple protocol", rival="pooler"),
    "upserts-extended": EXTENDED(UPSERTS).scenario("one-row upserts, extended protocol", rival="pooler"),
    "reads-extended": EXTENDED(READS).scenario("reads by key, extended protocol", rival="pooler"),
    "logins-pooler": EXTENDED(READS, connections=4, reconnects=True).scenario("a new connection for each read, extended protocol", rival="pooler"),
    "tpcb-processor": EXTENDED(TPCB, counts_processor_time=True).scenario(f"{STANDARD}, by the primary's processor time", "gateway", "pooler"),
    "tpcb-400": EXTENDED(TPCB, connections=400, turn_seconds_min=1.5).scenario(f"{STANDARD}, extended protocol", rival="pooler"),
    "tpcb-2000": EXTENDED(TPCB, connections=2000, turn_seconds_min=4).scenario(f"{STANDARD}, extended protocol", rival="pooler"),
}
