"""Observes the HTTP routes and the metrics of nodes and router. Nodes refuse unknown fields, so a request with all fields shows that each is known."""

import uuid
from collections.abc import Iterator

from .answer import Answer, Format
from .cluster import NODES, ROUTER, Cluster

ADMIN = "/admin/v1/"


def sql(cluster: Cluster) -> Iterator[Answer]:
    """SQL over HTTP, its description, and the console's page."""
    read = {"sql": "SELECT $1::int", "parameters": [1], "not_before": 0, "max_staleness": "5s", "timeout": "60s", "settings": {"timezone": "UTC"}}
    for level in ("linearizable", "leader", "local"):
        yield _answer(f"POST /v1/sql ({level} read)", cluster.request("http", "/v1/sql", read | {"read_level": level}))
    write = {"statements": [{"sql": "INSERT INTO kv_table VALUES ($1, 'b')", "parameters": ["a"]}], "database": "omnisql"}
    yield _answer("POST /v1/sql (write)", cluster.request("http", "/v1/sql", write | {"idempotency_key": "first"}))
    yield _answer("POST /v1/sql (duplicate key)", cluster.request("http", "/v1/sql", write))
    yield _answer("POST /v1/sql (no password)", cluster.request("http", "/v1/sql", read, anonymous=True))
    yield _answer("GET /q/openapi", cluster.request("http", "/q/openapi?format=json", anonymous=True), "openapi")
    for path in ("/", "/console/"):
        yield _answer(f"GET {path}", cluster.request("http", path, anonymous=True), "status")


def reports(cluster: Cluster) -> Iterator[Answer]:
    """The routes that change nothing. All nodes answer under one subject, so it does not matter which of them leads."""
    cluster.wait_for(ADMIN + "shards", lambda found: found["moves"] and all(each["bytes"] is not None for each in found["ranges"] + found["groups"]))
    cluster.wait_until_ready()
    for node in NODES:
        yield _answer("GET /v1/status", cluster.request("http", "/v1/status", node=node, anonymous=True))
        for path in ("/q/health", "/q/health/live", "/q/health/ready"):
            yield _answer(f"GET {path}", cluster.request("admin", path, node=node, anonymous=True))
        for call in ("membership", "shards", "backups", "backups/summary", "upgrade"):
            yield _answer(f"GET {ADMIN}{call}", cluster.request("admin", ADMIN + call, node=node))
        yield Answer("metrics", "node", "metrics", cluster.request("admin", "/q/metrics", node=node, anonymous=True)[1])
    yield _answer(f"GET {ADMIN}membership (no token)", cluster.request("admin", ADMIN + "membership", anonymous=True))
    for path in ("/q/health/live", "/q/health/ready", "/v1/groups"):
        yield _answer(f"router GET {path}", cluster.request("admin", path, node=ROUTER, anonymous=True))
    yield Answer("metrics", "router", "metrics", cluster.request("admin", "/q/metrics", node=ROUTER, anonymous=True)[1])


def reconfiguration(cluster: Cluster) -> Answer:
    """Asks for a change of a configuration that does not exist. The node waits 20 s for it, and changes nothing."""
    body = {"expectedConfigurationId": 99, "members": _members(cluster), "prepareQuorum": 2, "acceptQuorum": 2}
    return _answer(f"POST {ADMIN}reconfigure (other configuration)", cluster.request("admin", ADMIN + "reconfigure", body))


def administration(cluster: Cluster) -> Iterator[Answer]:
    """The other POST calls of the admin API. Those that would change the members repeat the present state, or get their documented refusal."""
    own = cluster.wait_for(ADMIN + "membership", lambda found: found["leader"] and found["clusterUid"] and found["address"])
    yield _answer(f"GET {ADMIN}verify", cluster.request("admin", ADMIN + "verify"))
    member = _members(cluster)[0]
    backup = cluster.wait_for(ADMIN + "backups", lambda found: [each["id"] for each in found["backups"]])["backups"][0]["id"]
    yield _answer(f"GET {ADMIN}backups/jobs/ID", cluster.request("admin", f"{ADMIN}backups/jobs/{backup}"))
    password = uuid.uuid4().hex
    privileges = {"login": True, "connectionLimit": 5, "createdb": False, "replication": False, "memberOf": []}
    extension = {"name": "pg_trgm", "present": True, "schema": "public", "version": "1.6"}
    bodies: dict[str, object] = {
        "backups": {"name": "named"},
        "backups/verify (unknown backup)": {"backupId": "20000101T000000Z"},
        "backups/restore-points": {"name": "second"},
        "roles": {"name": "reporter", "present": True, "password": password, **privileges},
        "roles (unknown field)": {"name": "reporter", "unknown": True},
        "databases": {"name": "reports", "present": True, "owner": "reporter", "extensions": [extension]},
        "schemas": {"name": "monthly", "present": True, "owner": "reporter", "database": "reports"},
        "superuser": {"enabled": True, "password": password},
        "join": {"clusterUid": own["clusterUid"], "memberId": 1, "members": [own["address"]]},
        "priorities": {"memberId": member["memberId"], "priority": member["priority"]},
        "leadership": {"memberId": own["leader"]},
        "drain": {"drain": False},
        "retire (member)": {},
        "recover-from-quorum-loss (other cluster)": {"clusterUid": str(uuid.uuid4())},
        "parameters/check": {"parameters": {"work_mem": "8MB"}},
        "promote (no standby)": {"force": False},
        "upgrade (same version)": {"version": 17, "programsFolder": "/new", "oldProgramsFolder": "/old", "checkOnly": True, "consumerTimeoutSeconds": 1},
        "upgrade/rollback (no upgrade)": {"force": False},
        "upgrade/finish (no upgrade)": {},
        "join-tokens (no authority)": {"validSeconds": 60},
        "member-ids (no authority)": {},
        "cancel-write": {"slot": 1, "anyway": False},
        "give-up": {"slot": 1, "anyway": False},
        "trim": {},
        "snapshot": {},
    }
    for case, body in bodies.items():
        yield _answer(f"POST {ADMIN}{case}", cluster.request("admin", ADMIN + case.split()[0], body))


def _members(cluster: Cluster) -> list[dict[str, object]]:
    own = cluster.wait_for(ADMIN + "membership", lambda found: found["configuration"]["members"])
    return [{name: member.get(name) for name in ("memberId", "incarnation", "address", "priority")} for member in own["configuration"]["members"]]


def _answer(subject: str, response: tuple[int, str], format: Format = "json") -> Answer:
    status, text = response
    return Answer("routes", subject, format, text, f"status {status}")
