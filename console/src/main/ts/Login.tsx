import { useEffect, useRef, useState } from "preact/hooks";
import { logIn } from "./api/client";
import { useAction } from "./api/hooks";
import type { Session } from "./api/types";
import { Notice } from "./ui/layout";

/** Asks for a role and its password. `expiredRole` is that of a session which the node has ended. */
export function Login({ expiredRole, onLogin }: { expiredRole: string | undefined; onLogin: (session: Session) => void }) {
  const [role, setRole] = useState(expiredRole ?? "");
  const [password, setPassword] = useState("");
  const form = useRef<HTMLFormElement>(null);
  const { busy, failure, start } = useAction();
  useEffect(() => {
    document.title = "Log in · OmniSQL";
    if (!form.current?.contains(document.activeElement)) form.current?.querySelector<HTMLElement>("input:invalid")?.focus();
  }, []);
  const submit = (event: Event) => {
    event.preventDefault();
    start(() => logIn(role, password).then(onLogin));
  };
  return (
    <main class="login">
      <form ref={form} class="card" onSubmit={submit}>
        <img src="icon.svg" alt="" width={44} height={44} />
        <h1>Log in to OmniSQL</h1>
        <p class="muted">Use the role and the password that you use for SQL.</p>
        {failure && <Notice tone="bad">{failure.message}</Notice>}
        {!failure && expiredRole !== undefined && (
          <Notice tone="warning">Your session has expired, or the node has restarted. Log in again.</Notice>
        )}
        <label>
          Role
          <input
            required
            autocomplete="username"
            autocapitalize="none"
            spellcheck={false}
            value={role}
            onInput={(event) => setRole(event.currentTarget.value)}
          />
        </label>
        <label>
          Password
          <input
            required
            type="password"
            autocomplete="current-password"
            value={password}
            onInput={(event) => setPassword(event.currentTarget.value)}
          />
        </label>
        <button class="primary" aria-disabled={busy}>
          Log in
        </button>
      </form>
    </main>
  );
}
