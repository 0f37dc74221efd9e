"""The systems that can be compared. Each starts at its first use, and serves the following scenarios too."""

import time
from argparse import Namespace
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cached_property

from . import proxies
from .cluster import Cluster
from .endpoint import Endpoint
from .flushes import SlowFlushes
from .load import Load, Script
from .node import SQL_PORT, Checkout
from .postgres import Baseline, Postgres
from .processes import with_children
from .programs import Word, postgresql, run
from .workspace import Workspace

SYSTEMS = {
    "leader": "three nodes, clients at the leader",
    "follower": "the same, clients at a follower",
    "gateway": "the same, clients at a gateway",
    "read-leader": "a follower, with reads at level leader",
    "read-linearizable": "a follower, with reads at level linearizable",
    "relay": "three nodes, but a relay that only copies bytes takes the clients to the leader's PostgreSQL",
}
BASELINES = {
    "baseline": "a primary with two standbys, ANY 1 and synchronous_commit = remote_apply",
    "commit-on": "the baseline with synchronous_commit = on",
    "haproxy": "the baseline behind HAProxy",
    "pgbouncer": "the baseline behind PgBouncer in session mode",
    "pooler": "the baseline behind PgBouncer in transaction mode, with 20 backends",
}
PLAIN = BASELINES | {"single": "one PostgreSQL without standbys"}
OTHER = "other-"
NONE = "none"
RIVALS = PLAIN | {
    "follower": "a follower of the same cluster",
    "uncounted": "the leader, in a database whose statements pg_stat_statements does not count",
    **{OTHER + name: f"{name} of the second cluster" for name in SYSTEMS},
    NONE: "no rival",
}
OTHER_PORT_DISTANCE = 40
# Added to SQL_PORT and the offset of a checkout. The groups of a cluster come before them, and the baseline takes three.
PORTS = {"baseline": 20, "pgbouncer": 23, "single": 24, "haproxy": 25, "relay": 26}
WARM_UP_CONNECTIONS = 16
# PostgreSQL only has to fill its caches, and a relay in front of warm nodes has little code to compile.
SHORT_WARM_UP_SHARE = 0.25


def tables_of(name: str) -> str:
    """Systems with the same result share their tables."""
    if name.startswith(OTHER):
        return "second cluster"
    return "cluster" if name in SYSTEMS else "baseline" if name in BASELINES else name


class Lab:
    """A name is one of SYSTEMS or RIVALS. Where only its cluster matters, just the prefix OTHER counts."""

    def __init__(self, space: Workspace, options: Namespace, has_slow_flushes: bool) -> None:
        self.space = space
        self.flushes = SlowFlushes(space) if has_slow_flushes else None
        self._options = options
        self._environment = self.flushes.environment if self.flushes else {}
        self._clusters: dict[bool, Cluster] = {}
        self._relays: dict[str, Endpoint] = {}
        self._filled: set[tuple[str, str]] = set()
        self._warm: set[tuple[str, Script]] = set()

    def checkout(self, name: str = "") -> Checkout:
        """The code and the settings behind a name."""
        options = self._options
        if name.startswith(OTHER):
            return Checkout(options.other_checkout or options.checkout, dict(options.other_setting), options.port_offset + OTHER_PORT_DISTANCE)
        return Checkout(options.checkout, {}, options.port_offset)

    def build(self, *programs: str, name: str = "") -> None:
        """Builds those that are outdated. A cluster does that by itself."""
        run(self.checkout(name).script("build.sh"), *programs)

    def port(self, part: str, name: str = "") -> int:
        """The port for one of PORTS."""
        return SQL_PORT + self.checkout(name).port_offset + PORTS[part]

    def cluster(self, name: str = "", options: Sequence[Word] = (), settings: Mapping[str, str] = {}) -> Cluster:
        """The options of `omnisql demo` and the variables of the nodes count only at the first use."""
        is_other = name.startswith(OTHER)
        if is_other not in self._clusters:
            programs = self.flushes.programs if self.flushes else postgresql()
            self._clusters[is_other] = Cluster(self.space, self.checkout(name), ["--postgres-programs", programs, *options], {**settings, **self._environment})
        return self._clusters[is_other]

    def endpoint(self, name: str) -> Endpoint:
        """How clients reach the system."""
        match name.removeprefix(OTHER):
            case "leader" | "cluster":
                return self.cluster(name).leader.endpoint
            case "follower":
                return self.cluster(name).followers()[0].endpoint
            case "read-leader" | "read-linearizable":
                return self.cluster(name).followers()[0].endpoint.at_level(name.rpartition("-")[2])
            case "gateway":
                return self.cluster(name).gateway
            case "relay":
                return self._relay(name)
            case "uncounted":
                return self._uncounted
            case "baseline":
                return self._baseline.primary.endpoint
            case "commit-on":
                return self.endpoint("baseline").with_environment(PGOPTIONS="-c synchronous_commit=on")
            case "haproxy":
                return self._haproxy
            case "pgbouncer":
                return self._pgbouncer
            case "pooler":
                return replace(self._pgbouncer, database=proxies.POOLED)
            case "single":
                return self._single.endpoint
        raise ValueError(f"unknown system {name}")

    def servers(self, name: str) -> Iterator[int]:
        """The first process of each node and each PostgreSQL behind the system."""
        if name in PLAIN:
            yield from (each.postmaster() for each in ([self._single] if name == "single" else [self._baseline.primary, *self._baseline.standbys]))
        else:
            for node in self.cluster(name).members:
                yield from (node.pid(), node.postmaster())

    def primary_processes(self, name: str) -> list[int]:
        """All processes of the primary behind the system, and its node."""
        return with_children(next(self.servers(name))) if name in PLAIN else self.cluster(name).leader.processes()

    def await_replay(self, name: str) -> None:
        """Waits until the standbys of the system have applied all writes."""
        if name in BASELINES:
            self._baseline.await_replay()
        elif name not in PLAIN:
            self.cluster(name).await_replay()

    def check_leaders(self) -> None:
        """Raises Failure after an unplanned change."""
        for cluster in self._clusters.values():
            cluster.check_leader()

    def create_tables(self, name: str, script: Script) -> None:
        """Once for each set of tables."""
        key = tables_of(name), script.setup
        if key not in self._filled:
            self._filled.add(key)
            if script.setup:
                self.endpoint(name).sql(script.setup)
            else:
                self.endpoint(name).run("pgbench", "--initialize", f"--scale={self._options.scale}")
            self.await_replay(name)

    def warm_up(self, name: str, endpoint: Endpoint, script: Script, *options: str) -> None:
        """Runs the script at the system, unless it has done so before."""
        key = "baseline" if name in BASELINES else name, script
        if key not in self._warm:
            self._warm.add(key)
            is_short = name in PLAIN or (name.endswith("relay") and (name.replace("relay", "leader"), script) in self._warm)
            load = Load(self.space, endpoint, script, WARM_UP_CONNECTIONS, *options)
            time.sleep(self._options.warm_up * (SHORT_WARM_UP_SHARE if is_short else 1))
            load.finish()

    def _relay(self, name: str) -> Endpoint:
        if name not in self._relays:
            self._relays[name] = proxies.start_relay(self.space, self.port("relay", name), self.cluster(name).leader, self.checkout(name).folder)
        return self._relays[name]

    @cached_property
    def _uncounted(self) -> Endpoint:
        leader = self.cluster().leader
        leader.postgres().sql(  # Only a superuser can turn the counting off for one database.
            "CREATE DATABASE uncounted OWNER app",
            "ALTER DATABASE uncounted SET pg_stat_statements.track = none",
            "ALTER DATABASE uncounted SET compute_query_id = off",
        )
        return replace(leader.endpoint, database="uncounted")

    @cached_property
    def _baseline(self) -> Baseline:
        return Baseline(self.space, self.port("baseline"), self._environment)

    @cached_property
    def _single(self) -> Postgres:
        return Postgres(self.space, self.port("single"), self._environment).create().start()

    @cached_property
    def _haproxy(self) -> Endpoint:
        return proxies.start_haproxy(self.space, self.port("haproxy"), self.endpoint("baseline"))

    @cached_property
    def _pgbouncer(self) -> Endpoint:
        primary = self.endpoint("baseline")
        verifier = primary.sql("SELECT rolpassword FROM pg_authid WHERE rolname = current_user")
        return proxies.start_pgbouncer(self.space, self.port("pgbouncer"), replace(primary, host=str(self.space.folder)), verifier)
