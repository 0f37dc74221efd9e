"""Observes which settings node and router know. Neither lists those without a default, so the files in inputs set each of them."""

import re
import shutil
import subprocess
from collections.abc import Iterator

from .answer import Answer, CheckError
from .checkout import COMMAND_SECONDS_MAX, INPUTS, Checkout
from .cluster import Cluster

UNKNOWN_ROUTER_SETTING = "omnisql.router.zzz"


def of_node(checkout: Checkout) -> Iterator[Answer]:
    """The output of print-config, which has only known settings: their defaults, and their values from a file and from the environment."""
    shutil.copy(INPUTS / "node.properties", checkout.work)
    variables = {"OMNISQL_NODE_DATA_FOLDER": "node", "OMNISQL_SQL_PORT": "1", "OMNISQL_HTTP_PORT": "2", "OMNISQL_PEER_PORT": "3"}
    former_names = {"OMNISQL_FOUNDING_MEMBERS": "127.0.0.1:3", "OMNISQL_FOUNDING_NONCE": "former-name"}
    for subject, result in (
        ("node (defaults and environment)", checkout.run("bin/omnisql start print-config", variables | former_names)),
        ("node (file)", checkout.run("bin/omnisql start --config node.properties print-config")),
    ):
        own = "\n".join(line for line in result.stdout.splitlines() if line.startswith("omnisql."))
        yield Answer("settings", subject, "lines", own, f"exit code {result.returncode}", result.stderr)


def of_router(cluster: Cluster) -> Iterator[Answer]:
    """Stops the router, and starts it with all settings and an unknown one. Its refusal must name that one and no other.

    A router cannot run with all settings at once, and names only the first wrong one. So the unknown one is last, in the file and in the alphabet.
    """
    data = cluster.checkout.work / "data"
    cluster.require("run-local-cluster.sh stop router")
    openssl = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout key.pem -out certificate.pem"
    created = subprocess.run(openssl.split(), cwd=data, capture_output=True, text=True, timeout=COMMAND_SECONDS_MAX)
    if created.returncode != 0:
        raise CheckError(f"openssl cannot create a certificate: {created.stderr}")
    (data / "hba").write_text("host all all all scram-sha-256\n")
    file = data / "router.properties"
    original = file.read_text()
    settings = (INPUTS / "router.properties").read_text().format(data=data, sql=cluster.port("sql"), admin=cluster.port("admin"), node=cluster.port("sql", 1))
    file.write_text(f"{settings}{UNKNOWN_ROUTER_SETTING}=1\n")
    (data / "router.log").write_text("")
    result = cluster.run("run-local-cluster.sh start router")
    file.write_text(original)
    refused = _router_keys(result.stderr)
    if UNKNOWN_ROUTER_SETTING not in refused:
        raise CheckError(f"the router must refuse only the setting {UNKNOWN_ROUTER_SETTING}, but its start printed:\n{result.stdout}{result.stderr}")
    yield Answer("settings", "router", "lines", "\n".join(_router_keys(settings) - refused), diagnostics=result.stderr)


def _router_keys(text: str) -> set[str]:
    return set(re.findall(r"omnisql\.router(?:\.[\w-]+)+", text))
