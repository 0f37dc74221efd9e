import type { Cluster, ClusterNode } from "../api/types";
import { conditionOf, isLinked, isReader, lagOf, nameOf, roleOf } from "./nodes";

const WIDTH = 440;
const BOX = { width: 128, height: 70 };
const ROW_HEIGHT = 92;

interface Placed {
  readonly node: ClusterNode;
  readonly x: number;
  readonly y: number;
}

/** Members stand on an ellipse in the order of their ids, so that an election moves nothing. The other nodes stand in rows below. */
function place(nodes: readonly ClusterNode[]): Placed[] {
  const members = nodes.filter((node) => node.member);
  const others = nodes.filter((node) => !node.member);
  const top = BOX.height / 2 + 6;
  const radiusY = members.length < 2 ? 0 : Math.max(members.length === 3 ? 150 : 110, members.length * 30);
  const angles = members.map((_node, i) => (2 * Math.PI * i) / members.length);
  const widest = Math.max(0.5, ...angles.map(Math.sin));
  const ring = members.map((node, i) => ({
    node,
    x: WIDTH / 2 + (Math.sin(angles[i] ?? 0) / widest) * ((WIDTH - BOX.width) / 2 - 6),
    y: top + radiusY * (1 - Math.cos(angles[i] ?? 0)),
  }));
  const below = Math.max(top - ROW_HEIGHT, ...ring.map(({ y }) => y)) + ROW_HEIGHT + 10;
  const rows = others.map((node, i) => {
    const row = Math.floor(i / 3);
    const inRow = Math.min(3, others.length - row * 3);
    return { node, x: WIDTH / 2 + ((i % 3) - (inRow - 1) / 2) * (BOX.width + 22), y: below + row * ROW_HEIGHT };
  });
  return [...ring, ...rows];
}

function Link({ a, b, leader }: { a: Placed; b: Placed; leader: number | null }) {
  const linked = isLinked(a.node, b.node);
  const betweenMembers = a.node.member && b.node.member;
  // Other nodes need a link to one member only, so a missing one is no fault.
  if (!betweenMembers && !linked) return null;
  const carriesLog = a.node.id === leader || b.node.id === leader;
  const kind = linked === undefined ? "unknown" : !linked ? "broken" : betweenMembers && carriesLog ? "log" : "idle";
  return <line class={`link ${kind}`} x1={a.x} y1={a.y} x2={b.x} y2={b.y} />;
}

function Box({ node, x, y, cluster }: Placed & { cluster: Cluster }) {
  const role = roleOf(node, cluster);
  const condition = conditionOf(node);
  const primary = node.id === cluster.leader && !isReader(node.id);
  const detail = condition.tone !== "good" ? condition.text : primary ? "takes the writes" : `lag ${lagOf(node)}`;
  return (
    <g class={`node ${role.tone}`} transform={`translate(${x - BOX.width / 2} ${y - BOX.height / 2})`}>
      <rect {...BOX} rx={10} />
      <circle class={condition.tone} cx={BOX.width - 14} cy={37} r={4} />
      <text class="name" x={12} y={23}>
        {nameOf(node.id)}
      </text>
      <text class="role" x={12} y={41}>
        {role.text}
      </text>
      <text class="detail" x={12} y={58}>
        {detail}
      </text>
    </g>
  );
}

/** A picture of the nodes and the links between them. */
export function Topology({ cluster }: { cluster: Cluster }) {
  const placed = place(cluster.nodes);
  const pairs = placed.flatMap((a, i) => placed.slice(i + 1).map((b) => ({ a, b })));
  const broken = pairs.filter(({ a, b }) => a.node.member && b.node.member && isLinked(a.node, b.node) === false);
  const description = [
    ...cluster.nodes.map((node) => `${nameOf(node.id)}: ${roleOf(node, cluster).text}.`),
    ...broken.map(({ a, b }) => `No link between ${nameOf(a.node.id)} and ${nameOf(b.node.id)}.`),
  ].join(" ");
  const height = Math.max(0, ...placed.map(({ y }) => y)) + BOX.height / 2 + 6;
  return (
    <div class="topology">
      <svg viewBox={`0 0 ${WIDTH} ${height}`} role="img" aria-label={description}>
        {pairs.map(({ a, b }) => (
          <Link key={`${a.node.id}-${b.node.id}`} a={a} b={b} leader={cluster.leader} />
        ))}
        {placed.map((box) => (
          <Box key={box.node.id} {...box} cluster={cluster} />
        ))}
      </svg>
      <p class="key muted">
        <span class="log">replication</span> <span class="idle">connected</span> <span class="broken">no link</span>
      </p>
    </div>
  );
}
