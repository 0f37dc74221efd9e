"""The named scenarios, and how each is measured."""

import time
from argparse import Namespace
from collections.abc import Iterator, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, replace
from itertools import product
from pathlib import Path

from .figures import Row, Sample
from .servers import OTHER, Endpoint, Servers
from .turns import RUN_IN_SHARE, Load, alternate, in_turns

FOLDER = Path(__file__).resolve().parent.parent
UPSERTS = f"--file={FOLDER}/upserts.sql"
TRANSACTIONS = f"--file={FOLDER}/transactions.sql"
READS = f"--file={FOLDER}/reads.sql"
TPCB = "--builtin=tpcb-like"
COLD_SECONDS = 10
WARM_UP_CONNECTIONS = 16
# PostgreSQL only has to fill its caches, and a relay in front of warm nodes has little code to compile.
SHORT_WARM_UP_SHARE = 0.25
BASELINES = {"baseline", "commit-on", "haproxy", "pgbouncer", "pooler"}
PLAIN = BASELINES | {"single"}


@dataclass(frozen=True)
class Scenario:
    """A load, with the option of pgbench that chooses its script, and the systems that it compares by default."""

    title: str
    script: str = ""
    has_slow_flushes: bool = False
    systems: tuple[str, ...] = ("leader",)
    rival: str = "baseline"
    connections: int | None = None
    reconnects: bool = False
    protocol: str | None = None
    turn_seconds_min: float = 0
    counts_processor_time: bool = False

    def pairs(self, options: Namespace) -> list[tuple[str, str]]:
        """Each system that takes part, with each of its rivals."""
        systems, rivals = options.systems or self.systems, options.rivals or [self.rival]
        if self is COLD:
            systems, rivals = systems[:1], ["none"]  # The nodes are new only once.
        return [(system, system if rival == "none" else rival) for system, rival in product(systems, rivals)]


def names_in(pairs: Sequence[tuple[str, str]]) -> list[str]:
    """The systems and then the rivals, each once."""
    return list(dict.fromkeys(name for side in zip(*pairs, strict=True) for name in side))


COLD = Scenario(f"first {COLD_SECONDS} s of upserts", UPSERTS)
MIGRATION = Scenario("migration of 1,000 statements")
UNPREPARED = Scenario("pgbench's standard script, extended protocol", TPCB, rival="pooler", connections=16, protocol="extended")
# They run in this order.
SCENARIOS = {
    "cold": COLD,
    "upserts": Scenario("one-row upserts", UPSERTS),
    "upserts-slow": Scenario("one-row upserts", UPSERTS, has_slow_flushes=True),
    "transactions": Scenario("one-row upserts in transactions", TRANSACTIONS),
    "transactions-slow": Scenario("one-row upserts in transactions", TRANSACTIONS, has_slow_flushes=True),
    "tpcb": Scenario("pgbench's standard script", TPCB),
    "tpcb-slow": Scenario("pgbench's standard script", TPCB, has_slow_flushes=True),
    "reads": Scenario("reads by key at level local", READS, systems=("follower",), rival="pgbouncer"),
    "read-levels": Scenario("reads by key at each level", READS, systems=("follower", "read-leader", "read-linearizable"), rival="pgbouncer"),
    "logins": Scenario("a new connection for each read", READS, rival="pgbouncer", connections=4, reconnects=True),
    "tpcb-extended": UNPREPARED,
    "tpcb-simple": replace(UNPREPARED, title="pgbench's standard script, simple protocol", protocol="simple"),
    "upserts-extended": replace(UNPREPARED, title="one-row upserts, extended protocol", script=UPSERTS),
    "reads-extended": replace(UNPREPARED, title="reads by key, extended protocol", script=READS),
    "logins-pooler": replace(UNPREPARED, title="a new connection for each read, extended protocol", script=READS, connections=4, reconnects=True),
    "tpcb-processor": replace(UNPREPARED, title="pgbench's standard script, per processor second", systems=("gateway",), counts_processor_time=True),
    "tpcb-400": replace(UNPREPARED, connections=400, turn_seconds_min=1.5),
    "tpcb-2000": replace(UNPREPARED, connections=2000, turn_seconds_min=4),
    "migration": MIGRATION,
}


def turn_of(options: Namespace) -> tuple[float, float]:
    """The seconds of a turn, and the share at its start that does not count.

    >>> turn_of(Namespace(turn_millis=500, measured_seconds=4, run_in_seconds=None))
    (5.0, 0.2)
    >>> turn_of(Namespace(turn_millis=500, measured_seconds=3, run_in_seconds=1))
    (4, 0.25)
    """
    measured = options.measured_seconds or options.turn_millis / 1000 * (1 - RUN_IN_SHARE)
    run_in = measured * RUN_IN_SHARE / (1 - RUN_IN_SHARE) if options.run_in_seconds is None else options.run_in_seconds
    return run_in + measured, run_in / (run_in + measured)


class Runner:
    """Measures scenarios with the options of compare.py. The last of the servers are those of the second cluster, if there is one."""

    def __init__(self, options: Namespace, servers: Sequence[Servers]) -> None:
        self._options = options
        self._servers = servers
        self._filled: set[str] = set()
        self._warm: set[tuple[str, str]] = set()

    def measure(self, scenario: Scenario) -> Iterator[Row]:
        """Yields each row as soon as it is measured."""
        pairs = scenario.pairs(self._options)
        names = names_in(pairs)
        if scenario is COLD:
            yield self._cold(names[0])
        elif scenario is MIGRATION:
            samples = self._migrations(names)
            yield from (Row.of(scenario.title, 1, system, rival, samples) for system, rival in pairs)
        else:
            for name in names:
                self._create_tables(name, scenario.script)
            for name in names:
                self._warm_up(name, scenario)
            yield from self._slowly(scenario) if scenario.has_slow_flushes else self._rates(scenario, scenario.title)

    def _slowly(self, scenario: Scenario) -> Iterator[Row]:
        micros = self._options.flush_micros
        for servers in self._servers:
            servers.delay_flushes(micros)
        yield from self._rates(scenario, f"{scenario.title}, each flush {micros / 1000:g} ms longer")
        for servers in self._servers:
            servers.delay_flushes(0)

    def _rates(self, scenario: Scenario, title: str) -> Iterator[Row]:
        pairs = scenario.pairs(self._options)
        # A paused transaction keeps its locks and old row versions, so no second load may use its server meanwhile.
        groups = [[pair] for pair in pairs] if scenario.script in (TPCB, TRANSACTIONS) else [pairs]
        seconds, run_in_share = turn_of(self._options)
        seconds = max(seconds, scenario.turn_seconds_min)
        for connections, group in product([scenario.connections] if scenario.connections else self._options.connections, groups):
            names = names_in(group)
            with ExitStack() as resources:
                loads = [self._load(resources, name, scenario, connections) for name in names]
                samples = dict(zip(names, alternate(loads, self._options.turns, seconds, run_in_share=run_in_share), strict=True))
            yield from (Row.of(title, connections, system, rival, samples) for system, rival in group)

    def _cold(self, system: str) -> Row:
        """New processes cannot take turns, because they would go on compiling in their pauses."""
        connections = max(self._options.connections)
        self._create_tables(system, COLD.script)
        samples = {}
        ages = f"new {system}", f"warm {system}"
        for age in ages:
            with ExitStack() as resources:
                load = self._load(resources, system, COLD, connections)
                load.take_turn(COLD_SECONDS, run_in_share=0)
                samples[age] = load.finish()
            self._warm_up(system, COLD)
        return Row.of(COLD.title, connections, *ages, samples)

    def _migrations(self, names: list[str]) -> dict[str, Sample]:
        samples = {name: Sample([], []) for name in names}
        for name in in_turns(names, self._options.migrations):
            endpoint = self._endpoint(name)
            endpoint.psql("-c", "CREATE SCHEMA migration")
            start = time.monotonic()
            endpoint.psql("-c", "SET search_path = migration", "-f", str(self._servers[0].folder / "migration.sql"))
            seconds = time.monotonic() - start
            samples[name].rates.append(1 / seconds)
            samples[name].millis.append(1000 * seconds)
            endpoint.psql("-c", "DROP SCHEMA migration CASCADE")
            self._await_replay(name)
        return samples

    def _create_tables(self, name: str, script: str) -> None:
        endpoint = self._endpoint(name)
        if script in (UPSERTS, TRANSACTIONS):
            endpoint.psql("-c", "CREATE TABLE IF NOT EXISTS bench_table (k bigint PRIMARY KEY, v bigint)")
        elif endpoint.database not in self._filled:
            self._filled.add(endpoint.database)
            endpoint.run("pgbench", "--initialize", f"--scale={self._options.scale if script == TPCB else 1}")
            self._await_replay(name)

    def _await_replay(self, name: str) -> None:
        """Waits until a standby of this system has replayed everything, which the baseline does in each commit."""
        if name == "single":
            return
        follower = self._endpoint("baseline" if name in BASELINES else OTHER + "follower" if name.startswith(OTHER) else "follower")
        query = "SELECT pg_logical_emit_message(true, '', '')" if name in BASELINES else "/* omnisql: read_level=linearizable timeout=10min */ SELECT"
        follower.psql("-c", query)

    def _warm_up(self, name: str, scenario: Scenario) -> None:
        key = ("baseline" if name in BASELINES else name, scenario.script)
        if key not in self._warm:
            self._warm.add(key)
            is_short = name in PLAIN or (name == "relay" and ("leader", scenario.script) in self._warm)
            with ExitStack() as resources:
                load = self._load(resources, name, replace(scenario, reconnects=False), WARM_UP_CONNECTIONS)
                load.run(self._options.warm_up * (SHORT_WARM_UP_SHARE if is_short else 1))
                load.stop()

    def _load(self, resources: ExitStack, name: str, scenario: Scenario, connections: int) -> Load:
        endpoint = self._endpoint(name)
        if scenario.script == READS and name not in PLAIN and not name.startswith("read-") and not scenario.reconnects and not scenario.protocol:
            endpoint = endpoint.with_environment(PGOPTIONS="-c omnisql.read_level=local")
        protocol = scenario.protocol or self._options.protocol
        arguments = ["--no-vacuum", f"--protocol={protocol}", f"--client={connections}", "--jobs=2", scenario.script, endpoint.url]
        charged = self._servers_of(name).primary_processes(name.removeprefix(OTHER)) if scenario.counts_processor_time else ()
        return Load(resources, ["--connect", *arguments] if scenario.reconnects else arguments, endpoint.environment, charged)

    def _servers_of(self, name: str) -> Servers:
        return self._servers[-1 if name.startswith(OTHER) else 0]

    def _endpoint(self, name: str) -> Endpoint:
        return self._servers_of(name).endpoint(name.removeprefix(OTHER))
