import { useAction } from "../api/hooks";
import { Dialog } from "./Dialog";
import { Notice } from "./layout";

/** A change that waits for the user's consent. `perform` resolves to a sentence that says what was done. */
export interface Proposal {
  readonly question: string;
  readonly consequence: string;
  readonly verb: string;
  readonly dangerous?: boolean;
  readonly perform: () => Promise<string>;
}

/** Asks, and then performs the change. After a failure the dialog stays open and shows it. */
export function Confirmation({
  proposal,
  onDone,
  onClose,
}: {
  proposal: Proposal;
  onDone: (outcome: string) => void;
  onClose: () => void;
}) {
  const { busy, failure, start } = useAction();
  return (
    <Dialog title={proposal.question} onClose={onClose}>
      <p>{proposal.consequence}</p>
      {failure && (
        <Notice tone="bad">
          {failure.message} {failure.code === "unreachable" && "The change may have been made all the same."}
        </Notice>
      )}
      <div class="buttons">
        <button onClick={onClose}>Back</button>
        <button
          class={proposal.dangerous ? "danger" : "primary"}
          aria-disabled={busy}
          onClick={() => start(() => proposal.perform().then(onDone).then(onClose))}
        >
          {busy ? "Working …" : proposal.verb}
        </button>
      </div>
    </Dialog>
  );
}
