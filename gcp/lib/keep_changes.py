"""Keeps what users have changed in a database. A filter of gcp/deploy.sh: it reads objects in JSON, and prints them as one list.

Kubernetes refuses to apply another value to a field that `kubectl scale`, `patch` or `edit` has set. To force it would undo the change.
"""

import json
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

Object = dict[str, Any]

# The options of deploy.sh set these. A conflict there must fail, or the script would report an upgrade that it has not made.
# The image of PostgreSQL is not among them, because another one has the user's extensions or major version.
FROM_OPTIONS = ("spec.images.node", "spec.backup.store", "spec.serviceAccount")
OUR_MANAGER = ("kubectl", "Apply")
TIMEOUT_SECONDS = 120


def _parse(text: str) -> Iterator[Object]:
    """kubectl prints one JSON object after the other."""
    while text := text.lstrip():
        item, end = json.JSONDecoder().raw_decode(text)
        yield item
        text = text[end:]


def _read_live(database: Object) -> Iterator[Object]:
    metadata = database["metadata"]
    command = ["kubectl", "get", f"omnisqlclusters.omnisql.io/{metadata['name']}", f"--namespace={metadata['namespace']}"]
    command += ["--ignore-not-found", "--show-managed-fields", "--output=json"]
    return _parse(subprocess.check_output(command, text=True, timeout=TIMEOUT_SECONDS))


def _keep(path: str, wanted: Object, live: Object, foreign: list[Object]) -> None:
    """Copies live values into `wanted`. `foreign` has the fields at this path of each other manager."""
    for name in sorted(wanted.keys() & live.keys()):
        field = f"{path}.{name}"
        if field in FROM_OPTIONS or wanted[name] == live[name]:
            continue
        managed = [fields[f"f:{name}"] for fields in foreign if f"f:{name}" in fields]
        if isinstance(wanted[name], dict):
            _keep(field, wanted[name], live[name], managed)
        # A user's `kubectl apply` has our manager's name, and fewer members would delete volumes.
        elif managed or (field == "spec.replicas" and live[name] > wanted[name]):
            print(f"{field} stays {json.dumps(live[name])}, although gcp/kubernetes has {json.dumps(wanted[name])}.", file=sys.stderr)
            wanted[name] = live[name]


def main() -> None:
    """Filters standard input."""
    items = list(_parse(sys.stdin.read()))
    for database in (item for item in items if item["kind"] == "OmniSqlCluster"):
        for live in _read_live(database):
            others = [entry for entry in live["metadata"].get("managedFields", []) if (entry["manager"], entry["operation"]) != OUR_MANAGER]
            _keep("spec", database["spec"], live["spec"], [entry["fieldsV1"].get("f:spec", {}) for entry in others])
    json.dump({"apiVersion": "v1", "kind": "List", "items": items}, sys.stdout)


if __name__ == "__main__":
    try:
        main()
    except subprocess.SubprocessError as failure:
        sys.exit(f"gcp/deploy.sh: the database cannot be read: {failure}")
