const PATHS = {
  cluster:
    "M9.5 5a2.5 2.5 0 1 0 5 0 2.5 2.5 0 1 0-5 0M2.5 18a2.5 2.5 0 1 0 5 0 2.5 2.5 0 1 0-5 0M16.5 18a2.5 2.5 0 1 0 5 0 2.5 2.5 0 1 0-5 0M10.7 7.5l-4.4 8M13.3 7.5l4.4 8M8 18h8",
  shards: "M3 5h5v14H3zM11 5h10v5.5H11zM11 13.5h10V19H11z",
  sql: "M3 5h18v14H3zM7 9.5l3 2.5-3 2.5M12.5 15H17",
  activity: "M2 13h4l3-8 5 14 3-8 1 2h4",
  insights: "M3 10.5a7.5 7.5 0 1 0 15 0 7.5 7.5 0 1 0-15 0M16 16l5 5M7.5 13v-2M10.5 13V7.5M13.5 13V9.5",
  backups: "M3 4h18v5H3zM5 9v11h14V9M10 13h4",
  administration: "M3 7h9M18 7h3M3 17h3M12 17h9M12 7a3 3 0 1 0 6 0 3 3 0 1 0-6 0M6 17a3 3 0 1 0 6 0 3 3 0 1 0-6 0",
  theme: "M4 12a8 8 0 1 0 16 0 8 8 0 1 0-16 0M12 4v16M12 9l5-3M12 14l7.5-4.5M12 19l8-5",
  logout: "M10 4H5v16h5M10 12h11M17 8l4 4-4 4",
  run: "M7 5l12 7-12 7z",
  stop: "M6 6h12v12H6z",
  download: "M12 4v11M7.5 11l4.5 4.5 4.5-4.5M5 20h14",
  refresh: "M19.5 14A8 8 0 1 1 18 7l2 2M20 4v5h-5",
  table: "M4 5h16v14H4zM4 10h16M10 10v9",
  view: "M2 12c5-8.5 15-8.5 20 0-5 8.5-15 8.5-20 0M9.5 12a2.5 2.5 0 1 0 5 0 2.5 2.5 0 1 0-5 0",
} as const;

/** The name of an icon. */
export type IconName = keyof typeof PATHS;

/** A decorative icon in the colour of the text. */
export function Icon({ name }: { name: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}
