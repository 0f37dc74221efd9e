import { useState } from "preact/hooks";
import type { Client, Cluster, Server } from "../api/types";
import { ConsoleLink } from "../cluster/ConsoleLink";
import { nameOf } from "../cluster/nodes";
import { formatDuration } from "../format";
import { describePin } from "../pins";
import { Dialog } from "../ui/Dialog";
import { Badge, DataTable } from "../ui/layout";
import { StatementButton, StatementText } from "../ui/StatementText";
import { isBlocked, isOpen, isRunning, type Process, type SessionRow } from "./sessions";

/** The name of the node that runs a server. */
export const placeOf = ({ node, place }: Server) => (node === null ? place : nameOf(node));

/** "Node 2" for a client's node, or the name of its gateway. */
export const nodeOf = ({ node }: Pick<Client, "node">) => (/^\d+$/.test(node) ? nameOf(Number(node)) : node);

const age = (seconds: number) => formatDuration(seconds * 1000);

interface SessionTableProps {
  rows: readonly SessionRow[];
  cluster: Cluster | undefined;
  onCancel: (process: Process) => void;
  onEnd: (process: Process) => void;
}

/** Only its own node can signal a statement that runs at another standby. */
const runsElsewhere = (row: SessionRow) => isOpen(row) && (row.process?.backend.state ?? "idle") === "idle";

function ClientCell({ row: { client, process } }: { row: SessionRow }) {
  const { role, database, application } = client ?? process?.backend ?? {};
  const address = client?.clientAddress ?? "";
  const endpoint = address && `${address.includes(":") ? `[${address}]` : address}:${client?.clientPort ?? ""}`;
  return (
    <td>
      <div class="line" title={`${role ?? ""} @ ${database ?? ""}`}>
        {role} @ {database}
      </div>
      <div class="muted">{endpoint}</div>
      <div class="muted line" title={application}>
        {application}
      </div>
    </td>
  );
}

function StateCell({ row }: { row: SessionRow }) {
  const backend = row.process?.backend;
  return (
    <td>
      {isBlocked(row) ? (
        <Badge tone="bad">blocked by {backend?.blockedBy.join(", ")}</Badge>
      ) : (
        <Badge tone={isRunning(row) ? "good" : isOpen(row) ? "warning" : "neutral"}>{row.state ?? "hidden"}</Badge>
      )}
      {row.runningSeconds !== null && <div class="muted">statement {age(row.runningSeconds)}</div>}
      {typeof backend?.transactionSeconds === "number" && <div class="muted">transaction {age(backend.transactionSeconds)}</div>}
      {backend?.state === "active" && <div class="muted line">{backend.waitEvent}</div>}
    </td>
  );
}

function Actions({ row, cluster, onCancel, onEnd }: { row: SessionRow } & Omit<SessionTableProps, "rows">) {
  const { client, process } = row;
  const node = cluster?.nodes.find(({ id }) => String(id) === client?.node && id !== cluster.self);
  if (node && client?.standbyPid && (!process || runsElsewhere(row))) {
    return <ConsoleLink node={node}>Open at {nameOf(node.id)}</ConsoleLink>;
  }
  if (!process) return null;
  return (
    <div class="session-actions">
      <button disabled={process.backend.state !== "active"} onClick={() => onCancel(process)}>
        Cancel
      </button>
      <button disabled={process.backend.started === null} onClick={() => onEnd(process)}>
        End session
      </button>
    </div>
  );
}

/** The sessions with their clients, states and last statements. */
export function SessionTable({ rows, ...actions }: SessionTableProps) {
  const [whole, setWhole] = useState<string>();
  return (
    <>
      <DataTable label="Sessions" layout="sessions" headings={["Session", "Client", "State", "Last statement", "Actions"]}>
        {rows.map((row, i) => {
          const { client, process } = row;
          const own = runsElsewhere(row) && client?.standbyPid ? undefined : process;
          return (
            <tr key={process ? `${process.server.place}-${process.backend.pid}` : i}>
              <th scope="row">
                {own?.backend.pid ?? client?.standbyPid ?? client?.primaryPid ?? "–"}
                {client && <div class="muted">via {nodeOf(client)}</div>}
                {own && String(own.server.node) !== client?.node && <div class="muted">on {placeOf(own.server)}</div>}
              </th>
              <ClientCell row={row} />
              <StateCell row={row} />
              <td>
                {row.state === null && <span class="muted">You need the role pg_monitor to see it.</span>}
                {row.statement && <StatementButton text={row.statement} title="Show all of it" onClick={() => setWhole(row.statement)} />}
                {client?.pinReason && (
                  <div class="pin">
                    <Badge tone="accent">pinned</Badge> {client.pinObject ? <code>{client.pinObject}</code> : "The session"}{" "}
                    {describePin(client.pinReason)}
                  </div>
                )}
              </td>
              <td>
                <Actions row={row} {...actions} />
              </td>
            </tr>
          );
        })}
      </DataTable>
      {whole !== undefined && (
        <Dialog title="Last statement" wide onClose={() => setWhole(undefined)}>
          <StatementText text={whole} />
          <div class="buttons">
            <span class="muted spacer">The node keeps the first 1,024 bytes.</span>
            <button onClick={() => setWhole(undefined)}>Close</button>
          </div>
        </Dialog>
      )}
    </>
  );
}
