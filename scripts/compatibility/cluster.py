"""The temporary cluster: one group of three nodes with backups, and a router."""

import base64
import json
import random
import re
import socket
import time
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPException
from subprocess import CompletedProcess
from typing import Any

from .answer import Answer, CheckError
from .checkout import Checkout, answer_of

# The documented ports, before the number of the node and the offset are added.
PORTS = {"sql": 15430, "peer": 17000, "http": 18080, "admin": 19080}
OFFSETS = range(8000, 13000, 10)  # All ports stay below those that Linux gives to outgoing connections.
ROUTER = 0
NODES = (1, 2, 3)
WAIT_SECONDS_MAX = 120


@dataclass(frozen=True)
class Cluster:
    """Access to the cluster in the folder data, by commands and by HTTP."""

    checkout: Checkout
    offset: int

    def port(self, name: str, node: int = ROUTER) -> int:
        """The number of a port of a node, or of the router."""
        return PORTS[name] + node + self.offset

    def run(self, command: str, stdin: str = "") -> CompletedProcess[str]:
        """Runs a command of the checkout with the settings of this cluster. Its output gets the ports without the offset."""
        variables = {
            "OMNISQL_PORT_OFFSET": str(self.offset),
            "OMNISQL_BACKUP_LOCATION": str(self.checkout.work / "backups"),
            "OMNISQL_TIMING_ELECTION_TIMEOUT_TICKS": "60",  # A busy machine must not cause an election, which would end a backup.
        }
        result = self.checkout.run(command, variables, stdin)
        result.stdout = re.sub(r"(?<=127\.0\.0\.1:)\d+", lambda port: f"<port_{int(port[0]) - self.offset}>", result.stdout)
        return result

    def require(self, command: str, stdin: str = "") -> CompletedProcess[str]:
        """Runs a command that later observations depend on. Raises CheckError if it fails."""
        result = self.run(command, stdin)
        if result.returncode != 0:
            raise CheckError(f"{command} ended with exit code {result.returncode}:\n{result.stdout}{result.stderr}")
        return result

    def request(self, port: str, path: str, body: object = None, node: int = 1, anonymous: bool = False) -> tuple[int, str]:
        """Sends GET, or POST if there is a body, and returns the status and body of the response."""
        headers = {"Content-Type": "application/json"}
        if not anonymous:
            headers["Authorization"] = self._authorization(port, node)
        with closing(HTTPConnection("127.0.0.1", self.port(port, node), timeout=WAIT_SECONDS_MAX)) as connection:
            try:
                connection.request("GET" if body is None else "POST", path, None if body is None else json.dumps(body), headers)
                response = connection.getresponse()
                return response.status, response.read().decode()
            except (OSError, HTTPException) as failure:
                raise CheckError(f"no answer to {path} at port {connection.port}: {failure}") from failure

    def wait_for(self, path: str, condition: Callable[[Any], object], node: int = 1) -> Any:
        """Returns the first JSON answer of a management port that meets the condition. Raises CheckError after the deadline."""
        deadline = time.monotonic() + WAIT_SECONDS_MAX
        while True:
            status, text = self.request("admin", path, node=node)
            try:
                if status == 200 and condition(found := json.loads(text)):
                    return found
            except KeyError as field:
                raise CheckError(f"{path} lacks the field {field}: {text}") from None
            if status == 404 or time.monotonic() > deadline:
                raise CheckError(f"{path} of node {node} does not give the expected answer, but status {status}: {text}")
            time.sleep(0.2)

    def wait_until_ready(self) -> None:
        """Returns when every node is ready."""
        for node in NODES:
            self.wait_for("/q/health/ready", lambda health: health["status"] == "UP", node)

    def _authorization(self, port: str, node: int) -> str:
        data = self.checkout.work / "data"
        if port == "admin":
            return (data / f"group-1/node-{node}/admin-header").read_text().partition(":")[2].strip()
        return "Basic " + base64.b64encode(b"app:" + (data / "password").read_bytes().strip()).decode()


@contextmanager
def running_cluster(checkout: Checkout) -> Iterator[tuple[Cluster, Answer]]:
    """Starts the cluster on free ports, gives it with the output of its start, and stops it in every case."""
    cluster = Cluster(checkout, _free_offset())
    print("Starting a cluster ...", flush=True)
    try:
        yield cluster, answer_of(cluster.require("run-local-cluster.sh --fresh --groups 1"), "text")
    finally:
        cluster.require("run-local-cluster.sh stop")


def _free_offset() -> int:
    # The router tries the ports of all nine possible nodes. The order is random, so that concurrent checks choose different ports.
    for offset in random.sample(OFFSETS, len(OFFSETS)):
        try:
            for port in (first + node + offset for first in PORTS.values() for node in range(10)):
                socket.create_server(("127.0.0.1", port)).close()
        except OSError:
            continue
        return offset
    raise CheckError("there are no free ports for a cluster")
