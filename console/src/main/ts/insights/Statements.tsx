import { useState } from "preact/hooks";
import type { Insights, Statement } from "../api/types";
import { nameOf } from "../cluster/nodes";
import { formatDuration, formatRate } from "../format";
import { Card, Choice, DataTable, Empty, Notice } from "../ui/layout";
import { StatementButton } from "../ui/StatementText";
import { Gaps } from "./Gaps";
import { PlanDialog } from "./PlanDialog";

const FIRST_RANKS = 5;

/** The report has this many statements for each order. */
const RANKS = 50;

const COSTS = {
  "Total time": ({ totalMillis }: Statement) => totalMillis,
  "Mean time": ({ totalMillis, calls }: Statement) => totalMillis / calls,
  Calls: ({ calls }: Statement) => calls,
};
type Order = keyof typeof COSTS;

function StatementRow({ statement, allMillis, onPlan }: { statement: Statement; allMillis: number; onPlan: () => void }) {
  const { text, role, database, nodes, calls, totalMillis } = statement;
  const percent = allMillis > 0 ? (100 * totalMillis) / allMillis : 0;
  return (
    <tr>
      <th scope="row">
        <StatementButton text={text} title="Show the plan" onClick={onPlan} />
        <div class="muted line">
          {role} @ {database} · {nodes.map(({ node }) => nameOf(node)).join(", ")}
        </div>
      </th>
      <td>
        <div class="cost">
          <strong>{formatDuration(totalMillis)}</strong>
          <span class="muted">{percent < 1 ? "< 1" : Math.round(percent)} %</span>
        </div>
        <div class="cost-bar">
          <div style={{ width: `${percent}%` }} />
        </div>
      </td>
      <td>{formatRate(calls)}</td>
      <td>{formatDuration(totalMillis / calls)}</td>
      <td>
        <button onClick={onPlan}>Plan</button>
      </td>
    </tr>
  );
}

/** The costliest statements, in an order that the user chooses. */
export function Statements({ statements: { entries, gaps, totalMillis, hidesRoles } }: Pick<Insights, "statements">) {
  const [order, setOrder] = useState<Order>("Total time");
  const [showsAll, setShowsAll] = useState(false);
  const [planned, setPlanned] = useState<Statement>();
  const ranked = [...entries].sort((a, b) => COSTS[order](b) - COSTS[order](a)).slice(0, RANKS);
  const orders = (Object.keys(COSTS) as Order[]).map((name) => [name, name] as const);
  return (
    <Card title="Costliest statements" aside={<Choice label="Order" options={orders} value={order} onChange={setOrder} />}>
      <Gaps gaps={gaps} />
      {hidesRoles && <Notice tone="neutral">These are the statements of your role. To see those of others you need pg_monitor.</Notice>}
      {ranked.length === 0 ? (
        <Empty>No statement has been counted.</Empty>
      ) : (
        <DataTable label="Statements" layout="costliest" headings={["Statement", "Total time", "Calls", "Mean time", "Plan"]}>
          {ranked.slice(0, showsAll ? RANKS : FIRST_RANKS).map((statement) => (
            <StatementRow key={statement.id} statement={statement} allMillis={totalMillis} onPlan={() => setPlanned(statement)} />
          ))}
        </DataTable>
      )}
      {ranked.length > FIRST_RANKS && (
        <button class="link-button" onClick={() => setShowsAll(!showsAll)}>
          {showsAll ? "Show fewer" : `Show ${ranked.length - FIRST_RANKS} more`}
        </button>
      )}
      {planned && <PlanDialog statement={planned} onClose={() => setPlanned(undefined)} />}
    </Card>
  );
}
