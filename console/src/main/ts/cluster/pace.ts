/** How often the pages ask their node. On a busy cluster they leave the processors to its clients. */

import type { Cluster } from "../api/types";
import { healthOf } from "./nodes";
import { trafficOf } from "./traffic";

/** Returns the milliseconds until the next request. */
export type Pause = () => number;

/** The pauses of the picture of the cluster, of the state in the header of the other pages, and of the activity. */
export type Pace = Readonly<Record<"cluster" | "header" | "activity", Pause>>;

const BUSY_REQUESTS_PER_SECOND = 50;
const RECENT_SAMPLES = 5;

/** A pause of this length. */
export const pauseOf = (seconds: number) => () => seconds * 1000;

// All open pages ask at the same moment, so the node makes one answer for them.
const untilMultipleOf = (seconds: number) => () => seconds * 1000 - (Date.now() % (seconds * 1000));

export const QUICK: Pace = { cluster: pauseOf(2), header: pauseOf(5), activity: pauseOf(3) };

export const SLOW: Pace = { cluster: untilMultipleOf(10), header: untilMultipleOf(30), activity: untilMultipleOf(30) };

/** Slow only while the cluster is healthy and busy: whoever watches a failure needs the news at once. */
export function paceOf(cluster: Cluster): Pace {
  if (healthOf(cluster).tone !== "good") return QUICK;
  const { readsPerSecond, writesPerSecond } = trafficOf(cluster.nodes);
  const recent = [...readsPerSecond.slice(-RECENT_SAMPLES), ...writesPerSecond.slice(-RECENT_SAMPLES)];
  const rate = recent.reduce<number>((sum, sample) => sum + (sample ?? 0), 0) / RECENT_SAMPLES;
  return rate >= BUSY_REQUESTS_PER_SECOND ? SLOW : QUICK;
}
