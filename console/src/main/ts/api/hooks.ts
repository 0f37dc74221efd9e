/** Requests as state of a component. */

import { useEffect, useState } from "preact/hooks";
import { asApiError, type ApiError } from "./client";

/** The last value that was loaded, and the failure of the last attempt. */
export interface Polled<T> {
  readonly value?: T | undefined;
  readonly failure?: ApiError | undefined;
}

/** Loads a value again and again, one request at a time and only while the tab is visible. A new argument and `refresh` start at once. */
export function usePoll<T>(load: () => Promise<T>, pauseMillis: () => number): Polled<T> & { readonly refresh: () => void } {
  const [round, setRound] = useState(0);
  const [polled, setPolled] = useState<Polled<T>>({});
  useEffect(() => {
    let stopped = false;
    let timer: number | undefined;
    const poll = async () => {
      try {
        if (document.hidden) return;
        const value = await load();
        if (!stopped) setPolled({ value });
      } catch (failure) {
        if (!stopped) setPolled(({ value }) => ({ value, failure: asApiError(failure) }));
      } finally {
        if (!stopped) timer = window.setTimeout(() => void poll(), document.hidden ? 500 : pauseMillis());
      }
    };
    void poll();
    return () => {
      stopped = true;
      clearTimeout(timer);
    };
  }, [load, pauseMillis, round]);
  return { ...polled, refresh: () => setRound((old) => old + 1) };
}

/** Loads a value once, and again for a new argument and at `refresh`. A failure replaces the value. */
export function useLoad<T>(load: () => Promise<T>): Polled<T> & { readonly busy: boolean; readonly refresh: () => void } {
  const [round, setRound] = useState(0);
  const [loaded, setLoaded] = useState<Polled<T> & { readonly busy: boolean }>({ busy: true });
  useEffect(() => {
    let stopped = false;
    setLoaded(({ value }) => ({ value, busy: true }));
    load().then(
      (value) => stopped || setLoaded({ value, busy: false }),
      (failure: unknown) => stopped || setLoaded({ failure: asApiError(failure), busy: false }),
    );
    return () => {
      stopped = true;
    };
  }, [load, round]);
  return { ...loaded, refresh: () => setRound((old) => old + 1) };
}

/** Something that a user starts, at most once at a time. */
export interface Action {
  readonly busy: boolean;
  readonly failure: ApiError | undefined;
  readonly start: (work: () => Promise<unknown>) => void;
}

/** Tracks whether an action runs, and why its last attempt failed. */
export function useAction(): Action {
  const [state, setState] = useState<"busy" | ApiError>();
  const start = (work: () => Promise<unknown>) => {
    if (state === "busy") return;
    setState("busy");
    work().then(
      () => setState(undefined),
      (failure: unknown) => setState(asApiError(failure)),
    );
  };
  return { busy: state === "busy", failure: state === "busy" ? undefined : state, start };
}
