import { useCallback } from "preact/hooks";
import { request } from "../api/client";
import { useLoad } from "../api/hooks";
import type { GenericPlan, Statement } from "../api/types";
import { nameOf } from "../cluster/nodes";
import { countOf, formatCount, formatDuration, formatRate } from "../format";
import { parsePlan } from "../sql/plan";
import { PlanTree } from "../sql/PlanTree";
import { Dialog } from "../ui/Dialog";
import { Empty, Notice } from "../ui/layout";
import { StatementText } from "../ui/StatementText";

const TIMEOUT_MILLIS = 30_000;

function factsOf({ calls, totalMillis, maxMillis, rows, blocksHit, blocksRead }: Statement): Record<string, string> {
  const blocks = blocksHit + blocksRead;
  return {
    Calls: formatCount(calls),
    "Mean time": formatDuration(totalMillis / calls),
    "Slowest call": formatDuration(maxMillis),
    "Rows per call": formatRate(rows / calls),
    "Pages per call": formatRate(blocks / calls),
    "Found in cache": blocks === 0 ? "–" : `${Math.floor((100 * blocksHit) / blocks)} %`,
  };
}

/** A statement with its figures and its generic plan. */
export function PlanDialog({ statement, onClose }: { statement: Statement; onClose: () => void }) {
  const { id, role, database, nodes } = statement;
  const load = useCallback(
    () => request<GenericPlan>("insights/plan", { body: { id, format: "json" }, timeoutMillis: TIMEOUT_MILLIS }),
    [id],
  );
  const { value: answer, failure, busy } = useLoad(load);
  const plan = answer?.plan ? parsePlan(answer.plan) : undefined;
  return (
    <Dialog title={`Statement of ${role} in ${database}`} wide onClose={onClose}>
      <StatementText text={answer?.text ?? statement.text} />
      <dl class="facts">
        {Object.entries(factsOf(statement)).map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      <p class="muted">
        {nodes
          .map(({ node, calls, totalMillis }) => `${nameOf(node)}: ${countOf(calls, "call")}, ${formatDuration(totalMillis)}`)
          .join(" · ")}
      </p>
      {busy && <Empty>Planning …</Empty>}
      {failure && <Notice tone="bad">{failure.message}</Notice>}
      {answer && !plan && <Notice tone="warning">{answer.problem ?? "A rule replaces this statement by nothing."}</Notice>}
      {plan && <PlanTree plan={plan} />}
      <div class="buttons">
        <span class="muted spacer">
          {answer && plan && `Planned as ${answer.plannedAs} for any values, and not executed. Particular values may get another plan.`}
        </span>
        <button onClick={onClose}>Close</button>
      </div>
    </Dialog>
  );
}
