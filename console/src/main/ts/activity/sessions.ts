/** Joins the clients, which their nodes know, with the backends that the primary and this node's standby list. */

import type { Activity, Backend, Client, Server } from "../api/types.ts";

/** A process of PostgreSQL, and its server. */
export interface Process {
  readonly server: Server;
  readonly backend: Backend;
}

/** A session. It has no client if its node has not listed it, and no process if only another node can see that. */
export interface SessionRow {
  readonly client: Client | undefined;
  readonly process: Process | undefined;
  /** Null if the viewer may not see it. */
  readonly state: string | null;
  readonly statement: string;
  /** For how long the statement has been running; null if it is over. */
  readonly runningSeconds: number | null;
}

export const SLOW_SECONDS = 1;

export const isRunning = ({ state }: SessionRow) => state === "active";
export const isSlow = ({ runningSeconds }: SessionRow) => (runningSeconds ?? 0) >= SLOW_SECONDS;
export const isBlocked = ({ process }: SessionRow) => (process?.backend.blockedBy.length ?? 0) > 0;
export const isPinned = ({ client }: SessionRow) => Boolean(client?.pinReason);
export const isOpen = ({ state }: SessionRow) => state !== null && state !== "idle";

const works = ({ backend }: Process) => backend.state !== "idle";

function belongs({ server, backend }: Process, client: Client): boolean {
  if (backend.role !== client.role) return false;
  if (server.place === "primary") return backend.pid === client.primaryPid;
  return backend.pid === client.standbyPid && String(server.node) === client.node;
}

function rowOf(client: Client | undefined, process: Process | undefined, now: number): SessionRow {
  const working = process && works(process) ? process.backend : undefined;
  const state = working?.state ?? client?.state ?? null;
  const sinceStart = client?.statementMillis ? Math.max(0, now - client.statementMillis) / 1000 : null;
  // The backends are listed a moment after the clients, so a statement may have begun in between.
  const isNewer = working?.state === "active" && client?.state !== "active";
  return {
    client,
    process,
    state,
    statement: (isNewer ? working.query : null) ?? client?.statement ?? working?.query ?? "",
    runningSeconds: state !== "active" ? null : working?.state === "active" ? working.statementSeconds : sinceStart,
  };
}

/** All sessions: first the blocked, the running, the open and the pinned ones. A backend without a client is left out while it is idle. */
export function sessionsOf({ time, servers, clients }: Pick<Activity, "time" | "servers" | "clients">): SessionRow[] {
  const processes = servers.flatMap((server) => server.sessions.map((backend) => ({ server, backend })));
  const unclaimed = new Set(processes);
  const rows = clients.map((client) => {
    const own = processes.filter((process) => belongs(process, client));
    own.forEach((process) => unclaimed.delete(process));
    return rowOf(client, own.find(works) ?? own[0], time);
  });
  rows.push(...[...unclaimed].filter(works).map((process) => rowOf(undefined, process, time)));
  const rank = (row: SessionRow) => [isBlocked, isRunning, isOpen, isPinned, () => true].findIndex((test) => test(row));
  return rows.sort((a, b) => rank(a) - rank(b) || (b.runningSeconds ?? 0) - (a.runningSeconds ?? 0));
}
