import { useCallback, useState } from "preact/hooks";
import { request } from "../api/client";
import { useAction, usePoll } from "../api/hooks";
import type { Activity, Backend, Server } from "../api/types";
import { nameOf } from "../cluster/nodes";
import { SLOW, type Pace } from "../cluster/pace";
import { formatClock, formatCount, formatDuration } from "../format";
import { Confirmation, type Proposal } from "../ui/Confirmation";
import { Badge, Card, Choice, DataTable, Empty, Figure, Notice } from "../ui/layout";

const SLOW_SECONDS = 1;

const isRunning = (backend: Backend) => backend.state === "active";
const isSlow = (backend: Backend) => isRunning(backend) && (backend.statementSeconds ?? 0) >= SLOW_SECONDS;
const isBlocked = (backend: Backend) => backend.blockedBy.length > 0;
const FILTERS = { All: () => true, Slow: isSlow, Blocked: isBlocked };
type Filter = keyof typeof FILTERS;

const placeOf = ({ node, place }: Server) => (node === null ? place : nameOf(node));
const age = (seconds: number | null) => (seconds === null ? "–" : formatDuration(seconds * 1000));

interface SessionRowProps {
  server: Server;
  backend: Backend;
  onCancel: () => void;
  onEnd: () => void;
}

function SessionRow({ server, backend, onCancel, onEnd }: SessionRowProps) {
  return (
    <tr>
      <th scope="row">
        {backend.pid}
        <div class="muted">{placeOf(server)}</div>
      </th>
      <td>
        {backend.role} @ {backend.database}
        <div class="muted">{backend.application}</div>
      </td>
      <td>
        {isBlocked(backend) ? (
          <Badge tone="bad">blocked by {backend.blockedBy.join(", ")}</Badge>
        ) : (
          <Badge tone={isRunning(backend) ? "good" : backend.state === null ? "neutral" : "warning"}>{backend.state ?? "hidden"}</Badge>
        )}
        {isRunning(backend) && <div class="muted">{backend.waitEvent}</div>}
      </td>
      <td>{age(backend.transactionSeconds)}</td>
      <td>{age(isRunning(backend) ? backend.statementSeconds : null)}</td>
      <td class="query">
        {backend.state === null ? <span class="muted">You need the role pg_monitor to see it.</span> : <code>{backend.query}</code>}
      </td>
      <td class="actions">
        <button disabled={!isRunning(backend)} onClick={onCancel}>
          Cancel
        </button>
        <button disabled={backend.started === null} onClick={onEnd}>
          End session
        </button>
      </td>
    </tr>
  );
}

function Locks({ servers }: Pick<Activity, "servers">) {
  const locks = servers.flatMap((server) => server.locks.map((lock) => ({ server, lock })));
  if (locks.length === 0) return <Empty>No session holds a lock or waits for one.</Empty>;
  return (
    <DataTable label="Locks" headings={["Session", "Node", "State", "Mode", "Object", "Database"]}>
      {locks.map(({ server, lock }, i) => (
        <tr key={i}>
          <th scope="row">{lock.pid ?? "prepared transaction"}</th>
          <td>{placeOf(server)}</td>
          <td>
            <Badge tone={lock.granted ? "neutral" : "bad"}>{lock.granted ? "held" : "waiting"}</Badge>
          </td>
          <td>{lock.mode}</td>
          <td>{lock.relation === null ? <span class="muted">{lock.type}</span> : <code>{lock.relation}</code>}</td>
          <td>{lock.database}</td>
        </tr>
      ))}
    </DataTable>
  );
}

/** Open transactions, slow statements and locks, at the primary and at this node. The tables of `database` are shown by name. */
export function ActivityPage({ database, pace }: { database: string; pace: Pace }) {
  const load = useCallback(() => request<Activity>(`activity?database=${encodeURIComponent(database)}`), [database]);
  const { value: activity, failure, refresh } = usePoll(load, pace.activity);
  const [filter, setFilter] = useState<Filter>("All");
  const [proposal, setProposal] = useState<Proposal>();
  const [outcome, setOutcome] = useState<string>();
  const cancelling = useAction();
  if (!activity) return failure ? <Notice tone="bad">{failure.message}</Notice> : <Empty>Loading …</Empty>;

  const signal = async ({ place }: Server, { pid, started }: Backend, terminate: boolean) => {
    const body = { place, pid, started, terminate, database };
    const { signalled } = await request<{ signalled: boolean }>("activity/cancel", { body });
    refresh();
    if (!signalled) return `The statement of session ${pid} was already over.`;
    return terminate ? `Session ${pid} was ended.` : `The statement of session ${pid} was cancelled.`;
  };
  const ending = (server: Server, backend: Backend): Proposal => ({
    question: `End session ${backend.pid}?`,
    consequence: "Its open transaction is rolled back, and its locks are released.",
    verb: "End session",
    dangerous: true,
    perform: () => signal(server, backend, true),
  });
  const sessions = activity.servers.flatMap((server) => server.sessions.map((backend) => ({ server, backend })));
  const count = (test: (backend: Backend) => boolean) => formatCount(sessions.filter(({ backend }) => test(backend)).length);
  const shown = sessions.filter(({ backend }) => FILTERS[filter](backend));
  const problem = cancelling.failure ?? (failure?.code === "unreachable" ? undefined : failure);
  return (
    <>
      {problem ? <Notice tone="bad">{problem.message}</Notice> : outcome && <Notice tone="good">{outcome}</Notice>}
      {activity.servers.map(
        (server) =>
          server.error !== null && (
            <Notice key={server.place} tone="warning">
              The {server.place} cannot be asked: {server.error}
            </Notice>
          ),
      )}
      {pace === SLOW && (
        <p class="muted">
          The cluster is busy, so this page is updated every 30 s, last at {formatClock(new Date(activity.time))}.{" "}
          <button onClick={refresh}>Update now</button>
        </p>
      )}
      <dl class="figures">
        <Figure
          label="Open transactions"
          value={count((backend) => backend.transactionSeconds !== null)}
          note={`at ${activity.servers.map(placeOf).join(" and ")}`}
        />
        <Figure label="Running statements" value={count(isRunning)} />
        <Figure label="Slow statements" value={count(isSlow)} note={`running for ${SLOW_SECONDS} s or more`} />
        <Figure label="Blocked" value={count(isBlocked)} note="waiting for a lock" />
      </dl>
      <Card
        title="Transactions and statements"
        aside={
          <Choice
            label="Show"
            options={(Object.keys(FILTERS) as Filter[]).map((name) => [name, name])}
            value={filter}
            onChange={setFilter}
          />
        }
      >
        {shown.length === 0 ? (
          <Empty>{filter === "All" ? "All sessions are idle." : `No statement is ${filter.toLowerCase()}.`}</Empty>
        ) : (
          <DataTable label="Sessions" headings={["Session", "Client", "State", "Transaction", "Statement", "SQL", "Actions"]}>
            {shown.map(({ server, backend }) => (
              <SessionRow
                key={`${server.place}-${backend.pid}`}
                server={server}
                backend={backend}
                onCancel={() => cancelling.start(() => signal(server, backend, false).then(setOutcome))}
                onEnd={() => setProposal(ending(server, backend))}
              />
            ))}
          </DataTable>
        )}
      </Card>
      <Card title="Locks">
        <Locks servers={activity.servers} />
      </Card>
      {proposal && <Confirmation proposal={proposal} onDone={setOutcome} onClose={() => setProposal(undefined)} />}
    </>
  );
}
