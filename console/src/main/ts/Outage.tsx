import type { ApiError } from "./api/client";
import type { Cluster } from "./api/types";
import { ConsoleLink } from "./cluster/ConsoleLink";
import { nameOf } from "./cluster/nodes";
import { formatClock } from "./format";
import { Notice } from "./ui/layout";

/** Says that the page's node does not answer, and names the consoles of the nodes that it last reached. */
export function Outage({ node, failure, cluster }: { node: number; failure: ApiError; cluster: Cluster | undefined }) {
  const others = cluster?.nodes.filter((other) => other.id !== node && other.reachable && other.report) ?? [];
  return (
    <Notice tone="bad">
      <strong>{failure.code === "unreachable" ? `${nameOf(node)} does not answer.` : failure.message}</strong> This page keeps trying.
      {cluster && ` It shows the state of ${formatClock(new Date(cluster.time))}.`}
      {others.length > 0 && (
        <span class="other-consoles">
          Other consoles:
          {others.map((other) => (
            <ConsoleLink key={other.id} node={other}>
              {nameOf(other.id)}
            </ConsoleLink>
          ))}
        </span>
      )}
    </Notice>
  );
}
