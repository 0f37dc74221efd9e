"""How long a client cannot write during an upgrade from PostgreSQL 17 to 18: the longest time between two of its rows."""

import os
import shutil
import threading
import time
from collections.abc import Iterator
from itertools import pairwise

from harness.endpoint import Endpoint
from harness.failure import check
from harness.figures import SECONDS, Row
from harness.postgres import KEEP_WAL, Postgres
from harness.programs import AS_POSTGRES, postgresql, wait_until
from harness.scenario import Figures, Scenario, Trial
from harness.workspace import Workspace, tail

from .pages import Pages, check_disk

RIVAL = "pg_upgrade and new standbys"
PAUSE = "pause", SECONDS
SETTINGS = {"OMNISQL_LOG_RETAINED_BYTES": str(128 << 20), "OMNISQL_POSTGRES_PARAMETERS_MAX_WAL_SIZE": "512MB"}


class Client:
    """Inserts a row every 100 ms, each in a new session."""

    def __init__(self, space: Workspace, endpoint: Endpoint) -> None:
        self._endpoint = endpoint
        self._times: dict[str, float] = {}  # Of the acknowledged rows, by their ids.
        self._versions: set[str] = set()
        self._stopped = threading.Event()
        space.clean_up.callback(self._stopped.set)
        endpoint.sql("CREATE TABLE beat (id serial)")
        os.sync()
        self._thread = threading.Thread(target=self._write, daemon=True)
        self._thread.start()
        wait_until(lambda: "17" in self._versions, "the client has not written")

    def finish(self) -> float:
        """Waits for a row on the new version, and returns the longest pause."""
        wait_until(lambda: "18" in self._versions, "the client has not written after the upgrade", seconds=3600)
        self._stopped.set()
        self._thread.join()
        check(self._times.keys() <= set(self._endpoint.sql("TABLE beat").split()), "acknowledged writes are lost")
        return max(later - earlier for earlier, later in pairwise(self._times.values()))

    def _write(self) -> None:
        while not self._stopped.wait(0.1):
            if row := self._endpoint.try_sql("INSERT INTO beat DEFAULT VALUES RETURNING current_setting('server_version_num')::int / 10000, id"):
                version, number = row.split("|")
                self._times[number] = time.monotonic()
                self._versions.add(version)


def upgrade_cluster(trial: Trial) -> Figures:
    """Three nodes, upgraded in place."""
    cluster = trial.lab.cluster(settings=SETTINGS)
    endpoint = cluster.leader.endpoint
    pages = Pages(endpoint, trial.options.megabytes)
    cluster.await_replay()
    client = Client(trial.lab.space, endpoint)
    cluster.omnisql("upgrade", "--to", 18, "--programs", postgresql(18))
    pause = client.finish()
    check(pages.are_at(endpoint), "the table has lost rows")
    cluster.stop()
    shutil.rmtree(cluster.folder)
    return {PAUSE: pause}


def upgrade_primary(trial: Trial) -> Figures:
    """pg_upgrade --link, then two new standbys from pg_basebackup, until one of them confirms commits."""
    space, port = trial.lab.space, trial.lab.port("baseline")
    old, new = Postgres(space, port).create().start(), Postgres(space, port, major=18).create()
    pages = Pages(old.endpoint, trial.options.megabytes)
    old.endpoint.sql("CHECKPOINT")
    client = Client(space, old.endpoint)
    old.stop("fast")
    new.program("pg_upgrade", "--link", "--jobs=2", "-U", "postgres", "-b", postgresql(), "-d", old.folder, "-D", new.folder)
    new.start("synchronous_standby_names = walreceiver", KEEP_WAL)

    log, copies = space.folder / "pg_basebackup.log", {}
    for standby in (Postgres(space, port + number, major=18) for number in (1, 2)):
        command = *AS_POSTGRES, postgresql(18) / "pg_basebackup", "-D", standby.folder, "--checkpoint=fast", "--write-recovery-conf"
        copies[space.spawn(log, *command, environment=new.endpoint.variables())] = standby
    while copies:
        wait_until(lambda: any(copy.poll() is not None for copy in copies), "pg_basebackup has not ended", seconds=3600, pause=0.01)
        ended = next(copy for copy in copies if copy.poll() is not None)
        check(ended.returncode == 0, f"pg_basebackup has failed: {tail(log)}")
        copies.pop(ended).start()
    pause = client.finish()
    check(pages.are_at(new.endpoint), "the rival's table has lost rows")
    return {PAUSE: pause}


def upgrade(trial: Trial) -> Iterator[Row]:
    """One system after the other, once."""
    check_disk(trial, copies=5)
    return trial.in_rounds(lambda name: upgrade_primary(trial) if name == RIVAL else upgrade_cluster(trial), rounds=1)


SCENARIOS = {"major-upgrade": Scenario("major upgrade", upgrade, rivals=(RIVAL,), defaults={"megabytes": 1000}, lab=None)}
