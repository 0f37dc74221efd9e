/** Numbers, sizes and times as people read them. */

const integers = new Intl.NumberFormat("en-US", { maximumFractionDigits: 0 });
const threeDigits = new Intl.NumberFormat("en-US", { maximumSignificantDigits: 3 });
const compact = new Intl.NumberFormat("en-US", { notation: "compact", maximumSignificantDigits: 3 });

/** "12,345" */
export function formatCount(count: number): string {
  return integers.format(count);
}

/** "1 row", "2 rows" */
export function countOf(count: number, singular: string, plural = `${singular}s`): string {
  return `${formatCount(count)} ${count === 1 ? singular : plural}`;
}

/** "0.5", "12.3K" */
export function formatRate(rate: number): string {
  return compact.format(rate);
}

/** "512 B", "1.5 MiB" */
export function formatBytes(bytes: number): string {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${threeDigits.format(bytes / 1024 ** power)} ${units[power] ?? ""}`;
}

/** "1.25 ms", "3.2 s", "4 min 10 s", "2 h 5 min", "3 d 1 h" */
export function formatDuration(millis: number): string {
  if (millis < 999.5) return `${threeDigits.format(millis)} ms`;
  if (millis < 60_000) return `${threeDigits.format(millis / 1000)} s`;
  const seconds = Math.floor(millis / 1000);
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  if (hours === 0) return `${minutes} min ${seconds % 60} s`;
  if (hours < 24) return `${hours} h ${minutes % 60} min`;
  return `${Math.floor(hours / 24)} d ${hours % 24} h`;
}

/** "14:05:09", in the time zone of the browser. */
export function formatClock(time: Date): string {
  return time.toLocaleTimeString("en-GB");
}

/** "2026-03-01 13:05:09 UTC" */
export function formatUtc(time: Date): string {
  return `${time.toISOString().slice(0, 19).replace("T", " ")} UTC`;
}
