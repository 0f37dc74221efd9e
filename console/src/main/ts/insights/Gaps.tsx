import { Notice } from "../ui/layout";

/** What is missing from a report, or uncertain in it. */
export function Gaps({ gaps }: { gaps: readonly string[] }) {
  return (
    <>
      {gaps.map((gap) => (
        <Notice key={gap} tone="warning">
          {gap}
        </Notice>
      ))}
    </>
  );
}
