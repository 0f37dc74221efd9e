/** Runs scripts, one at a time. */

import { useEffect, useRef, useState } from "preact/hooks";
import { asApiError, request, type ApiError } from "../api/client";
import type { SqlAnswer, SqlRequest } from "../api/types";

// A little more than the node allows a script.
const TIMEOUT_MILLIS = 11 * 60_000;
const CANCEL_MILLIS = 5000;
// Longer than a double click, and than the delay after which a held key repeats.
const REPEAT_MILLIS = 750;

/** A script to run. An offset into its `sql` plus `shift` is the offset in the editor. */
export interface Job {
  readonly request: SqlRequest;
  readonly shift: number;
}

/** How far the last script got. */
export type Run =
  | { readonly state: "none" }
  | { readonly state: "running"; readonly since: number }
  | { readonly state: "answered"; readonly id: string; readonly job: Job; readonly answer: SqlAnswer }
  | { readonly state: "failed"; readonly failure: ApiError };

/** `start` resolves to the end of the run, or to undefined if a script is still running or the same one was just asked for. */
export interface Runner {
  readonly run: Run;
  readonly start: (job: Job) => Promise<Run | undefined>;
  readonly cancel: () => void;
}

/** The state of the editor's script. A script that is running when the component goes away is cancelled. */
export function useRunner(): Runner {
  const [run, setRun] = useState<Run>({ state: "none" });
  const running = useRef<{ id: string; connection: AbortController }>();
  const asked = useRef({ request: "", at: 0 });
  useEffect(() => () => running.current?.connection.abort(), []);

  const start = async (job: Job) => {
    const before = asked.current;
    asked.current = { request: JSON.stringify(job.request), at: performance.now() };
    const isRepeat = asked.current.request === before.request && asked.current.at - before.at < REPEAT_MILLIS;
    if (running.current || isRepeat) return undefined;
    const id = crypto.getRandomValues(new Uint32Array(2)).join("-");
    const connection = new AbortController();
    running.current = { id, connection };
    setRun({ state: "running", since: Date.now() });
    const ended = await request<SqlAnswer>("sql", {
      body: { ...job.request, id },
      timeoutMillis: TIMEOUT_MILLIS,
      signal: connection.signal,
    }).then(
      (answer): Run => ({ state: "answered", id, job, answer }),
      (failure: unknown): Run => ({ state: "failed", failure: asApiError(failure) }),
    );
    running.current = undefined;
    setRun(ended);
    return ended;
  };

  // The answer to a cancelled script says which statements have run. Only if it does not come is the connection closed.
  const cancel = () => {
    if (!running.current) return;
    const { id, connection } = running.current;
    const giveUp = () => connection.abort();
    request("sql/cancel", { body: { id } }).then(() => setTimeout(giveUp, CANCEL_MILLIS), giveUp);
  };
  return { run, start, cancel };
}
