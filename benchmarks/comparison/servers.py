"""The systems that can be compared, and their processes."""

import os
import subprocess
from collections.abc import Iterable, Mapping
from contextlib import ExitStack
from dataclasses import dataclass, replace
from pathlib import Path

from .figures import Failure

SYSTEMS = {
    "leader": "three nodes, clients at the leader",
    "follower": "the same, clients at a follower",
    "gateway": "the same, clients at a gateway",
    "read-leader": "a follower, with reads at level leader",
    "read-linearizable": "a follower, with reads at level linearizable",
    "relay": "three nodes, but a relay that only copies bytes takes the clients to the leader's PostgreSQL",
}
RIVALS = {
    "baseline": "a primary with two standbys, ANY 1 and synchronous_commit = remote_apply",
    "commit-on": "the baseline with synchronous_commit = on",
    "haproxy": "the baseline behind HAProxy",
    "pgbouncer": "the baseline behind PgBouncer in session mode",
    "pooler": "the baseline behind PgBouncer in transaction mode, with 20 backends",
    "single": "one PostgreSQL without standbys",
    "follower": "a follower of the same cluster",
    "uncounted": "the leader, in a database whose statements pg_stat_statements does not count",
    "other-leader": "the leader of a second cluster, see --other-checkout and --other-setting",
    "other-follower": "a follower of that cluster",
    "none": "no rival: each system is compared with itself",
}
OTHER = "other-"
STOP_SECONDS_MAX = 300


@dataclass(frozen=True)
class Endpoint:
    """How clients reach a system. Endpoints with the same `database` share their tables."""

    database: str
    url: str
    environment: Mapping[str, str]

    def with_environment(self, **variables: str) -> Endpoint:
        """The same with further variables for libpq."""
        return replace(self, environment={**self.environment, **variables})

    def run(self, *command: str) -> None:
        """Runs a client program to its end."""
        ended = subprocess.run([*command, self.url], env=self.environment, capture_output=True, text=True)
        if ended.returncode != 0:
            raise Failure(f"{command[0]} has failed at {self.url}: {ended.stderr[-1000:]}")

    def psql(self, *arguments: str) -> None:
        """Runs psql, which stops at the first error."""
        self.run("psql", "-Xq", "-v", "ON_ERROR_STOP=1", *arguments)


class Servers:
    """A running servers.sh. It ends with the resources, if not before."""

    def __init__(self, resources: ExitStack, checkout: Path, port_offset: int, parts: Iterable[str], settings: Mapping[str, str]) -> None:
        command = [str(Path(__file__).with_name("servers.sh")), str(checkout), str(port_offset), *parts]
        self._process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env={**os.environ, **settings})
        resources.enter_context(self._process)
        self._facts = self._read_facts()
        self.folder = Path(self._facts["folder"])
        self.machine = self._facts["machine"]

    def _read_facts(self) -> dict[str, str]:
        facts: dict[str, str] = {}
        for line in self._process.stdout or ():
            if line == "\n":
                return facts
            name, _, value = line.rstrip("\n").partition(" ")
            facts[name] = value
        raise Failure("the servers have not started")

    def endpoint(self, name: str) -> Endpoint:
        """The endpoint of one of SYSTEMS or RIVALS, without the prefix OTHER."""
        if name == "commit-on":
            return self.endpoint("baseline").with_environment(PGOPTIONS="-c synchronous_commit=on")
        if name.startswith("read-"):
            return self.endpoint("follower").with_environment(PGOPTIONS=f"-c omnisql.read_level={name.removeprefix('read-')}")
        password = self._facts["password"]
        environment = {**os.environ, "PATH": self._facts["path"], "PGPASSWORD": password}
        server = "leader" if name in SYSTEMS else name if name in ("single", "uncounted") else "baseline"
        endpoint = Endpoint(self._facts[server], self._facts[name], environment)
        return endpoint.with_environment(PGAPPNAME=password) if name == "relay" else endpoint

    def primary_processes(self, name: str) -> list[int]:
        """The first processes of the primary behind one of SYSTEMS or behind the baseline, and of its node."""
        return [int(process) for process in self._facts["leader-processes" if name in SYSTEMS else "baseline-processes"].split()]

    def delay_flushes(self, micros: int) -> None:
        """Makes each flush of these servers take longer from now on. Needs the part slow-flushes."""
        with (self.folder / "flush-micros").open("r+") as file:
            file.write(f"{micros}\n")

    def finish(self) -> int:
        """Stops the servers, and returns the largest peak memory of a node in MiB."""
        memory, _ = self._process.communicate(timeout=STOP_SECONDS_MAX)
        if self._process.returncode != 0:
            raise Failure("the cluster has not stayed as it was")
        return int(memory)
