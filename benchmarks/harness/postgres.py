"""Plain PostgreSQL servers as rivals. They run the same programs as the nodes."""

import secrets
import shutil
from collections.abc import Mapping
from pathlib import Path

from .endpoint import Endpoint
from .programs import AS_POSTGRES, Word, postgresql, run, wait_until
from .workspace import Workspace

# Without wal_keep_size a standby that falls behind during a large load would be lost, and the primary would have less to do.
KEEP_WAL = "wal_keep_size = 1GB"


class Postgres:
    """One server. Only this run knows its password, because all users of the machine can reach the port."""

    PASSWORD = secrets.token_hex(16)

    def __init__(self, space: Workspace, port: int, environment: Mapping[str, str] = {}, major: int = 17) -> None:
        self.folder: Path = space.new_path("postgres")
        self.endpoint = Endpoint(port, "postgres", "postgres", {"PGPASSWORD": self.PASSWORD})
        self._space = space
        self._environment = {**environment, "PGPASSWORD": self.PASSWORD, "PGCTLTIMEOUT": "1800"}
        self._programs = postgresql(major)
        space.clean_up.callback(self.stop)

    def program(self, name: str, *arguments: Word) -> None:
        """Runs one of the programs of its version."""
        run(*AS_POSTGRES, self._programs / name, *arguments, environment=self._environment, folder=self._space.folder)

    def create(self) -> Postgres:
        """Checksums are on, as in OmniSQL: pg_rewind needs them, or the same WAL from wal_log_hints."""
        password = self._space.write("postgres-password", self.PASSWORD)
        self.program("initdb", "-D", self.folder, "-U", "postgres", "-A", "scram-sha-256", f"--pwfile={password}", "-E", "UTF8", "--locale=C", "-k")
        return self

    def start(self, *settings: str) -> Postgres:
        """Returns when it takes connections."""
        place = f"port = {self.endpoint.port}", "listen_addresses = '127.0.0.1'", f"unix_socket_directories = '{self._space.folder}'"
        with (self.folder / "postgresql.conf").open("a") as file:
            print(*place, "max_connections = 400", *settings, sep="\n", file=file)
        self.program("pg_ctl", "-D", self.folder, "-l", self.folder.with_suffix(".log"), "start")
        return self

    def postmaster(self) -> int:
        """Its first process."""
        return int((self.folder / "postmaster.pid").read_text().split()[0])

    def stop(self, mode: str = "immediate") -> None:
        """Does nothing if it does not run."""
        if (self.folder / "postmaster.pid").exists():
            self.program("pg_ctl", "-D", self.folder, "-m", mode, "stop")


class Baseline:
    """A primary whose commits return when one of two standbys has applied them. The standbys use the next two ports."""

    def __init__(self, space: Workspace, port: int, environment: Mapping[str, str]) -> None:
        self.primary = Postgres(space, port, environment).create()
        self.standbys = [Postgres(space, port + number, environment) for number in (1, 2)]
        for standby in self.standbys:
            shutil.copytree(self.primary.folder, standby.folder)
            (standby.folder / "standby.signal").touch()
        self.primary.start("synchronous_standby_names = 'ANY 1 (standby1, standby2)'", "synchronous_commit = remote_apply", KEEP_WAL)
        for number, standby in enumerate(self.standbys, 1):
            standby.start(f"primary_conninfo = 'host=127.0.0.1 port={port} user=postgres application_name=standby{number}'")
        self._await_standbys("sync_state = 'quorum'")

    def await_replay(self) -> None:
        """Waits until both standbys have applied all writes."""
        self._await_standbys(f"replay_lsn >= '{self.primary.endpoint.sql('SELECT pg_current_wal_lsn()')}'")

    def _await_standbys(self, condition: str) -> None:
        query = f"SELECT count(*) FROM pg_stat_replication WHERE {condition}"
        wait_until(lambda: self.primary.endpoint.sql(query) == "2", f"the baseline's standbys have not reached {condition}", seconds=1800)
