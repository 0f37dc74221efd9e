"""Programs between the clients and a server. Each function returns when its program answers."""

from dataclasses import replace
from pathlib import Path

from .endpoint import Endpoint
from .failure import check
from .node import Node
from .programs import AS_POSTGRES, Word, java, wait_until
from .workspace import Workspace, tail

POOLED = "pooled"


def start_pgbouncer(space: Workspace, port: int, server: Endpoint, secret: str) -> Endpoint:
    """In session mode, and for the database POOLED in transaction mode with 20 backends. Like a node, it logs no logins.

    For a measurement of logins the secret must be the server's verifier; from a password PgBouncer would derive one each time.
    """
    users = space.write("pgbouncer.users", f'"{server.user}" "{secret}"\n')
    settings = f"""[databases]
* = host={server.host} port={server.port} pool_size=100
{POOLED} = host={server.host} port={server.port} dbname={server.database} pool_size=20 pool_mode=transaction
[pgbouncer]
max_client_conn = 2100
listen_addr = 127.0.0.1
listen_port = {port}
unix_socket_dir =
auth_type = scram-sha-256
auth_file = {users}
log_connections = 0
log_disconnections = 0
"""
    return _start(space, "pgbouncer", replace(server, host="127.0.0.1", port=port), *AS_POSTGRES, "pgbouncer", space.write("pgbouncer.ini", settings))


def start_haproxy(space: Workspace, port: int, server: Endpoint) -> Endpoint:
    """In TCP mode, as Patroni's users run it."""
    settings = f"""global
  maxconn 200
listen primary
  mode tcp
  timeout connect 5s
  timeout client 30m
  timeout server 30m
  bind 127.0.0.1:{port}
  server primary 127.0.0.1:{server.port}
"""
    return _start(space, "haproxy", replace(server, port=port), "haproxy", "-db", "-f", space.write("haproxy.cfg", settings))


def start_relay(space: Workspace, port: int, node: Node, checkout: Path) -> Endpoint:
    """Copies bytes to the node's PostgreSQL, with the libraries and the Java options of a node."""
    postgres = node.postgres()
    password = node.endpoint.environment["PGPASSWORD"]
    endpoint = replace(node.endpoint, port=port).with_environment(PGAPPNAME=password, PGSSLMODE="disable", PGGSSENCMODE="disable")
    options = f"@{checkout}/config/jvm.options", "-Xms64m", "-Xmx256m", "-cp", f"{checkout}/node/target/quarkus-app/quarkus-run.jar"
    source = Path(__file__).with_name("CopyingRelay.java")
    return _start(space, "relay", endpoint, java(), *options, source, port, f"{postgres.host}/.s.PGSQL.{postgres.port}")


def _start(space: Workspace, name: str, endpoint: Endpoint, *command: Word) -> Endpoint:
    log = space.new_path(name).with_suffix(".log")
    process = space.spawn(log, *command, environment=endpoint.environment)
    wait_until(lambda: process.poll() is not None or endpoint.try_sql("SELECT 1"), f"{name} has not answered", pause=0.3)
    check(process.poll() is None, f"{name} has ended: {tail(log)}")
    return endpoint
