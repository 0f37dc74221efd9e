import { useCallback, useState } from "preact/hooks";
import { request } from "../api/client";
import { useLoad } from "../api/hooks";
import type { Insights } from "../api/types";
import { nameOf } from "../cluster/nodes";
import { countOf, formatClock, formatDuration } from "../format";
import { Icon } from "../ui/Icon";
import { Empty, Notice } from "../ui/layout";
import { Indexes, Pins, Tables } from "./Advice";
import { Gaps } from "./Gaps";
import { Statements } from "./Statements";

const TIMEOUT_MILLIS = 30_000;

function summaryOf({ time, nodes, statements }: Insights): string {
  const ages = nodes.flatMap(({ statementsSince }) => (statementsSince === null ? [] : [Math.max(0, time - statementsSince)]));
  const sources = nodes.map(({ id }) => nameOf(id)).join(", ") || "no node";
  const read = `Read from ${sources} at ${formatClock(new Date(time))}.`;
  if (ages.length === 0) return read;
  const [shortest, longest] = [Math.min(...ages), Math.max(...ages)];
  const period = longest - shortest < 60_000 ? formatDuration(longest) : `${formatDuration(shortest)} to ${formatDuration(longest)}`;
  return `${countOf(statements.calls, "call")} took ${formatDuration(statements.totalMillis)} in the last ${period}. ${read}`;
}

/** The costliest statements, and advice about indexes, vacuum and pins. Every node works for a report, so it is made only on request. */
export function InsightsPage() {
  const [database, setDatabase] = useState("");
  const [databases, setDatabases] = useState<readonly string[]>([]);
  const load = useCallback(async () => {
    const report = await request<Insights>("insights", { body: database ? { database } : {}, timeoutMillis: TIMEOUT_MILLIS });
    if (!database) setDatabases(report.databases);
    return report;
  }, [database]);
  const { value: insights, failure, busy, refresh } = useLoad(load);
  return (
    <>
      <div class="insights-head">
        <p class="muted">{insights && summaryOf(insights)}</p>
        <select aria-label="Database to report" value={database} onChange={(event) => setDatabase(event.currentTarget.value)}>
          <option value="">All databases</option>
          {databases.map((name) => (
            <option key={name} value={name}>
              {name}
            </option>
          ))}
        </select>
        <button aria-disabled={busy} onClick={() => busy || refresh()}>
          <Icon name="refresh" /> Update
        </button>
      </div>
      {failure && <Notice tone="bad">{failure.message}</Notice>}
      {!insights && busy && <Empty>Asking all nodes …</Empty>}
      {insights && (
        <>
          <Gaps gaps={insights.gaps} />
          <Statements statements={insights.statements} />
          <div class="advice">
            <Indexes {...insights.indexes} />
            <Tables {...insights.tables} now={insights.time} />
            <Pins {...insights.pins} />
          </div>
        </>
      )}
    </>
  );
}
