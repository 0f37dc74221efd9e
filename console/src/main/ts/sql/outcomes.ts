/** Says what has become of the statements of a script. */

import type { Outcome } from "../api/types.ts";

/** The words for each outcome. */
export const OUTCOMES: Record<Outcome, string> = {
  committed: "committed",
  prepared: "prepared",
  undone: "undone",
  failed: "failed",
  unknown: "outcome unknown",
  not_run: "not run",
};

/** One sentence for each run of statements with the same outcome, such as "Statements 1 to 2: committed." */
export function describeOutcomes(outcomes: readonly Outcome[]): string {
  const starts = outcomes.flatMap((outcome, i) => (outcome === outcomes[i - 1] ? [] : [{ outcome, first: i + 1 }]));
  return starts
    .map(({ outcome, first }, i) => {
      const last = (starts[i + 1]?.first ?? outcomes.length + 1) - 1;
      return `${first === last ? `Statement ${first}` : `Statements ${first} to ${last}`}: ${OUTCOMES[outcome]}.`;
    })
    .join(" ");
}
