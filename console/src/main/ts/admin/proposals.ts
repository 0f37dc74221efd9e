/** The changes that an administrator can make, with their consequences. */

import type { Cluster, ClusterNode, Member, Report } from "../api/types";
import { nameOf } from "../cluster/nodes";
import { countOf } from "../format";
import type { Proposal } from "../ui/Confirmation";

/** Sends a POST to a route of the admin API. */
export type Post = (route: string, body: object) => Promise<unknown>;

/** Hands the leadership to a member. */
export function handOver(post: Post, { id }: ClusterNode): Proposal {
  return {
    question: `Make ${nameOf(id)} the leader?`,
    consequence:
      "Open transactions get two seconds to end. The others fail, and their applications must repeat them. Writes wait for a moment.",
    verb: "Hand over",
    perform: () => post("leadership", { memberId: id }).then(() => `The leadership was handed to ${nameOf(id)}.`),
  };
}

/** Starts or ends the drain of the node that serves the page. */
export function setDrain(post: Post, { id }: ClusterNode, drain: boolean): Proposal {
  return {
    question: drain ? `Drain ${nameOf(id)}?` : `End the drain of ${nameOf(id)}?`,
    consequence: drain
      ? "The node becomes not ready, hands the leadership over, and ends its SQL sessions after their transactions. It stays in the cluster."
      : "The node becomes ready and takes clients again.",
    verb: drain ? "Drain" : "End the drain",
    dangerous: drain,
    perform: () => post("drain", { drain }).then(() => `${nameOf(id)} ${drain ? "is draining" : "takes clients again"}.`),
  };
}

function quorumAfter({ nodes }: Cluster, members: readonly Member[]): string {
  const majority = Math.floor(members.length / 2) + 1;
  const up = members.filter(({ memberId }) => nodes.some((node) => node.id === memberId && node.reachable)).length;
  const spare = up - majority;
  const risk =
    spare < 0
      ? "Too few of them are up, so writes would stop."
      : spare === 0
        ? "One more failure would stop all writes."
        : `It tolerates ${countOf(spare, "more failure")}.`;
  return `The cluster then has ${countOf(members.length, "member")}, and writes need ${majority}. ${risk}`;
}

/** Removes a member. The node refuses it if the members have changed since the question was asked. */
export function removeMember(post: Post, cluster: Cluster, { id }: ClusterNode): Proposal {
  const members = cluster.configuration.members.filter((member) => member.memberId !== id);
  return {
    question: `Remove ${nameOf(id)} from the cluster?`,
    consequence: `${quorumAfter(cluster, members)} The node can only come back as a new member, with a new copy of the data.`,
    verb: "Remove",
    dangerous: true,
    perform: () =>
      post("reconfigure", { expectedConfigurationId: cluster.configuration.id, members }).then(() => `${nameOf(id)} was removed.`),
  };
}

/** Makes a learner a member. */
export function addMember(post: Post, cluster: Cluster, id: number, { incarnation, address }: Report): Proposal {
  const members = [...cluster.configuration.members, { memberId: id, incarnation, address, priority: 0 }];
  return {
    question: `Make ${nameOf(id)} a member?`,
    consequence: quorumAfter(cluster, members),
    verb: "Add",
    perform: () =>
      post("reconfigure", { expectedConfigurationId: cluster.configuration.id, members }).then(() => `${nameOf(id)} is a member.`),
  };
}
