import { useMemo } from "preact/hooks";
import type { Cluster, ClusterNode } from "../api/types";
import { formatBytes, formatClock, formatCount, formatDuration, formatRate, formatUtc } from "../format";
import { Chart, type ChartKind } from "../ui/Chart";
import { Badge, Card, DataTable, Empty, Figure, Notice } from "../ui/layout";
import { conditionOf, lagOf, nameOf, roleOf, warningsOf } from "./nodes";
import { Topology } from "./Topology";
import { trafficOf, type Traffic } from "./traffic";

const THROUGHPUT: ChartKind = { labels: ["Writes", "Reads", "Errors"], format: (rate) => `${formatRate(rate)}/s` };
const LATENCY: ChartKind = { labels: ["Write p50", "Write p99", "Read wait p99"], format: formatDuration };

function Figures({ cluster, traffic }: { cluster: Cluster; traffic: Traffic }) {
  const { leader, configuration, nodes } = cluster;
  const up = nodes.filter((node) => node.member && node.reachable).length;
  const all = configuration.members.length;
  const rate = (column: readonly (number | null)[]) => formatRate(column.at(-1) ?? 0);
  const median = traffic.writeMillisP50.at(-1);
  const connections = nodes.reduce((sum, node) => sum + (node.reachable ? (node.report?.sqlConnections ?? 0) : 0), 0);
  const pinned = nodes.reduce((sum, node) => sum + (node.reachable ? (node.report?.pinnedSessions ?? 0) : 0), 0);
  const decided = Math.max(0, ...nodes.map((node) => node.report?.decidedIndex ?? 0));
  return (
    <dl class="figures">
      <Figure
        label="Leader"
        value={leader === null ? "None" : nameOf(leader)}
        note={`log index ${formatCount(decided)}`}
        tone={leader === null ? "bad" : "neutral"}
      />
      <Figure
        label="Members up"
        value={`${up} of ${all}`}
        note={`writes need ${configuration.acceptQuorum}`}
        tone={up < all ? "warning" : "neutral"}
      />
      <Figure
        label="Writes per second"
        value={rate(traffic.writesPerSecond)}
        note={typeof median === "number" ? `median ${formatDuration(median)}` : "idle"}
      />
      <Figure
        label="Reads per second"
        value={rate(traffic.readsPerSecond)}
        note={`${formatCount(connections)} connections, ${formatCount(pinned)} pinned`}
      />
    </dl>
  );
}

function NodeRow({ node, cluster }: { node: ClusterNode; cluster: Cluster }) {
  const role = roleOf(node, cluster);
  const condition = conditionOf(node);
  const current = node.reachable ? node.report : null;
  return (
    <tr>
      <th scope="row">{nameOf(node.id)}</th>
      <td>
        <Badge tone={role.tone}>{role.text}</Badge>
      </td>
      <td>
        <span class={`dot ${condition.tone}`} /> {condition.text}
        {current?.problem && <div class="problem">{current.problem}</div>}
      </td>
      <td>{lagOf(node)}</td>
      <td>
        {current ? formatCount(current.sqlConnections) : "–"}
        {current?.backends ? (
          <span class="muted">
            {" "}
            · {formatCount(current.backends)} {current.backends === 1 ? "backend" : "backends"}
          </span>
        ) : null}
        {current?.waitingForBackend ? <span class="muted"> · {formatCount(current.waitingForBackend)} waiting</span> : null}
        {current?.pinnedSessions ? <span class="muted"> · {formatCount(current.pinnedSessions)} pinned</span> : null}
      </td>
      <td>{current ? formatDuration(current.uptimeSeconds * 1000) : "–"}</td>
      <td>
        <code>{node.report?.address ?? cluster.configuration.members.find((member) => member.memberId === node.id)?.address}</code>
      </td>
      <td>{node.report?.location}</td>
      <td>{node.report?.version}</td>
    </tr>
  );
}

function Gateways({ cluster }: { cluster: Cluster }) {
  const report = cluster.nodes.find((node) => node.id === (cluster.leader ?? cluster.self))?.report;
  if (!report?.gateways) return null;
  return (
    <Card title="Gateways" aside={<span class="muted">the graphs leave their clients out</span>}>
      <DataTable label="Gateways" headings={["Connected", "SQL connections"]}>
        <tr>
          <td>{formatCount(report.gateways)}</td>
          <td>{formatCount(report.gatewayClients)}</td>
        </tr>
      </DataTable>
    </Card>
  );
}

function Slots({ cluster }: { cluster: Cluster }) {
  const slots = cluster.nodes.find((node) => node.id === (cluster.leader ?? cluster.self))?.report?.slots ?? [];
  if (slots.length === 0) return null;
  return (
    <Card title="Replication slots">
      <DataTable label="Replication slots" headings={["Slot", "Lag", "State"]}>
        {slots.map(({ name, lagBytes, loss }) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            <td>{lagBytes === null ? "–" : formatBytes(lagBytes)}</td>
            <td>
              <Badge tone={loss ? "bad" : "good"}>{loss ? "Lost" : "Kept"}</Badge>
              {loss && <div class="problem">{loss}</div>}
            </td>
          </tr>
        ))}
      </DataTable>
    </Card>
  );
}

function Events({ events }: Pick<Cluster, "events">) {
  if (events.length === 0) return <Empty>Nothing has happened yet.</Empty>;
  return (
    <ol class="events" aria-label="Events, newest first" tabIndex={0}>
      {events.map(({ time, warning, text }, i) => (
        <li key={events.length - i}>
          <time class="muted" dateTime={new Date(time).toISOString()} title={formatUtc(new Date(time))}>
            {formatClock(new Date(time))}
          </time>
          <span class={`dot ${warning ? "warning" : "neutral"}`} {...(warning && { role: "img", "aria-label": "Warning" })} />
          <span>{text}</span>
        </li>
      ))}
    </ol>
  );
}

/** The nodes, their traffic and recent events. */
export function ClusterPage({ cluster }: { cluster: Cluster }) {
  const traffic = useMemo(() => trafficOf(cluster.nodes), [cluster]);
  const { seconds } = traffic;
  return (
    <>
      {warningsOf(cluster).map((text, i) => (
        <Notice key={i} tone="warning">
          {text}
        </Notice>
      ))}
      <Figures cluster={cluster} traffic={traffic} />
      <div class="overview">
        <Card title="Topology">
          <Topology cluster={cluster} />
        </Card>
        <Card title="Throughput" aside={<span class="muted">all nodes</span>}>
          <Chart kind={THROUGHPUT} data={[seconds, traffic.writesPerSecond, traffic.readsPerSecond, traffic.errorsPerSecond]} />
        </Card>
        <Card title="Latency" aside={<span class="muted">slowest node</span>}>
          <Chart kind={LATENCY} data={[seconds, traffic.writeMillisP50, traffic.writeMillisP99, traffic.readWaitMillisP99]} />
        </Card>
      </div>
      <Card title="Nodes">
        <DataTable
          label="Nodes"
          headings={["Node", "Role", "State", "Lag", "Connections", "Uptime", "Peer address", "Location", "Version"]}
        >
          {cluster.nodes.map((node) => (
            <NodeRow key={node.id} node={node} cluster={cluster} />
          ))}
        </DataTable>
      </Card>
      <Gateways cluster={cluster} />
      <Slots cluster={cluster} />
      <Card title="Events" aside={<span class="muted">seen by {nameOf(cluster.self)} since its start</span>}>
        <Events events={cluster.events} />
      </Card>
    </>
  );
}
