import { useEffect, useMemo, useState } from "preact/hooks";
import type { SqlAnswer, SqlProblem, SqlResult } from "../api/types";
import { nameOf } from "../cluster/nodes";
import { countOf, formatDuration } from "../format";
import { Icon } from "../ui/Icon";
import { Badge, Empty, Notice } from "../ui/layout";
import type { Editor } from "./editor";
import { toCsv, toJson, type Table } from "./export";
import { Grid } from "./Grid";
import { describeOutcomes, OUTCOMES } from "./outcomes";
import { planIn } from "./plan";
import { PlanTree } from "./PlanTree";
import type { Job, Run } from "./run";

function download(name: string, type: string, text: string): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([text], { type }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

function Elapsed({ since }: { since: number }) {
  const [seconds, setSeconds] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setSeconds(Math.round((Date.now() - since) / 1000)), 1000);
    return () => clearInterval(timer);
  }, [since]);
  return <Empty>Running {seconds > 0 && `for ${formatDuration(seconds * 1000)} `}…</Empty>;
}

function Problem({ problem, offset, editor }: { problem: SqlProblem; offset: number; editor: Editor }) {
  const [line] = useState(() => editor.lineAt(offset));
  return (
    <Notice tone="bad">
      <p class="verbatim">
        <strong>Error {problem.sqlstate}:</strong> {problem.message}{" "}
        <button class="link-button" onClick={() => editor.moveTo(offset)}>
          Go to line {line}
        </button>
      </p>
      {problem.detail && <p class="verbatim">{problem.detail}</p>}
      {problem.hint && <p class="verbatim">Hint: {problem.hint}</p>}
    </Notice>
  );
}

function Exports({ table }: { table: Table }) {
  return (
    <span class="buttons">
      <button aria-label="Export as CSV" onClick={() => download("result.csv", "text/csv", toCsv(table))}>
        <Icon name="download" /> CSV
      </button>
      <button aria-label="Export as JSON" onClick={() => download("result.json", "application/json", toJson(table))}>
        <Icon name="download" /> JSON
      </button>
    </span>
  );
}

function Body({ table, result }: { table: Table | null; result: SqlResult }) {
  const plan = useMemo(() => table && planIn(table), [table]);
  return (
    <>
      {result.cut && (
        <Notice tone="warning">
          <strong>The result was cut after {countOf(result.rows.length, "row")}</strong>
          {result.cut === "bytes" && ", because it is too large"}. An export has only these rows. Use psql or a driver to get all.
        </Notice>
      )}
      {result.notices.length > 0 && (
        <pre class="notices" role="group" aria-label="Notices" tabIndex={0}>
          {result.notices.map(({ severity, message }) => `${severity}: ${message}`).join("\n")}
        </pre>
      )}
      {plan ? <PlanTree plan={plan} /> : table ? <Grid table={table} /> : <Empty>The statement returns no rows.</Empty>}
    </>
  );
}

function Answer({ job, answer, editor }: { job: Job; answer: SqlAnswer; editor: Editor }) {
  const { results, outcomes, error } = answer;
  const lastWithRows = results.findLastIndex((result) => result.columns !== null);
  const [index, setIndex] = useState(lastWithRows < 0 ? results.length - 1 : lastWithRows);
  const result = results[index];
  const outcome = outcomes[index];
  const table = useMemo(() => (result?.columns ? { columns: result.columns, rows: result.rows } : null), [result]);
  return (
    <>
      {error && <Problem problem={error} offset={Math.max(0, error.offset + job.shift)} editor={editor} />}
      {(answer.rolledBack || (outcomes.length > 1 && outcomes.some((each) => each !== "committed"))) && (
        <Notice tone="warning">
          {describeOutcomes(outcomes)}{" "}
          {answer.rolledBack && !error && "Each run is a session of its own, so send BEGIN and COMMIT together."}
        </Notice>
      )}
      {!result && !error && <Empty>There was no statement to run.</Empty>}
      {result && (
        <>
          <div class="result-bar">
            {results.length > 1 && (
              <select aria-label="Statement" value={index} onChange={(event) => setIndex(Number(event.currentTarget.value))}>
                {results.map(({ command }, i) => (
                  <option key={i} value={i}>
                    {i + 1} of {outcomes.length}: {command}
                  </option>
                ))}
              </select>
            )}
            {outcome && outcome !== "committed" && <Badge tone="warning">{OUTCOMES[outcome]}</Badge>}
            <span class="summary" role="status">
              <strong>{table && result.command !== "EXPLAIN" ? countOf(result.rows.length, "row") : result.command}</strong>
              <span class="muted">
                {" "}
                in {formatDuration(result.millis)}
                {result.node !== null && ` · answered by ${nameOf(result.node)}`}
              </span>
            </span>
            {table && <Exports table={table} />}
          </div>
          <Body key={index} table={table} result={result} />
        </>
      )}
    </>
  );
}

/** What became of the last script. */
export function Results({ run, editor }: { run: Run; editor: Editor }) {
  switch (run.state) {
    case "none":
      return (
        <Empty>
          <kbd>Ctrl</kbd> <kbd>Enter</kbd> runs the selection, or the whole script. <kbd>Ctrl</kbd> <kbd>Space</kbd> completes a name.
        </Empty>
      );
    case "running":
      return <Elapsed since={run.since} />;
    case "failed":
      return (
        <Notice tone="bad">
          {run.failure.message} {run.failure.code === "unreachable" && "The statements may have run. Check that before you repeat a write."}
        </Notice>
      );
    case "answered":
      return <Answer key={run.id} job={run.job} answer={run.answer} editor={editor} />;
  }
}
