import { useCallback, useState } from "preact/hooks";
import { ApiError, request } from "../api/client";
import { useAction, usePoll } from "../api/hooks";
import type { Activity, Cluster, Lock } from "../api/types";
import { SLOW, type Pace } from "../cluster/pace";
import { formatClock, formatCount } from "../format";
import { Confirmation, type Proposal } from "../ui/Confirmation";
import { Badge, Card, Choice, DataTable, Empty, Figure, Notice } from "../ui/layout";
import { isBlocked, isOpen, isPinned, isRunning, isSlow, sessionsOf, SLOW_SECONDS, type Process, type SessionRow } from "./sessions";
import { nodeOf, placeOf, SessionTable } from "./SessionTable";

const FILTERS = { All: () => true, Busy: isOpen, Slow: isSlow, Blocked: isBlocked, Pinned: isPinned };
type Filter = keyof typeof FILTERS;

function LockedObject({ lock: { type, schema, relation } }: { lock: Lock }) {
  if (relation === null) return <span class="muted">{type}</span>;
  if (schema !== null) return <code>{`${schema}.${relation}`}</code>;
  return (
    <>
      <code>{relation}</code>
      <div class="muted">no name: it is not committed, or you cannot open its database</div>
    </>
  );
}

function Locks({ servers }: Pick<Activity, "servers">) {
  const locks = servers.flatMap((server) => server.locks.map((lock) => ({ server, lock })));
  if (locks.length === 0) return <Empty>No session holds a lock or waits for one.</Empty>;
  return (
    <DataTable label="Locks" layout="locks" headings={["Session", "Node", "State", "Mode", "Object", "Database"]}>
      {locks.map(({ server, lock }, i) => (
        <tr key={i}>
          <th scope="row">{lock.pid ?? "prepared transaction"}</th>
          <td>{placeOf(server)}</td>
          <td>
            <Badge tone={lock.granted ? "neutral" : "bad"}>{lock.granted ? "held" : "waiting"}</Badge>
          </td>
          <td>{lock.mode}</td>
          <td>
            <LockedObject lock={lock} />
          </td>
          <td>{lock.database}</td>
        </tr>
      ))}
    </DataTable>
  );
}

/** The sessions of the whole cluster, and the locks at the primary and at this node. The node reads them in `database`. */
export function ActivityPage({ database, pace, cluster }: { database: string; pace: Pace; cluster: Cluster | undefined }) {
  const load = useCallback(() => request<Activity>(`activity?database=${encodeURIComponent(database)}`), [database]);
  const { value: activity, failure, refresh } = usePoll(load, pace.activity);
  const [filter, setFilter] = useState<Filter>("All");
  const [proposal, setProposal] = useState<Proposal>();
  const [outcome, setOutcome] = useState<string>();
  const cancelling = useAction();
  if (!activity) return failure ? <Notice tone="bad">{failure.message}</Notice> : <Empty>Loading …</Empty>;

  const signal = async ({ server: { place }, backend: { pid, started } }: Process, terminate: boolean) => {
    const body = { place, pid, started, terminate, database };
    const { signalled } = await request<{ signalled: boolean }>("activity/cancel", { body });
    refresh();
    const listed = terminate ? "transaction" : "statement";
    if (!signalled) throw new ApiError("too_late", `Nothing was done, because that ${listed} of session ${pid} is over.`);
    return terminate ? `Session ${pid} was ended.` : `The statement of session ${pid} was cancelled.`;
  };
  const ending = (process: Process): Proposal => ({
    question: `End session ${process.backend.pid}?`,
    consequence: "Its open transaction is rolled back, and its locks are released.",
    verb: "End session",
    dangerous: true,
    perform: () => signal(process, true),
  });
  const sessions = sessionsOf(activity);
  const count = (test: (row: SessionRow) => boolean) => formatCount(sessions.filter(test).length);
  const shown = sessions.filter(FILTERS[filter]);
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
      {activity.gaps.map((gap, i) => (
        <Notice key={i} tone="warning">
          Clients of {nodeOf(gap)} are missing: {gap.reason}
        </Notice>
      ))}
      {pace === SLOW && (
        <p class="muted">
          The cluster is busy, so this page is updated every 30 s, last at {formatClock(new Date(activity.time))}.{" "}
          <button onClick={refresh}>Update now</button>
        </p>
      )}
      <dl class="figures">
        <Figure label="Sessions" value={formatCount(activity.clientCount)} note={`${formatCount(activity.pinnedCount)} pinned`} />
        <Figure label="Open transactions" value={count(isOpen)} />
        <Figure label="Running statements" value={count(isRunning)} note={`${count(isSlow)} for ${SLOW_SECONDS} s or more`} />
        <Figure label="Blocked" value={count(isBlocked)} note="waiting for a lock" />
      </dl>
      <Card
        title="Sessions of all nodes"
        aside={
          <Choice
            label="Show"
            options={(Object.keys(FILTERS) as Filter[]).map((name) => [name, name])}
            value={filter}
            onChange={setFilter}
          />
        }
      >
        {activity.clients.length < activity.clientCount && (
          <Notice tone="neutral">
            This page lists and counts the first {formatCount(activity.clients.length)}. The view pg_omnisql.sessions has all.
          </Notice>
        )}
        {shown.length === 0 ? (
          <Empty>{filter === "All" ? "No client is connected." : `No session is ${filter.toLowerCase()}.`}</Empty>
        ) : (
          <SessionTable
            rows={shown}
            cluster={cluster}
            onCancel={(process) => cancelling.start(() => signal(process, false).then(setOutcome))}
            onEnd={(process) => setProposal(ending(process))}
          />
        )}
      </Card>
      <Card title="Locks" aside={<span class="muted">at {activity.servers.map(placeOf).join(" and ")}</span>}>
        <Locks servers={activity.servers} />
      </Card>
      {proposal && <Confirmation proposal={proposal} onDone={setOutcome} onClose={() => setProposal(undefined)} />}
    </>
  );
}
