"""Runs transactions with real drivers at the gateway of a local cluster, ends its leaders, and compares the drivers' reports with the table.

Usage: judge.py CHECKOUT DATA_FOLDER KILLS. scripts/check-drivers.sh installs the clients and starts the cluster.

A client is a process with one connection, which libpq's variables describe. It runs one transaction for each line of its input:

    ATTEMPT same|new id|attempt commit|rollback

With "new" it reconnects first. It inserts the parts "first", "undone" and "last" of this attempt, and rolls the second back to a savepoint. Each
INSERT returns the named column: after a generated id the transaction cannot continue at a new leader. The client then works for 0.1 s, ends the
transaction, and prints one line:

    committed VALUE            the value is what the last INSERT has returned
    rolled-back
    failed [SQLSTATE]          before the commit
    commit-failed [SQLSTATE]
"""

import itertools
import os
import random
import re
import subprocess
import sys
import threading
import time
from collections import Counter, defaultdict
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urlsplit

DRIVERS = {
    "PDO": ["php", "pdo/main.php"],
    "tokio-postgres": ["tokio-postgres/target/debug/check"],
    "node-postgres": ["node", "node-postgres/main.js"],
    "pgjdbc": ["java", "-Xmx32m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", "pgjdbc:pgjdbc/*", "Main"],
    "pgx": ["pgx/check"],
    "psycopg": ["psycopg/python/bin/python", "psycopg/main.py"],
}
# omnisql.timeout of each driver's clients. The short ones end while a request waits for a leader or a backend.
TIMEOUTS = ("30s", "1s", "200ms")
WAIT_SECONDS_MAX = 180

# The errors that a client may get. 25P02 follows an error that its driver has discarded.
NOT_COMMITTED = {"40001", "53300", "53400", "57P03", "25P02"}
MAY_BE_COMMITTED = {"40003", "57P01", "08001", "08003", "08006", ""}


@dataclass(frozen=True)
class Report:
    """What a client has printed for an attempt."""

    attempt: int
    column: str
    outcome: str
    detail: str

    def __str__(self) -> str:
        return self.outcome if self.outcome == "committed" else f"{self.outcome} {self.detail}".strip()

    def violation(self, rows: list[tuple[str, int]]) -> str | None:
        """Compares the report with the parts and ids of the attempt's rows."""
        parts = [part for part, _ in rows]
        if parts not in ([], ["first", "last"]):
            return f"the table has the parts {parts}"
        if self.outcome == "committed":
            if not rows:
                return "the table lacks it"
            stored = rows[-1][1] if self.column == "id" else self.attempt
            return None if self.detail == str(stored) else "the table has another value than the INSERT has returned"
        if self.detail not in NOT_COMMITTED | MAY_BE_COMMITTED:
            return "no failover or wait explains this error"
        is_unknown = self.outcome == "commit-failed" and self.detail in MAY_BE_COMMITTED
        return "the table has it" if rows and not is_unknown else None


class Client:
    """A process of a driver, and the thread that gives it work."""

    attempts = itertools.count(1)

    def __init__(self, driver: str, timeout: str, logs: Path) -> None:
        self.driver = driver
        self.name = f"{driver}-{timeout}"
        self.reports: list[Report] = []
        self.stopping = False
        variables = os.environ | {"PGOPTIONS": f"-c omnisql.timeout={timeout}"}
        with (logs / f"{self.name}.log").open("w") as log:
            self.process = subprocess.Popen(DRIVERS[driver], env=variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True)
        self.thread = threading.Thread(target=self.work, daemon=True)
        self.thread.start()

    def work(self) -> None:
        assert self.process.stdin and self.process.stdout
        while not self.stopping:
            attempt = next(self.attempts)
            connection = "new" if random.random() < 0.02 else "same"
            column = random.choice(["id", "id", "attempt"])
            ending = "rollback" if random.random() < 0.2 else "commit"
            print(attempt, connection, column, ending, file=self.process.stdin, flush=True)
            outcome, _, detail = self.process.stdout.readline().strip().partition(" ")
            if not outcome:
                return
            self.reports.append(Report(attempt, column, outcome, detail))
            if outcome.endswith("failed"):
                time.sleep(0.05)  # A refused client would otherwise keep a core busy.
        self.process.stdin.close()


class Cluster:
    """The local cluster of a checkout."""

    def __init__(self, checkout: str, data: str) -> None:
        self.program = f"{checkout}/bin/omnisql"
        self.data = data

    def demo(self, *arguments: str) -> str:
        return run(self.program, "demo", "--data", self.data, *arguments)

    def leader(self) -> str:
        leaders: list[str] = wait_for("a leader", lambda: re.findall(r"node (\d)  leader ", self.demo("status")))
        return leaders[0]

    def hand_over(self) -> None:
        # A member that has just started may not be ready to lead.
        command = [self.program, "leader", "transfer", "--data", self.data]
        wait_for("a handover", lambda: subprocess.run(command, stdout=subprocess.DEVNULL, timeout=WAIT_SECONDS_MAX).returncode == 0)


def run(*command: str) -> str:
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True, timeout=WAIT_SECONDS_MAX).stdout


def sql(statement: str) -> str:
    return run("psql", "-XqAt", "-F", " ", "-c", statement)


def wait_for[T](what: str, condition: Callable[[], T]) -> T:
    deadline = time.monotonic() + WAIT_SECONDS_MAX
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {WAIT_SECONDS_MAX} s for {what}")
        time.sleep(0.2)
    return result


def wait_for_commits(clients: list[Client]) -> None:
    """Returns when each driver has committed again."""
    seen = {client: len(client.reports) for client in clients}

    def has_committed(driver: str) -> bool:
        for client in clients:
            if not client.thread.is_alive():
                raise RuntimeError(f"{client.name} has ended")
        return any(report.outcome == "committed" for client in clients if client.driver == driver for report in client.reports[seen[client] :])

    for driver in DRIVERS:
        wait_for(f"a commit of {driver}", lambda: has_committed(driver))


def lose_leaders(cluster: Cluster, clients: list[Client], kills: int) -> None:
    for number in range(1, kills + 1):
        wait_for_commits(clients)
        leader = cluster.leader()
        print(f"Kill {number} of {kills}: node {leader}", flush=True)
        cluster.demo("kill", leader)
        wait_for_commits(clients)
        cluster.demo("start", leader)
        if number % 3 == 1:
            print("Handover", flush=True)
            cluster.hand_over()
    wait_for_commits(clients)


def stop(clients: list[Client]) -> None:
    for client in clients:
        client.stopping = True
    for client in clients:
        if client.process.wait(WAIT_SECONDS_MAX) != 0:
            raise RuntimeError(f"{client.name} has failed")
        client.thread.join()


def find_violations(clients: list[Client]) -> dict[str, list[int]]:
    """Returns the attempts for each kind of violation."""
    rows: defaultdict[int, list[tuple[str, int]]] = defaultdict(list)
    for line in sql("SELECT attempt, part, id FROM entry ORDER BY part").splitlines():
        attempt, part, row_id = line.split()
        rows[int(attempt)].append((part, int(row_id)))
    violations = defaultdict(list)
    for client in clients:
        for report in client.reports:
            if violation := report.violation(rows.pop(report.attempt, [])):
                violations[f"{client.name} reports '{report}', but {violation}"].append(report.attempt)
    if rows:
        violations["the table has rows that no client has reported"] = list(rows)
    return violations


def print_outcomes(clients: list[Client]) -> None:
    for driver in DRIVERS:
        counts = Counter(str(report) for client in clients if client.driver == driver for report in client.reports)
        print(f"{driver}:", ", ".join(f"{count} {outcome}" for outcome, count in counts.most_common()))


def main(checkout: str, data: str, kills: str) -> int:
    cluster = Cluster(checkout, data)
    url = urlsplit(cluster.demo("url", "gateway").strip())
    address = {"PGHOST": url.hostname, "PGPORT": url.port, "PGUSER": url.username, "PGPASSWORD": url.password, "PGDATABASE": url.path[1:]}
    os.environ.update({name: str(value) for name, value in address.items()})
    sql("CREATE TABLE entry (id bigserial, attempt bigint, part text)")  # Without a key, so that a second run would show.
    clients = [Client(driver, timeout, Path(data)) for driver in DRIVERS for timeout in TIMEOUTS]
    try:
        lose_leaders(cluster, clients, int(kills))
        stop(clients)
    finally:
        for client in clients:
            client.process.kill()
        print_outcomes(clients)
    violations = find_violations(clients)
    for kind, attempts in violations.items():
        print(f"VIOLATION ({len(attempts)} times): {kind}. First attempts: {attempts[:5]}")
    print(f"{sum(map(len, violations.values()))} violations in {sum(len(client.reports) for client in clients)} transactions")
    return 1 if violations else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
