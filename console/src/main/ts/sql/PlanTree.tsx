import { countOf, formatCount, formatDuration } from "../format";
import type { Plan, PlanNode } from "./plan";

function figuresOf({ cost, estimatedRows, actual }: PlanNode): string {
  const estimate = estimatedRows === undefined ? undefined : `${countOf(estimatedRows, "row")} expected`;
  if (!actual) return [estimate, cost !== undefined && `cost ${cost.toFixed(2)}`].filter(Boolean).join(" · ");
  if (actual.loops === 0) return "never executed";
  return [
    actual.millis !== undefined && formatDuration(actual.millis),
    countOf(actual.rows, "row"),
    estimate,
    actual.loops > 1 && `${formatCount(actual.loops)} loops`,
  ]
    .filter(Boolean)
    .join(" · ");
}

function Step({ node }: { node: PlanNode }) {
  const percent = Math.round(node.share * 100);
  return (
    <li>
      <div class="step">
        <div class="step-head">
          <strong>{node.title}</strong>
          <span class="muted">{figuresOf(node)}</span>
          <span class="share">
            <span class="share-bar">
              <span class={percent >= 50 ? "hot" : ""} style={{ width: `${percent}%` }} />
            </span>
            {percent} %
          </span>
        </div>
        {node.conditions.map(([name, text]) => (
          <div key={name} class="condition">
            <span class="muted">{name}</span> <code>{text}</code>
          </div>
        ))}
      </div>
      {node.children.length > 0 && (
        <ul>
          {node.children.map((child, i) => (
            <Step key={i} node={child} />
          ))}
        </ul>
      )}
    </li>
  );
}

/** A plan as a tree. A bar shows how much of the time or cost each step takes. */
export function PlanTree({ plan }: { plan: Plan }) {
  return (
    <div class="plan" role="group" aria-label="Query plan" tabIndex={0}>
      <p class="muted">
        {plan.executionMillis === undefined
          ? "Estimates of the planner. The bars show each step's share of the cost."
          : `Planned in ${formatDuration(plan.planningMillis ?? 0)}, executed in ${formatDuration(plan.executionMillis)}. The bars show each step's share of the time.`}
      </p>
      <ul>
        <Step node={plan.root} />
      </ul>
    </div>
  );
}
