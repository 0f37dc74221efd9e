/** Requests to the node that served the page. */

import { recall, remember } from "../storage";
import type { Session } from "./types";

const TIMEOUT_MILLIS = 8000;

/** A request failed. The code is the node's, or `unreachable` if no answer of the node arrived. */
export class ApiError extends Error {
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

/** The ApiError of a failed request, or one that describes any other failure. */
export function asApiError(failure: unknown): ApiError {
  return failure instanceof ApiError ? failure : new ApiError("internal", String(failure));
}

/** A request with a body is a POST. `token` is that of the admin API. */
export interface Options {
  readonly body?: object;
  readonly token?: string;
  readonly timeoutMillis?: number;
  readonly signal?: AbortSignal;
}

const sessionEnds = new Set<() => void>();
// The cookie alone is no session, because browsers send it to all ports of a host. The storage belongs to one port.
const storedKey = () => recall("localStorage", "key");
// The session whose role this page shows. Another tab may store a newer key.
let sessionKey: string | null = null;

function forgetSession(): void {
  if (storedKey() === sessionKey) remember("localStorage", "key", null);
  sessionKey = null;
}

/** Calls the listener with the new session when another tab logs in or out. Returns a function that removes it. */
export function onOtherLogin(listener: (session: Session | null) => void): () => void {
  const follow = () => {
    if (storedKey() !== sessionKey) void resumeSession().then(listener);
  };
  addEventListener("storage", follow);
  return () => removeEventListener("storage", follow);
}

/** Calls the listener when the node no longer knows the session. Returns a function that removes it. */
export function onSessionEnd(listener: () => void): () => void {
  sessionEnds.add(listener);
  return () => sessionEnds.delete(listener);
}

async function exchange(path: string, key: string | null, options: Options): Promise<{ ok: boolean; json: unknown }> {
  const { body, token, timeoutMillis = TIMEOUT_MILLIS, signal } = options;
  try {
    const response = await fetch(`api/${path}`, {
      method: body ? "POST" : "GET",
      headers: {
        "OmniSQL-Console": key ?? "none",
        ...(body && { "Content-Type": "application/json" }),
        ...(token && { Authorization: `Bearer ${token}` }),
      },
      body: body ? JSON.stringify(body) : null,
      signal: AbortSignal.any([AbortSignal.timeout(timeoutMillis), ...(signal ? [signal] : [])]),
    });
    if (response.status === 413) return { ok: false, json: { error: { code: "too_large", message: "The request is too large." } } };
    return { ok: response.ok, json: await response.json() };
  } catch {
    throw new ApiError("unreachable", "The node does not answer.");
  }
}

/** Sends a request to a route under `api/`. Fails with an ApiError. */
export async function request<T>(path: string, options: Options = {}): Promise<T> {
  const key = sessionKey;
  const { ok, json } = await exchange(path, key, options);
  if (ok) return json as T;
  const { error } = json as { error?: { code: string; message: string } };
  if (error?.code === "no_session" && key === sessionKey) {
    forgetSession();
    sessionEnds.forEach((listener) => listener());
  }
  throw new ApiError(error?.code ?? "unreachable", error?.message ?? "The node does not answer.");
}

/** The session of an earlier login, or null if there is none or the node cannot confirm it. */
export async function resumeSession(): Promise<Session | null> {
  const key = storedKey();
  const answer = key === null ? undefined : await exchange("session", key, {}).catch(() => undefined);
  if (key !== storedKey()) return resumeSession();
  sessionKey = answer?.ok ? key : null;
  return answer?.ok ? (answer.json as Session) : null;
}

/** Starts a session. */
export async function logIn(role: string, password: string): Promise<Session> {
  const { key, ...session } = await request<Session & { key: string }>("login", { body: { role, password }, timeoutMillis: 30_000 });
  sessionKey = key;
  remember("localStorage", "key", key);
  return session;
}

/** Ends the session. Without its key it is useless, even if the node cannot be told. */
export async function logOut(): Promise<void> {
  await request("logout", { body: {} }).catch(() => undefined);
  forgetSession();
}

/** Calls a route of the admin API, which can take 20 s. */
export function administer<T>(token: string, route: string, body?: object): Promise<T> {
  return request<T>(`admin/v1/${route}`, { token, timeoutMillis: 40_000, ...(body && { body }) });
}
