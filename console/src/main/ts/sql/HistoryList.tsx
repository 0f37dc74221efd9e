import { formatUtc } from "../format";
import { Empty } from "../ui/layout";
import type { HistoryEntry } from "./history";

interface HistoryListProps {
  history: readonly HistoryEntry[];
  onChoose: (entry: HistoryEntry) => void;
  onClear: () => void;
}

/** The scripts that were run, newest first. */
export function HistoryList({ history, onChoose, onClear }: HistoryListProps) {
  if (history.length === 0) return <Empty>What you run appears here.</Empty>;
  return (
    <>
      <ul class="side-list history" aria-label="History">
        {history.map((entry) => (
          <li key={entry.at}>
            <button title={formatUtc(new Date(entry.at))} onClick={() => onChoose(entry)}>
              <code>{entry.script.slice(0, 300)}</code>
              <span class="muted">
                {new Date(entry.at).toLocaleString("en-GB", { day: "numeric", month: "short", hour: "2-digit", minute: "2-digit" })} ·{" "}
                {entry.database}
                {entry.failed && <span class="problem"> · failed</span>}
              </span>
            </button>
          </li>
        ))}
      </ul>
      <button onClick={onClear}>Clear the history</button>
    </>
  );
}
