import { useState } from "preact/hooks";
import { administer } from "../api/client";
import type { Cluster, ClusterNode } from "../api/types";
import { ConsoleLink } from "../cluster/ConsoleLink";
import { conditionOf, isJoining, isReader, lagOf, nameOf, roleOf } from "../cluster/nodes";
import { Confirmation, type Proposal } from "../ui/Confirmation";
import { Badge, Card, DataTable, Notice } from "../ui/layout";
import { addMember, handOver, removeMember, setDrain, type Post } from "./proposals";

function NodeRow({
  node,
  cluster,
  post,
  propose,
}: {
  node: ClusterNode;
  cluster: Cluster;
  post: Post;
  propose: (proposal: Proposal) => void;
}) {
  const { id, member, reachable, report } = node;
  const role = roleOf(node, cluster);
  const condition = conditionOf(node);
  const changesMembers = !isReader(cluster.self);
  return (
    <tr>
      <th scope="row">{nameOf(id)}</th>
      <td>
        <Badge tone={role.tone}>{role.text}</Badge>
      </td>
      <td>
        <span class={`dot ${condition.tone}`} /> {condition.text}
      </td>
      <td>{lagOf(node)}</td>
      <td class="actions">
        {changesMembers && member && (
          <button disabled={!reachable || id === cluster.leader} onClick={() => propose(handOver(post, node))}>
            Make leader
          </button>
        )}
        {changesMembers && member && (
          <button disabled={cluster.configuration.members.length < 2} onClick={() => propose(removeMember(post, cluster, node))}>
            Remove
          </button>
        )}
        {changesMembers && isJoining(node, cluster) && report && (
          <button disabled={!reachable || !report.caughtUp} onClick={() => propose(addMember(post, cluster, id, report))}>
            Add as member
          </button>
        )}
        {id === cluster.self ? (
          <button onClick={() => propose(setDrain(post, node, !report?.draining))}>{report?.draining ? "End the drain" : "Drain"}</button>
        ) : (
          reachable && <ConsoleLink node={node}>Drain in its console</ConsoleLink>
        )}
      </td>
    </tr>
  );
}

function JoinSteps({ cluster }: { cluster: Cluster }) {
  const { clusterUid, configuration } = cluster;
  const join = { clusterUid, memberId: configuration.nextMemberId, members: configuration.members.map((member) => member.address) };
  return (
    <ol class="steps">
      <li>Start the new node with an empty data folder and without a list of initial members.</li>
      <li>
        Send this to <code>/admin/v1/join</code> at its management port, with its own admin token:
        <pre>{JSON.stringify(join)}</pre>
      </li>
      <li>
        It appears above as a learner and copies the database. When it has caught up, choose <strong>Add as member</strong>.
      </li>
    </ol>
  );
}

/** Changes the leader and the members, each after a confirmation. */
export function AdminPage({ cluster, token, onForget }: { cluster: Cluster; token: string; onForget: () => void }) {
  const [proposal, setProposal] = useState<Proposal>();
  const [outcome, setOutcome] = useState<string>();
  const post: Post = (route, body) => administer(token, route, body);
  return (
    <>
      {outcome && <Notice tone="good">{outcome}</Notice>}
      {isReader(cluster.self) && (
        <Notice tone="neutral">A read replica cannot change the leader or the members. Use the console of a member.</Notice>
      )}
      <Card title="Nodes" aside={<button onClick={onForget}>Forget the token</button>}>
        <div class="administration">
          <DataTable label="Nodes" headings={["Node", "Role", "State", "Lag", "Actions"]}>
            {cluster.nodes.map((node) => (
              <NodeRow key={node.id} node={node} cluster={cluster} post={post} propose={setProposal} />
            ))}
          </DataTable>
        </div>
      </Card>
      <Card title="Add a member">
        <p class="muted">
          On Kubernetes the operator adds and removes members: change <code>spec.replicas</code>. On your own machines:
        </p>
        <JoinSteps cluster={cluster} />
      </Card>
      {proposal && <Confirmation proposal={proposal} onDone={setOutcome} onClose={() => setProposal(undefined)} />}
    </>
  );
}
