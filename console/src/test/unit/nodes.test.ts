import assert from "node:assert/strict";
import { it } from "node:test";
import type { Cluster } from "../../main/ts/api/types.ts";
import { healthOf, warningsOf } from "../../main/ts/cluster/nodes.ts";

const clusterWith = (more: object) =>
  ({
    leader: 1,
    nodes: [{ id: 1, member: true, reachable: true, report: { problem: null, postgres: "primary", caughtUp: true, links: [], ...more } }],
  }) as unknown as Cluster;

it("is healthy while no node has a warning", () => {
  assert.equal(healthOf(clusterWith({ warnings: [] })).text, "Healthy");
});

it("is not healthy while a node has a warning", () => {
  const cluster = clusterWith({ warnings: [{ kind: "restart_pending", message: "Restart it" }] });
  assert.equal(healthOf(cluster).text, "Degraded");
  assert.deepEqual(warningsOf(cluster), ["Node 1: Restart it"]);
});
