"""Snapshots, backups and restores of a cluster with one member. The rival is pg_basebackup, directly at the same PostgreSQL."""

import os
import shutil
from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from pathlib import Path

from harness.failure import Failure, check
from harness.figures import SECONDS, Row
from harness.node import ADMIN_PORT, OwnNode
from harness.postgres import Postgres
from harness.processes import peak_mebibytes
from harness.programs import Word, run, timed, wait_until
from harness.scenario import Figures, Scenario, Trial

from .pages import Pages, check_disk

# With a longer log the receiver would also fetch the WAL of the load, in the measured time.
SNAPSHOT_SETTINGS = {"OMNISQL_SNAPSHOT_RATE_KIB": "0", "OMNISQL_LOG_RETAINED_BYTES": str(64 << 20)}
COMPRESSIONS = "client-zstd", "server-zstd:level=1,workers=2"
# Autovacuum would rewrite the table during the measurements. zstd compresses its rows to about a fifth.
ORDERS = "CREATE TABLE orders (id bigint, placed timestamptz, amount float8, customer uuid, note text) WITH (autovacuum_enabled = off)"
MORE_ORDERS = "INSERT INTO orders SELECT n, clock_timestamp(), random(), gen_random_uuid(), repeat(md5(random()::text), 6) FROM generate_series(1, 50000) n"
TABLE_BYTES = "SELECT pg_relation_size('orders')"


def snapshot(trial: Trial) -> Iterator[Row]:
    """A new read replica fetches it without a rate limit. Both times run from the request until the copy is durable."""
    check_disk(trial, copies=2)
    space, checkout = trial.lab.space, trial.lab.checkout()
    trial.lab.build("node")
    sender = OwnNode(space, checkout, 1)
    sender.start_alone(**SNAPSHOT_SETTINGS)
    pages = Pages(sender.endpoint, trial.options.megabytes)
    sender.postgres().sql("CHECKPOINT")
    elapsed = f"{trial.options.megabytes:,} MB", SECONDS

    def copy_directly() -> Figures:
        folder = space.new_path("copy")
        seconds = timed(lambda: sender.postgres().run("pg_basebackup", "-D", folder, "--checkpoint=fast"))
        shutil.rmtree(folder)
        return {elapsed: seconds}

    def fetch() -> Figures:
        earlier = len(sender.logged("Taking a snapshot"))
        receiver = OwnNode(space, checkout, 2)
        receiver.launch(OMNISQL_READER_MEMBERS=sender.peer_address, **SNAPSHOT_SETTINGS)
        receiver.await_ready()
        wait_until(lambda: pages.are_at(receiver.postgres()), "the receiver has not got the last row", seconds=600)
        taken = sender.logged("Taking a snapshot")[earlier:]
        check(len(taken) == 1, f"the sender has taken {len(taken)} snapshots instead of one")
        figures = {
            elapsed: (_time_of(receiver.logged("Snapshot fetched")[-1]) - _time_of(taken[0])).total_seconds(),
            ("peak memory of the sender", "MiB"): peak_mebibytes(sender.pid()),
            ("peak memory of the receiver", "MiB"): peak_mebibytes(receiver.pid()),
        }
        receiver.stop()
        shutil.rmtree(receiver.folder)
        return figures

    def job(name: str) -> Figures:
        os.sync()
        return copy_directly() if name == "pg_basebackup" else fetch()

    return trial.in_rounds(job)


def _time_of(line: str) -> datetime:
    return datetime.fromisoformat(" ".join(line.split()[:2]))


def backup(trial: Trial) -> Iterator[Row]:
    """Into a folder. The rival's restore is zstd, tar, pg_verifybackup and a start. A restore ends when the server takes writes."""
    check_disk(trial, copies=4)
    space, checkout = trial.lab.space, trial.lab.checkout()
    archive, token = space.folder / "archive", space.write("admin-token", os.urandom(16).hex())
    trial.lab.build("node", "cli")
    origin = OwnNode(space, checkout, 1)
    origin.start_alone()
    origin.endpoint.sql(ORDERS)
    while (table_bytes := int(origin.endpoint.sql(TABLE_BYTES))) < trial.options.megabytes * 10**6:
        origin.endpoint.sql(MORE_ORDERS)
    origin.stop()  # The memory of the load must not count.
    origin.start_alone(OMNISQL_BACKUP_LOCATION=str(archive), OMNISQL_ADMIN_TOKEN_FILE=str(token))
    command = checkout.folder / "bin/omnisql", "backup", f"--url=http://127.0.0.1:{ADMIN_PORT + origin.offset}", f"--token-file={token}"
    wait_until(lambda: _has_backup(*command), "the first backup has not ended", seconds=1800, pause=1)
    tars, size = space.folder / "tars", f"{table_bytes // 10**6:,} MB"

    def back_up(name: str) -> Figures:
        os.sync()
        if name in COMPRESSIONS:
            shutil.rmtree(tars, ignore_errors=True)
            seconds = timed(lambda: origin.postgres().run("pg_basebackup", "-D", tars, "-Ft", "--checkpoint=fast", f"--compress={name}"))
            return {(f"backup of {size}", SECONDS): seconds}
        return {(f"backup of {size}", SECONDS): timed(lambda: run(*command, "--timeout=1800")), ("backup: peak memory", "MiB"): peak_mebibytes(origin.pid())}

    def restore(name: str) -> Figures:
        os.sync()
        server: Postgres | OwnNode
        if name == "tar":
            server = plain = Postgres(space, trial.lab.port("single"))
            figures = {("restore", SECONDS): timed(lambda: _restore_tars(tars, plain))}
            endpoint = replace(origin_postgres, host=str(space.folder), port=plain.endpoint.port)
        else:
            server = node = OwnNode(space, checkout, 2)
            figures = {("restore", SECONDS): timed(lambda: node.start_alone(OMNISQL_RESTORE_LOCATION=str(archive)))}
            figures["restore: peak memory", "MiB"] = peak_mebibytes(node.pid())
            endpoint = node.endpoint
        check(int(endpoint.sql(TABLE_BYTES)) == table_bytes, f"{name} has restored another table")
        server.stop()
        shutil.rmtree(server.folder)
        return figures

    origin_postgres = origin.postgres()
    yield from trial.in_rounds(back_up)
    origin.stop()
    yield from replace(trial, pairs=[("node", "tar")]).in_rounds(restore)


def _has_backup(*command: Word) -> bool:
    try:
        return "lastBackupAt" in run(*command, "list", "--output=json")
    except Failure:  # The node refuses the call until it has read the archive.
        return False


def _restore_tars(tars: Path, server: Postgres) -> None:
    server.folder.mkdir(0o700)
    run("tar", "-x", "--zstd", "--no-same-owner", "-f", tars / "base.tar.zst", "-C", server.folder)
    run("tar", "-x", "--no-same-owner", "-f", tars / "pg_wal.tar", "-C", server.folder / "pg_wal")
    run("pg_verifybackup", "--no-parse-wal", "-m", tars / "backup_manifest", server.folder)
    (server.folder / "postgresql.conf").unlink()  # With the node's settings, commits would wait for the node.
    server.start()


SCENARIOS = {
    "snapshot": Scenario("snapshot", snapshot, systems=("node",), rivals=("pg_basebackup",), defaults={"rounds": 1, "megabytes": 10_000}, lab=None),
    "backup": Scenario(
        "backup and restore", backup, systems=("node",), rivals=COMPRESSIONS, defaults={"rounds": 3, "megabytes": 5000}, lab=None, programs=("zstd",)
    ),
}
