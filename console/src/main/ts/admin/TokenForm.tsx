import { useState } from "preact/hooks";
import { administer, ApiError } from "../api/client";
import { useAction } from "../api/hooks";
import { Card, Notice } from "../ui/layout";

/** Asks for the admin token, and passes it on if the node accepts it. */
export function TokenForm({ onToken }: { onToken: (token: string) => void }) {
  const [text, setText] = useState("");
  const { busy, failure, start } = useAction();
  const check = async () => {
    const token = text.replace(/^\s*(Authorization:\s*)?Bearer\s+/i, "").trim();
    if (!/^[ -~]+$/.test(token)) throw new ApiError("unauthorized", "");
    await administer(token, "membership");
    onToken(token);
  };
  const submit = (event: Event) => {
    event.preventDefault();
    start(check);
  };
  return (
    <div class="narrow">
      <Card title="This page needs the admin token">
        <form class="stack" onSubmit={submit}>
          <p class="muted">
            The token is in the file <code>admin-header</code> in this node's data folder, and on Kubernetes in the Secret{" "}
            <code>NAME-admin-token</code>. The browser does not store it.
          </p>
          {failure && (
            <Notice tone="bad">{failure.code === "unauthorized" ? "This is not the admin token of this node." : failure.message}</Notice>
          )}
          <label>
            Admin token
            <input required type="password" autocomplete="off" value={text} onInput={(event) => setText(event.currentTarget.value)} />
          </label>
          <div class="buttons">
            <button class="primary" aria-disabled={busy}>
              Unlock
            </button>
          </div>
        </form>
      </Card>
    </div>
  );
}
