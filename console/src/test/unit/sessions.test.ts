import assert from "node:assert/strict";
import { it } from "node:test";
import { sessionsOf } from "../../main/ts/activity/sessions.ts";
import type { Backend, Client, Server } from "../../main/ts/api/types.ts";

const backend = (pid: number, state: string, query = "") => ({ pid, role: "app", state, query, blockedBy: [] }) as unknown as Backend;
const standby = (...sessions: Backend[]) => ({ place: "standby", node: 2, sessions }) as unknown as Server;
const client = (node: string, state: string) => ({ node, role: "app", standbyPid: 7, state, statement: `at ${node}` }) as Client;

it("gives a standby's process only to a client of its own node", () => {
  const rows = sessionsOf({ time: 0, servers: [standby(backend(7, "active"))], clients: [client("3", "idle"), client("2", "active")] });
  assert.deepEqual(
    rows.map((row) => [row.statement, row.process?.backend.pid]),
    [
      ["at 2", 7],
      ["at 3", undefined],
    ],
  );
});

it("shows a working process whose client is not listed", () => {
  const rows = sessionsOf({ time: 0, servers: [standby(backend(8, "idle"), backend(9, "active", "TABLE t"))], clients: [] });
  assert.deepEqual(
    rows.map((row) => row.statement),
    ["TABLE t"],
  );
});
