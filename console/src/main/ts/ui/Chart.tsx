import { useLayoutEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { formatClock } from "../format";

const HEIGHT_PIXELS = 150;

/** What a chart draws. It must be a constant, because a new one builds the chart anew. */
export interface ChartKind {
  readonly labels: readonly string[];
  readonly format: (value: number) => string;
}

function optionsOf({ labels, format }: ChartKind, element: HTMLElement): uPlot.Options {
  // A function, so that each drawing takes the colours of the current theme.
  const colour =
    (name: string, alpha = "") =>
    () =>
      getComputedStyle(element).getPropertyValue(name).trim() + alpha;
  const axis = { stroke: colour("--muted"), font: "11px system-ui, sans-serif", ticks: { show: false } };
  // Without a cursor the legend shows the newest values.
  const valueAt = (plot: uPlot, series: number, index: number | null) => plot.data[series]?.[index ?? plot.data[0].length - 1];
  const clock = (seconds: number) => formatClock(new Date(seconds * 1000));
  return {
    width: element.clientWidth,
    height: HEIGHT_PIXELS,
    padding: [8, 24, 0, 0],
    cursor: { y: false, drag: { x: false, y: false }, points: { show: false } },
    scales: { y: { range: (_plot, _min, max) => [0, max > 0 ? max * 1.15 : 1] } },
    axes: [
      { ...axis, size: 26, space: 90, grid: { show: false }, values: (_plot, times) => times.map(clock) },
      { ...axis, size: 66, grid: { stroke: colour("--line"), width: 1 }, values: (_plot, values) => values.map(format) },
    ],
    series: [
      { label: "Time", value: (plot, _value, series, index) => clock(valueAt(plot, series, index) ?? Date.now() / 1000) },
      ...labels.map((label, i): uPlot.Series => ({
        label,
        width: 1.75,
        stroke: colour(`--series-${i + 1}`),
        fill: colour(`--series-${i + 1}`, "1a"),
        points: { size: 3, show: false, filter: (plot, series) => isolatedPoints(plot.data[series] ?? []) },
        value: (plot, _value, series, index) => {
          const value = valueAt(plot, series, index);
          return value === null || value === undefined ? "–" : format(value);
        },
      })),
    ],
  };
}

/** The indexes of values between two gaps, which no line would show. */
function isolatedPoints(values: ArrayLike<number | null | undefined>): number[] {
  const present = (i: number) => typeof values[i] === "number";
  return Array.from(values, (_value, i) => i).filter((i) => present(i) && !present(i - 1) && !present(i + 1));
}

/** Lines over time. `data` has the times in seconds, and then the values of each line; null is a gap. */
export function Chart({ kind, data }: { kind: ChartKind; data: uPlot.AlignedData }) {
  const element = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>();
  useLayoutEffect(() => {
    const parent = element.current;
    if (!parent) return;
    const created = new uPlot(optionsOf(kind, parent), [[], ...kind.labels.map(() => [])], parent);
    const size = new ResizeObserver(() => created.setSize({ width: parent.clientWidth, height: HEIGHT_PIXELS }));
    const theme = new MutationObserver(() => created.redraw());
    size.observe(parent);
    theme.observe(document.documentElement, { attributeFilter: ["data-theme"] });
    plot.current = created;
    return () => {
      size.disconnect();
      theme.disconnect();
      created.destroy();
    };
  }, [kind]);
  useLayoutEffect(() => plot.current?.setData(data), [kind, data]);
  return <div ref={element} class="chart" />;
}
