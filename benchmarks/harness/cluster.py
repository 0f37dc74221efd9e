"""A local cluster, as `omnisql demo` runs it."""

import signal
import urllib.request
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from pathlib import Path

from .endpoint import PATIENCE, Endpoint
from .failure import check
from .node import ADMIN_PORT, DIRECT, SQL_PORT, Checkout, Node
from .processes import send
from .programs import Word, note, run, wait_until
from .workspace import Workspace


class Cluster:
    """Three members; with the option --groups, those of the first group. `leader` is the one of the last `await_ready`."""

    def __init__(self, space: Workspace, checkout: Checkout, options: Sequence[Word], settings: Mapping[str, str]) -> None:
        self.folder: Path = space.new_path("cluster")
        self._checkout = checkout
        self._environment = {**settings, **checkout.settings}
        note(f"Starting a cluster of {checkout.folder} ...")
        space.clean_up.callback(self.stop)
        self.demo(*options, "start")
        self.password = (self.folder / "password").read_text().strip()
        members = self.folder / "group-1" if "--groups" in options else self.folder
        self.members = [Node(members / f"node-{number}", checkout.port_offset + number, self.password) for number in (1, 2, 3)]
        self.leader = self.members[0]
        self.await_ready()

    def demo(self, *arguments: Word | Node) -> str:
        """Runs a command of `omnisql demo`."""
        words = (each.offset - self._checkout.port_offset if isinstance(each, Node) else each for each in arguments)
        place = ("--data", self.folder, "--port-offset", self._checkout.port_offset)
        return run(self._checkout.folder / "bin/omnisql", "demo", *place, *words, environment=self._environment)

    def omnisql(self, *arguments: Word) -> str:
        """Runs another command of the command line."""
        return self._checkout.omnisql(self.folder, *arguments)

    def followers(self) -> list[Node]:
        """The other members, beginning with the one after the leader."""
        place = self.members.index(self.leader)
        return self.members[place + 1 :] + self.members[:place]

    def front(self) -> Endpoint:
        """The first gateway, or the router."""
        return replace(self.leader.endpoint, port=SQL_PORT + self._checkout.port_offset)

    @cached_property
    def gateway(self) -> Endpoint:
        """Starts it at the first use."""
        self.demo("--gateways", 1, "start")
        return self.front()

    def await_ready(self) -> None:
        """Waits until all members are ready and one leads."""
        wait_until(lambda: all(node.is_ready() for node in self.members) and self._find_leader(), "the members have not become ready", seconds=600)

    def check_leader(self) -> None:
        """Raises Failure after an unplanned change."""
        check(self.leader.status().get("role") == "leader", "the leader has changed, so the figures do not count")

    def await_replay(self) -> None:
        """Waits until all members have applied all writes."""
        for node in self.followers():
            node.endpoint.at_level("linearizable").sql(PATIENCE, "SELECT count(*) FROM pg_class")

    def kill(self, node: Node) -> None:
        """Kills the node and its PostgreSQL at once; the command line would first have to start."""
        send([node.pid(), node.postmaster()], signal.SIGKILL)

    def restart(self, node: Node) -> None:
        """Starts a node that has ended, and waits for all members."""
        self.demo("start", node)
        self.await_ready()

    def hand_over(self) -> None:
        """Asks the leader to pass the leadership on."""
        name, _, value = (self.leader.folder / "admin-header").read_text().strip().partition(": ")
        url = f"http://127.0.0.1:{ADMIN_PORT + self.leader.offset}/admin/v1/leadership"
        DIRECT.open(urllib.request.Request(url, b"{}", {name: value, "Content-Type": "application/json"}), timeout=60).close()

    def stop(self) -> None:
        """Stops all its servers."""
        if self.folder.exists():
            self.demo("stop")

    def _find_leader(self) -> bool:
        leaders = [node for node in self.members if node.status().get("role") == "leader"]
        if len(leaders) == 1:
            self.leader = leaders[0]
        return len(leaders) == 1
