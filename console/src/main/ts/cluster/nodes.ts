/** What the reports of the nodes mean to a user. */

import type { Cluster, ClusterNode, Report } from "../api/types.ts";
import { formatBytes } from "../format.ts";
import type { Tone } from "../ui/layout.tsx";

/** A short text and its colour. */
export interface Verdict {
  readonly text: string;
  readonly tone: Tone;
}

const FIRST_READER_ID = 2 ** 32;

/** Whether the id is that of a read replica. */
export function isReader(id: number): boolean {
  return id >= FIRST_READER_ID;
}

/** "Node 2", or "Replica 4711" with the last digits of the long id. */
export function nameOf(id: number): string {
  return isReader(id) ? `Replica ${String(id).slice(-4)}` : `Node ${id}`;
}

/** Whether a node waits to become a member. The id of a removed member is never used again. */
export function isJoining({ id, member }: ClusterNode, { configuration }: Cluster): boolean {
  return !member && !isReader(id) && id >= configuration.nextMemberId;
}

/** The role of a node. Only the node that the cluster names is the leader, whatever an older report says. */
export function roleOf(node: ClusterNode, cluster: Cluster): Verdict {
  if (!node.reachable) return { text: "Unreachable", tone: "bad" };
  if (node.id === cluster.leader) return { text: "Leader", tone: "accent" };
  if (isReader(node.id)) return { text: "Read replica", tone: "neutral" };
  if (node.member) return { text: "Follower", tone: "neutral" };
  return { text: isJoining(node, cluster) ? "Learner" : "Removed", tone: "neutral" };
}

/** Whether a node serves its clients, or why not. */
export function conditionOf({ member, reachable, report }: ClusterNode): Verdict {
  if (!reachable) return { text: "No answer", tone: "bad" };
  if (!report) return { text: "No report", tone: "neutral" };
  if (report.problem !== null) return { text: "Problem", tone: "bad" };
  if (member && report.leader === null) return { text: "No leader", tone: "bad" };
  if (report.draining) return { text: "Draining", tone: "warning" };
  const transitions = { starting: "Starting", promoting: "Promoting", rejoining: "Rejoining", primary: undefined, standby: undefined };
  const transition = transitions[report.postgres] ?? (report.caughtUp ? undefined : "Catching up");
  if (transition) return { text: transition, tone: "warning" };
  return report.warnings.length ? { text: "Warning", tone: "warning" } : { text: "Ready", tone: "good" };
}

/** The warnings of the nodes that answer, each with the name of its node. */
export function warningsOf({ nodes }: Cluster): string[] {
  return nodes.flatMap(({ id, reachable, report }) =>
    reachable ? (report?.warnings ?? []).map(({ message }) => `${nameOf(id)}: ${message}`) : [],
  );
}

/** The decided WAL that a node has not replayed. */
export function lagOf({ reachable, report }: ClusterNode): string {
  return reachable && report ? formatBytes(report.lagBytes) : "–";
}

/** Whether two nodes are connected, as far as those of them that answer say; undefined if neither does. */
export function isLinked(a: ClusterNode, b: ClusterNode): boolean | undefined {
  const says = (node: ClusterNode, peer: ClusterNode) => (node.reachable && node.report ? [node.report.links.includes(peer.id)] : []);
  const opinions = [...says(a, b), ...says(b, a)];
  return opinions.length === 0 ? undefined : opinions.every(Boolean);
}

/** Whether the cluster has a leader, all its members are ready and connected, and no node has a warning. */
export function healthOf(cluster: Cluster): Verdict {
  const { leader, nodes } = cluster;
  if (leader === null) return { text: "No leader", tone: "bad" };
  const members = nodes.filter((node) => node.member);
  const impaired = (a: ClusterNode) =>
    ["bad", "warning"].includes(conditionOf(a).tone) || members.some((b) => a !== b && isLinked(a, b) === false);
  const degraded = members.some(impaired) || warningsOf(cluster).length > 0;
  return degraded ? { text: "Degraded", tone: "warning" } : { text: "Healthy", tone: "good" };
}

/** The address of a page at another node: the host at which its peers reach it, and its HTTP port. */
export function consoleAddress({ address, httpPort }: Pick<Report, "address" | "httpPort">, page: string): string | undefined {
  const host = /^([\w.-]+|\[[\da-f:.]+\]):\d+$/i.exec(address)?.[1];
  if (host === undefined) return undefined;
  const url = new URL(page);
  url.hostname = host;
  url.port = String(httpPort);
  return url.href;
}
