/** Reads the output of EXPLAIN (FORMAT JSON). */

import type { Table } from "./export";

/** A step of a plan. */
export interface PlanNode {
  /** As in EXPLAIN's text: "Index Scan using pet_pkey on pet". */
  readonly title: string;
  readonly cost: number | undefined;
  readonly estimatedRows: number | undefined;
  /** With ANALYZE: the rows of one loop, as in the estimate, and the time of all loops. */
  readonly actual: { readonly rows: number; readonly loops: number; readonly millis: number | undefined } | undefined;
  /** The part of the whole plan's time, or else of its cost, that this step takes without its children: 0 to 1. */
  readonly share: number;
  readonly conditions: readonly (readonly [name: string, text: string])[];
  readonly children: readonly PlanNode[];
}

/** The plan of a statement. The times exist with ANALYZE. */
export interface Plan {
  readonly root: PlanNode;
  readonly planningMillis: number | undefined;
  readonly executionMillis: number | undefined;
}

type Fields = Readonly<Record<string, unknown>>;

const CONDITION = /( Cond|Filter| Key|^Sort Method|^Workers Planned|^Subplan Name)$|^Rows Removed/;

function isFields(value: unknown): value is Fields {
  return typeof value === "object" && value !== null;
}

function numberIn(fields: Fields, name: string): number | undefined {
  const value = fields[name];
  return typeof value === "number" ? value : undefined;
}

function textIn(fields: Fields, name: string): string | undefined {
  const value = fields[name];
  return typeof value === "string" ? value : undefined;
}

function childrenOf(step: Fields): Fields[] {
  return Array.isArray(step["Plans"]) ? step["Plans"].filter(isFields) : [];
}

function millisOf(step: Fields): number | undefined {
  const perLoop = numberIn(step, "Actual Total Time");
  return perLoop === undefined ? undefined : perLoop * (numberIn(step, "Actual Loops") ?? 1);
}

/** The time or cost of a step without its children. It is never negative, although a Limit costs less than its child. */
function ownWeight(step: Fields): number {
  const weight = (fields: Fields) => millisOf(fields) ?? numberIn(fields, "Total Cost") ?? 0;
  return Math.max(0, weight(step) - childrenOf(step).reduce((sum, child) => sum + weight(child), 0));
}

function totalWeight(step: Fields): number {
  return childrenOf(step).reduce((sum, child) => sum + totalWeight(child), ownWeight(step));
}

function titleOf(step: Fields): string {
  const type = textIn(step, "Node Type");
  const join = textIn(step, "Join Type");
  const index = textIn(step, "Index Name");
  const source = textIn(step, "Relation Name") ?? textIn(step, "CTE Name") ?? textIn(step, "Function Name");
  const alias = textIn(step, "Alias");
  return [
    step["Parallel Aware"] === true && "Parallel",
    type === "ModifyTable" ? textIn(step, "Operation") : type,
    join && join !== "Inner" && `(${join})`,
    index && `using ${index}`,
    source && `on ${source}`,
    alias !== source && alias,
  ]
    .filter(Boolean)
    .join(" ");
}

function nodeOf(step: Fields, total: number): PlanNode {
  const rows = numberIn(step, "Actual Rows");
  return {
    title: titleOf(step),
    cost: numberIn(step, "Total Cost"),
    estimatedRows: numberIn(step, "Plan Rows"),
    actual: rows === undefined ? undefined : { rows, loops: numberIn(step, "Actual Loops") ?? 1, millis: millisOf(step) },
    share: total > 0 ? ownWeight(step) / total : 0,
    conditions: Object.entries(step)
      .filter(([name, value]) => CONDITION.test(name) && value !== 0)
      .map(([name, value]) => [name, Array.isArray(value) ? value.join(", ") : String(value)]),
    children: childrenOf(step).map((child) => nodeOf(child, total)),
  };
}

/** The plan in a result, or undefined if the result is not that of EXPLAIN (FORMAT JSON). */
export function planIn({ columns, rows }: Table): Plan | undefined {
  const text = rows[0]?.[0];
  if (columns.length !== 1 || columns[0]?.name !== "QUERY PLAN" || columns[0].type !== "json" || !text) return undefined;
  return parsePlan(text);
}

/** The plan in the output of EXPLAIN (FORMAT JSON), or undefined if it has none. */
export function parsePlan(text: string): Plan | undefined {
  const parsed: unknown = JSON.parse(text);
  const first: unknown = Array.isArray(parsed) ? parsed[0] : undefined;
  if (!isFields(first) || !isFields(first["Plan"])) return undefined;
  return {
    root: nodeOf(first["Plan"], totalWeight(first["Plan"])),
    planningMillis: numberIn(first, "Planning Time"),
    executionMillis: numberIn(first, "Execution Time"),
  };
}
