"""Thousands of clients at one follower. ManyClients.java describes them."""

from collections.abc import Iterator
from pathlib import Path

from harness.endpoint import Dialogue
from harness.failure import check
from harness.figures import SECONDS, Row
from harness.node import ADMIN_PORT
from harness.processes import peak_mebibytes
from harness.programs import java, wait_until
from harness.scenario import Scenario, Trial
from harness.workspace import stop

ACTIVE = 64  # The clients that wait for an answer at once.
WRONG_CLIENTS = """SELECT count(*) FROM generate_series(0, {count} - 1) AS n
  LEFT JOIN (SELECT client, tenant, count(*) FROM visit GROUP BY 1, 2) AS stored ON client = n
  WHERE count IS DISTINCT FROM 3 OR tenant IS DISTINCT FROM CASE WHEN n % 3 > 0 THEN 'tenant ' || n END"""


def many_clients(trial: Trial) -> Iterator[Row]:
    """All read and write three times, and the leader is killed during the second. Any error or wrong answer is a failure."""
    count, cluster = trial.options.clients, trial.lab.cluster()
    node = cluster.followers()[0]
    trial.lab.build("client")
    node.endpoint.sql("CREATE TABLE visit (client int, tenant text)")
    options = "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx2g", "-cp", trial.lab.checkout().folder / "client/target/omnisql-client.jar"
    url = f"jdbc:postgresql://127.0.0.1:{node.endpoint.port}/omnisql?prepareThreshold=1&sslmode=disable"
    command = java(), *options, Path(__file__).with_name("ManyClients.java"), url, count, ACTIVE
    clients = Dialogue(trial.lab.space, "clients", *command, environment=node.endpoint.environment)

    yield trial.row(f"{count:,} log in", SECONDS, float(clients.hear()))
    clients.say("")
    yield trial.row("each reads and writes", SECONDS, float(clients.hear()))
    clients.say("")
    wait_until(lambda: int(node.endpoint.sql("SELECT count(*) FROM visit")) >= 1.1 * count, "the second round has not begun", seconds=600)
    cluster.kill(cluster.leader)
    yield trial.row("the same, and the leader is killed", SECONDS, float(clients.hear()))
    clients.say("")
    yield trial.row("the same again", SECONDS, float(clients.hear()))

    metrics = (node.get(ADMIN_PORT, "/q/metrics") or "").splitlines()
    yield from (trial.row("backends of their node", "backends", float(line.split()[1])) for line in metrics if line.startswith("omnisql_backends "))
    yield trial.row("peak memory of their node", "MiB", peak_mebibytes(node.pid()))
    stop(clients.process)
    wrong = node.endpoint.sql(WRONG_CLIENTS.format(count=count))
    check(wrong == "0", f"{wrong} clients have wrong rows")
    cluster.restart(cluster.leader)


SCENARIOS = {"clients": Scenario("many clients with prepared statements", many_clients, systems=("follower",), defaults={"clients": 10_000})}
