"""Five regions on one machine. Each has a node and a client in a network namespace, and wan.py delays the packets between them."""

import json
import os
import sys
import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from harness.endpoint import Dialogue, Endpoint
from harness.failure import check
from harness.figures import SECONDS, Row
from harness.load import Load, Script
from harness.node import HTTP_PORT, PEER_PORT, OwnNode
from harness.programs import ROOT, run, wait_until
from harness.scenario import Scenario, Trial
from harness.workspace import Workspace

from .rates import KEY, UPSERTS

REGIONS = ("us-west2", "us-south1", "us-east4", "europe-southwest1", "europe-west4")
LEADER = 5
READS = Script(KEY + "SELECT v FROM bench_table WHERE k = :k;")
WARM_UP_SECONDS_MAX = 30


def start_network(space: Workspace) -> list[tuple[str, ...]]:
    """Returns the prefix for the commands of each region. Region N has the address 10.98.0.N."""
    name = f"omnisql-bench-{os.getpid()}"
    namespaces = [f"{name}-{number}" for number in range(1, len(REGIONS) + 1)]
    for namespace in namespaces:
        run("ip", "netns", "add", namespace)
        space.clean_up.callback(run, "ip", "netns", "delete", namespace)
    # Packets that wait for a processor would increase the latency.
    command = "nice", "-n", -15, sys.executable, Path(__file__).with_name("wan.py"), ROOT / "benchmarks/regions.csv", name, *REGIONS
    Dialogue(space, "wan", *command, environment={}).hear()
    return [("ip", "netns", "exec", namespace) for namespace in namespaces]


def start_nodes(trial: Trial) -> dict[str, Endpoint]:
    """Returns how the client of each region reaches its node."""
    trial.lab.build("node")
    prefixes = start_network(trial.lab.space)
    nodes = {number: OwnNode(trial.lab.space, trial.lab.checkout(), 0) for number in range(1, len(REGIONS) + 1)}
    common = {
        "OMNISQL_CLUSTER_ID": "regions",
        "OMNISQL_CLUSTER_INITIAL_LEADER": str(LEADER),
        "OMNISQL_INSECURE": "true",
        **{f"OMNISQL_CLUSTER_MEMBERS_{number}": f"10.98.0.{number}:{PEER_PORT + node.offset}" for number, node in nodes.items()},
    }
    endpoints = {}
    for (number, node), region, prefix in zip(nodes.items(), REGIONS, prefixes, strict=True):
        node.launch(*prefix, **common, OMNISQL_NODE_ID=str(number), OMNISQL_NODE_LOCATION=region, OMNISQL_PEER_HOST=f"10.98.0.{number}")
        endpoints[region] = replace(node.endpoint, prefix=prefix)
    for node, (region, endpoint) in zip(nodes.values(), endpoints.items(), strict=True):
        wait_until(lambda: node.pid() and endpoint.try_sql("SELECT 1"), f"the node in {region} has not answered", pause=0.5)
    return endpoints


def regions(trial: Trial) -> Iterator[Row]:
    """All clients run at the same time, each 20 times a second."""
    endpoints = start_nodes(trial)
    at_leader = endpoints[REGIONS[LEADER - 1]]
    at_leader.sql(UPSERTS.setup, "INSERT INTO bench_table SELECT n, n FROM generate_series(1, 100000) n")

    def latencies(script: Script, level: str, seconds: float) -> dict[str, list[float]]:
        loads = {region: Load(trial.lab.space, each.at_level(level), script, 16, "--protocol=extended", "--rate=20") for region, each in endpoints.items()}
        time.sleep(seconds)
        for load in loads.values():
            load.end()
        return {region: [each.seconds for each in load.finish()] for region, load in loads.items()}

    latencies(UPSERTS, "leader", min(trial.options.warm_up, WARM_UP_SECONDS_MAX))
    cases = {"write": (UPSERTS, "leader")} | {f"read at level {level}": (READS, level) for level in ("local", "leader", "linearizable")}
    for case, (script, level) in cases.items():
        measured = latencies(script, level, trial.options.seconds)
        status = at_leader.run("curl", "-fsS", "--noproxy", "*", f"http://127.0.0.1:{HTTP_PORT + trial.lab.checkout().port_offset}/v1/status")
        check(json.loads(status)["role"] == "leader", "the leader has changed, so the figures do not count")
        for region, seconds in measured.items():
            check(seconds, f"no request in {region} has ended; raise --seconds")
            yield trial.row(f"{case} in {region}", SECONDS, *seconds)


SCENARIOS = {"regions": Scenario("latency in five regions", regions, defaults={"seconds": 40}, lab=None, programs=("ip", "curl"), needs_root=True)}
