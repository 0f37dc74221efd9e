/** The traffic of the whole cluster, from the samples of its nodes. */

import type { ClusterNode, History } from "../api/types";

type Column = (number | null)[];

/** Columns of equal length, oldest first. Rates are sums. Percentiles cannot be added, so a latency is that of the slowest node. */
export type Traffic = { readonly seconds: number[] } & Readonly<Record<Exclude<keyof History, "time">, Column>>;

// A node's report is up to a few seconds old. One that is older than this does not hold the graphs back.
const DELAY_MILLIS_MAX = 6000;

/** Combines the samples. The newest are left out until all nodes have sent them, because their sum would look like a drop. */
export function trafficOf(nodes: readonly ClusterNode[]): Traffic {
  const histories = nodes.flatMap(({ report }) => (report ? [report.history] : []));
  const ends = histories.flatMap((history) => history.time.slice(-1));
  const newest = Math.max(...ends);
  const until = Math.min(...ends.filter((end) => end >= newest - DELAY_MILLIS_MAX));
  const times = [...new Set(histories.flatMap((history) => history.time))].filter((time) => time <= until && time > until - 300_000);
  times.sort((a, b) => a - b);
  const combined = (name: keyof History, combine: (a: number, b: number) => number): Column => {
    const byTime = new Map<number, number>();
    for (const history of histories) {
      history.time.forEach((time, i) => {
        const value = history[name][i];
        if (typeof value === "number") byTime.set(time, combine(byTime.get(time) ?? 0, value));
      });
    }
    return times.map((time) => byTime.get(time) ?? null);
  };
  const sum = (a: number, b: number) => a + b;
  return {
    seconds: times.map((time) => time / 1000),
    writesPerSecond: combined("writesPerSecond", sum),
    readsPerSecond: combined("readsPerSecond", sum),
    errorsPerSecond: combined("errorsPerSecond", sum),
    writeMillisP50: combined("writeMillisP50", Math.max),
    writeMillisP99: combined("writeMillisP99", Math.max),
    readWaitMillisP99: combined("readWaitMillisP99", Math.max),
  };
}
