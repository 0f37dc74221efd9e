"""Observes the options and the output of scripts and commands."""

import re
import shutil
from collections.abc import Iterator
from dataclasses import replace

from .answer import Answer
from .checkout import INPUTS, Checkout, answer_of
from .cluster import Cluster

SCRIPTS = ("run-local-cluster.sh", "run-local-client.sh", "images/build.sh", "gcp/deploy.sh", "gcp/push-images.sh", "gcp/up.py", "gcp/down.py")

# The split gives the lists of ranges and moves an entry with both bounds.
TABLES = """
CREATE TABLE kv_table (key text PRIMARY KEY, value text);
CREATE TABLE account (id int PRIMARY KEY);
CALL omnisql.shard_table('account', 'id', '{100,200}');
CALL omnisql.split_range('account', 150);
"""


def options(checkout: Checkout) -> Iterator[Answer]:
    """Commands and options. The completion script has those of all subcommands, for one start of Java."""
    for script in SCRIPTS:
        yield answer_of(checkout.run(f"{script} --help"), "usage", "options")
    yield replace(answer_of(checkout.run("bin/omnisql completion"), "completion", "options"), subject="bin/omnisql")
    yield answer_of(checkout.run("bin/kubectl-omnisql --help"), "usage", "options")
    for command in ("run-local-cluster.sh --unknown", "run-local-cluster.sh url 1", "run-local-client.sh --unknown", "bin/omnisql --unknown"):
        yield replace(answer_of(checkout.run(command), "status"), subject=f"{command} (no cluster)")
    refused = checkout.run("bin/omnisql status --output json")
    error = refused.stderr[refused.stderr.find("{") :]  # Java may print notes first.
    yield replace(answer_of(refused, "json"), subject=f"{refused.args} (no cluster)", text=error)


def local_cluster(cluster: Cluster) -> Iterator[Answer]:
    """Creates the tables. The folder of a group is an ordinary local cluster, so it shows the output without a router."""
    yield answer_of(cluster.require("run-local-cluster.sh psql router", TABLES), "text")
    yield answer_of(cluster.run("run-local-cluster.sh psql 1", "SELECT 1 / 0;"), "status")
    for arguments in ("status", "url 1", "--group 1 http 2", "admin 3", "url router", "admin router", "--data data/group-1 --backup backups start"):
        yield answer_of(cluster.run(f"run-local-cluster.sh {arguments}"), "text")
    yield answer_of(cluster.run("bin/omnisql demo --data data/group-1 status"), "text")


def load_client(cluster: Cluster) -> Iterator[Answer]:
    """Options, settings and result files of the load client. Its plots depend on the fonts of the machine, and are left out."""
    work = cluster.checkout.work
    yield answer_of(cluster.run("run-local-client.sh check bank --help"), "usage", "options")
    shutil.copy(INPUTS / "client.properties", work)
    result = cluster.run("run-local-client.sh --output results client.properties")
    yield answer_of(result, "status")
    yield Answer("settings", "load client", "lines", "\n".join(re.findall(r"^  (\S+) = ", result.stdout, re.MULTILINE)))
    for file in work.glob("results/**/summary.json"):
        yield Answer("output", str(file.relative_to(work)), "json", file.read_text())
    for file in work.glob("results/**/requests.csv"):
        columns = file.read_text().partition("\n")[0].split(",")
        yield Answer("output", str(file.relative_to(work)), "lines", "\n".join(f"column {n:02} {name}" for n, name in enumerate(columns, 1)))


def backups(cluster: Cluster) -> Iterator[Answer]:
    """Takes and verifies a backup and creates a restore point, so that the later reports have all their fields."""
    for arguments in ("backup --name named", "backup verify", "backup point first"):
        yield answer_of(cluster.require(f"bin/omnisql {arguments} --output json"), "json")
    cluster.wait_for("/admin/v1/backups", lambda found: found.get("lastVerifiedAt") and found["restorePoints"] and found["periods"])


def command_line(cluster: Cluster) -> Iterator[Answer]:
    """The commands that change nothing."""
    for arguments in ("status --wait", "members", "leader", "shards", "backup list", "upgrade status"):
        yield answer_of(cluster.run(f"bin/omnisql {arguments}"), "text")
        yield answer_of(cluster.run(f"bin/omnisql {arguments} --output json"), "json")
    yield answer_of(cluster.run("bin/omnisql verify 1 --output json"), "json")
    yield answer_of(cluster.run("bin/omnisql api membership"), "json")
    yield answer_of(cluster.run("bin/omnisql psql -Atc 'SELECT current_user'"), "text")
    yield answer_of(cluster.run("bin/omnisql support-bundle bundle.zip --output json"), "json")
    for arguments in ("logs 1", "metrics 1"):
        yield answer_of(cluster.run(f"bin/omnisql {arguments}"), "status")


def member_changes(cluster: Cluster) -> Iterator[Answer]:
    """Drains, kills and replaces a follower."""
    for arguments in ("leader transfer 1", "drain 3"):
        yield answer_of(cluster.run(f"bin/omnisql {arguments} --output json"), "json")
    yield answer_of(cluster.run("run-local-cluster.sh kill 3"), "text")
    yield replace(answer_of(cluster.run("run-local-cluster.sh status"), "text"), subject="run-local-cluster.sh status (node 3 and router stopped)")
    yield replace(answer_of(cluster.run("bin/omnisql status"), "status"), subject="bin/omnisql status (node 3 stopped)")
    yield answer_of(cluster.run("run-local-cluster.sh replace-node 3"), "text")
