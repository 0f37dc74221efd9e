import { useEffect, useState } from "preact/hooks";
import { logOut, onOtherLogin, onSessionEnd } from "./api/client";
import type { Session } from "./api/types";
import { Login } from "./Login";
import { Shell } from "./Shell";

type State = { readonly session: Session } | { readonly session: null; readonly expiredRole?: string };

/** The console while there is a session, and only the login page otherwise. */
export function App({ resumed }: { resumed: Session | null }) {
  const [state, setState] = useState<State>({ session: resumed });
  useEffect(() => onSessionEnd(() => setState((old) => (old.session ? { session: null, expiredRole: old.session.role } : old))), []);
  useEffect(() => onOtherLogin((session) => setState(session ? { session } : { session: null })), []);
  if (!state.session) return <Login expiredRole={state.expiredRole} onLogin={(session) => setState({ session })} />;
  return <Shell key={state.session.role} session={state.session} onLogout={() => void logOut().then(() => setState({ session: null }))} />;
}
