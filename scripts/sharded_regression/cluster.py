"""A router and two groups of one node, as processes on free ports."""

import contextlib
import os
import re
import secrets
import socket
import subprocess
import time
import urllib.request
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from .wire import Server, Session

LAUNCH = Path(__file__).resolve().parent.parent / "launch.sh"
START_SECONDS_MAX = 300
STOP_SECONDS_MAX = 60


@dataclass(frozen=True)
class Cluster:
    router: Server
    groups: list[Server]
    admin_port: int

    def statements_across(self) -> int:
        """The number of statements that the router has tried across groups so far."""
        with urllib.request.urlopen(f"http://127.0.0.1:{self.admin_port}/q/metrics", timeout=60) as metrics:
            return sum(int(float(count)) for count in re.findall(r'router_statements_total\{.*route="across".*\} (\S+)', metrics.read().decode()))

    def is_ready(self) -> bool:
        try:
            with contextlib.closing(Session(self.router, {})) as session:
                return session.run("SELECT count(*) FROM omnisql.groups").rows == [(str(len(self.groups)),)]
        except OSError:
            return False


def free_ports(count: int) -> list[int]:
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


def new_secret(file: Path) -> Path:
    file.touch(mode=0o600)
    file.write_text(secrets.token_hex())
    return file


@contextlib.contextmanager
def launched(arguments: list[str], settings: dict[str, object], log: Path) -> Iterator[subprocess.Popen[bytes]]:
    environment = os.environ | {f"OMNISQL_{name}": str(value) for name, value in settings.items()}
    with log.open("w") as output:
        process = subprocess.Popen([LAUNCH, *arguments], env=environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
    try:
        yield process
    finally:
        process.terminate()
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(STOP_SECONDS_MAX)
        process.kill()


@contextlib.contextmanager
def running_cluster(folder: Path, programs: Path, logs: Path) -> Iterator[Cluster]:
    """Programs is the bin folder of PostgreSQL."""
    password, secret = new_secret(folder / "password"), new_secret(folder / "secret")
    sql, admin, *ports = free_ports(10)
    router = {"data-folder": folder / "router", "secret-file": secret, "postgres.programs-folder": programs}
    router_lines = [f"{key}={value}" for key, value in router.items()] + [f"sql.port={sql}", f"admin.port={admin}", "rebalance.automatic=false"]
    with contextlib.ExitStack() as stack:
        groups, processes = [], []
        for number in (1, 2):
            own = {f"{name}_PORT": ports.pop() for name in ("SQL", "HTTP", "ADMIN", "PEER")}
            settings: dict[str, object] = {
                **own,
                "NODE_ID": 1,
                "NODE_DATA_FOLDER": folder / f"group-{number}",
                "CLUSTER_ID": f"group-{number}",
                "CLUSTER_MEMBERS_1": f"127.0.0.1:{own['PEER_PORT']}",
                "BOOTSTRAP_PASSWORD_FILE": password,
                "PEER_SECRET_FILE": new_secret(folder / f"peer-secret-{number}"),
                "SQL_ROUTER_SECRET_FILE": secret,
                "POSTGRES_PROGRAMS_FOLDER": programs,
                "TIMING_ELECTION_TIMEOUT_TICKS": 100,
                "POSTGRES_PARAMETERS_AUTOVACUUM": "off",  # New statistics would change the plans, and so the order of rows.
            }
            processes.append(stack.enter_context(launched(["node"], settings, logs / f"group-{number}.log")))
            groups.append(Server(own["SQL_PORT"], password.read_text()))
            router_lines.append(f"groups.{number}=127.0.0.1:{own['SQL_PORT']}")
        (folder / "router.properties").write_text("".join(f"omnisql.router.{line}\n" for line in router_lines))
        processes.append(stack.enter_context(launched(["router", str(folder / "router.properties")], {}, logs / "router.log")))
        cluster = Cluster(Server(sql, password.read_text()), groups, admin)
        deadline = time.monotonic() + START_SECONDS_MAX
        while not cluster.is_ready():
            if time.monotonic() > deadline or any(process.poll() is not None for process in processes):
                raise RuntimeError(f"the sharded database has not started; its logs are in {logs}")
            time.sleep(0.5)
        yield cluster
