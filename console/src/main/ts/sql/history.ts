/** The scripts that a role has run in this browser. */

import { recall, remember } from "../storage.ts";

/** A script that was run. `at` is in milliseconds since 1970. */
export interface HistoryEntry {
  readonly script: string;
  readonly database: string;
  readonly at: number;
  readonly failed: boolean;
}

const ENTRIES_MAX = 100;
const SCRIPT_LENGTH_MAX = 20_000;

/** Whether a script may be written to the browser's storage: it is short, and does not look as if it had a password. */
export function mayBeStored(script: string): boolean {
  return script.length <= SCRIPT_LENGTH_MAX && !/password|:\/\/[^\s/@]+:[^\s/@]+@/i.test(script);
}

/** The history with the entry in front, and without an earlier run of the same script. */
export function withEntry(history: readonly HistoryEntry[], entry: HistoryEntry): HistoryEntry[] {
  const others = history.filter((old) => old.script !== entry.script || old.database !== entry.database);
  return [entry, ...others].slice(0, ENTRIES_MAX);
}

function isEntry(value: unknown): value is HistoryEntry {
  const entry = value as Partial<HistoryEntry> | null;
  return typeof entry?.script === "string" && typeof entry.database === "string" && typeof entry.at === "number";
}

/** The stored history of a role, newest first. A damaged one counts as empty. */
export function loadHistory(role: string): HistoryEntry[] {
  try {
    const stored: unknown = JSON.parse(recall("localStorage", `history.${role}`) ?? "[]");
    return Array.isArray(stored) ? stored.filter(isEntry) : [];
  } catch {
    return [];
  }
}

/** Stores the entries that may be stored. The others last as long as the page. */
export function saveHistory(role: string, history: readonly HistoryEntry[]): void {
  remember("localStorage", `history.${role}`, JSON.stringify(history.filter((entry) => mayBeStored(entry.script))));
}
