"""One node: its processes, its ports and its log."""

import json
import secrets
import subprocess
import urllib.request
from collections.abc import Mapping
from dataclasses import dataclass
from http.client import HTTPException
from pathlib import Path
from typing import Any

from .endpoint import Endpoint
from .failure import Failure
from .processes import with_children
from .programs import Word, postgresql, run, wait_until
from .workspace import Workspace, stop, tail

# Each node adds the offset of its cluster and its own number.
SQL_PORT, PEER_PORT, HTTP_PORT, ADMIN_PORT = 15430, 17000, 18080, 19080
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


@dataclass(frozen=True)
class Checkout:
    """The code under test, as a checkout or an unpacked archive, with the variables and the ports of its nodes."""

    folder: Path
    settings: Mapping[str, str]
    port_offset: int

    def script(self, name: str) -> Path:
        """A file of the folder scripts."""
        return (self.folder / "lib" if (self.folder / "lib/scripts").is_dir() else self.folder) / "scripts" / name

    def omnisql(self, data: Path, *arguments: Word) -> str:
        """Runs the command line for the cluster in this folder."""
        return run(self.folder / "bin/omnisql", *arguments, "--data", data, environment=self.settings)


class Node:
    """A node in this data folder, with its ports at this offset."""

    def __init__(self, folder: Path, offset: int, password: str) -> None:
        self.folder = folder
        self.offset = offset
        self.log = folder / "node.log"
        self.endpoint = Endpoint(SQL_PORT + offset, "app", "omnisql", {"PGPASSWORD": password})

    def pid(self) -> int:
        """That of the Java process."""
        return int((self.folder / "node.pid").read_text().split()[0])

    def postmaster(self) -> int:
        """The first process of its PostgreSQL."""
        return int(self._postmaster_file()[0])

    def processes(self) -> list[int]:
        """The node and all processes of its PostgreSQL."""
        return [self.pid(), *with_children(self.postmaster())]

    def postgres(self) -> Endpoint:
        """Its PostgreSQL, as the superuser."""
        lines = self._postmaster_file()
        return Endpoint(int(lines[3]), "omnisql_system", "omnisql", host=lines[4])

    def get(self, port: int, path: str) -> str | None:
        """The answer at HTTP_PORT or ADMIN_PORT, or None if there is no good one."""
        try:
            with DIRECT.open(f"http://127.0.0.1:{port + self.offset}{path}", timeout=10) as answer:
                return str(answer.read().decode())
        except (OSError, HTTPException):
            return None

    def is_ready(self) -> bool:
        """Whether clients should be sent to it."""
        return self.get(ADMIN_PORT, "/q/health/ready") is not None

    def status(self) -> dict[str, Any]:
        """Empty while it does not answer."""
        return dict(json.loads(self.get(HTTP_PORT, "/v1/status") or "{}"))

    def logged(self, text: str) -> list[str]:
        """The lines of its log with this text."""
        return [line for line in self.log.read_text(errors="replace").splitlines() if text in line]

    def _postmaster_file(self) -> list[str]:
        return (self.folder / "postgresql/pgdata/postmaster.pid").read_text().splitlines()


class OwnNode(Node):
    """A node that a scenario starts itself, outside a local cluster. All of one workspace have the same password."""

    def __init__(self, space: Workspace, checkout: Checkout, number: int) -> None:
        self._secret = space.folder / "secret"
        if not self._secret.exists():
            space.write("secret", secrets.token_hex(32))
        super().__init__(space.new_path("node"), checkout.port_offset + number, self._secret.read_text())
        self.log = self.folder.with_suffix(".log")
        self.peer_address = f"127.0.0.1:{PEER_PORT + self.offset}"
        self._space = space
        self._checkout = checkout
        self._process: subprocess.Popen[bytes] | None = None

    def launch(self, *prefix: str, **settings: str) -> None:
        """Starts it with these variables, and does not wait. The prefix is one for its command."""
        ports = {"SQL": SQL_PORT, "PEER": PEER_PORT, "HTTP": HTTP_PORT, "ADMIN": ADMIN_PORT}
        environment = {
            **{f"OMNISQL_{name}_PORT": str(port + self.offset) for name, port in ports.items()},
            "OMNISQL_NODE_DATA_FOLDER": str(self.folder),
            "OMNISQL_BOOTSTRAP_PASSWORD_FILE": str(self._secret),
            "OMNISQL_PEER_SECRET_FILE": str(self._secret),
            "OMNISQL_POSTGRES_PROGRAMS_FOLDER": str(postgresql()),
            **self._checkout.settings,
            **settings,
        }
        self._process = self._space.spawn(self.log, *prefix, self._checkout.script("launch.sh"), "node", environment=environment, own_session=True)

    def start_alone(self, **settings: str) -> None:
        """Starts it as the only member of its cluster, and waits until it is ready."""
        self.launch(OMNISQL_NODE_ID="1", OMNISQL_CLUSTER_ID=self.folder.name, OMNISQL_CLUSTER_MEMBERS_1=self.peer_address, **settings)
        self.await_ready()

    def await_ready(self) -> None:
        """Raises Failure if it ends before."""
        wait_until(lambda: self.pid() and self.is_ready(), "a node has not become ready", seconds=3600, pause=0.05)

    def pid(self) -> int:
        """Raises Failure if it does not run."""
        if self._process is None or self._process.poll() is not None:
            raise Failure(f"a node has ended: {tail(self.log)}")
        return self._process.pid

    def stop(self) -> None:
        """Returns when it has ended."""
        if self._process:
            stop(self._process)
