/** The cards about indexes, vacuum and pins. */

import type { OverdueTable, PinCount, Section, UnscannedIndex } from "../api/types";
import { formatBytes, formatCount, formatDuration, formatRate } from "../format";
import { describePin } from "../pins";
import { Badge, Card, DataTable, Empty } from "../ui/layout";
import { Gaps } from "./Gaps";

/** The indexes that no node has scanned. */
export function Indexes({ entries, gaps }: Section<UnscannedIndex>) {
  return (
    <Card title="Indexes without a scan" aside={<span class="muted">except those of constraints</span>}>
      <Gaps gaps={gaps} />
      {entries.length === 0 ? (
        <Empty>None was found.</Empty>
      ) : (
        <DataTable label="Indexes" layout="indexes" headings={["Index", "Size", "Verdict"]}>
          {entries.map(({ database, name, table, bytes, unused, countedSeconds }, i) => (
            <tr key={i}>
              <th scope="row">
                <code>{name}</code>
                <div class="muted">
                  {database} · on {table}
                </div>
              </th>
              <td>{formatBytes(bytes)}</td>
              <td>
                <Badge tone={unused ? "warning" : "neutral"}>{unused ? "unused" : "not certain"}</Badge>
                <div class="muted">none in {formatDuration(countedSeconds * 1000)}</div>
              </td>
            </tr>
          ))}
        </DataTable>
      )}
    </Card>
  );
}

/** The tables that are past a threshold of autovacuum. */
export function Tables({ entries, gaps, now }: Section<OverdueTable> & { now: number }) {
  return (
    <Card title="Tables that vacuum has not reached">
      <Gaps gaps={gaps} />
      {entries.length === 0 ? (
        <Empty>None was found.</Empty>
      ) : (
        <DataTable label="Tables" layout="tables" headings={["Table", "Dead rows", "Last vacuum"]}>
          {entries.map((table, i) => (
            <tr key={i}>
              <th scope="row">
                <code>{table.name}</code>
                <div class="muted">
                  {table.database} {!table.autovacuum && <Badge tone="warning">autovacuum is off</Badge>}{" "}
                  {table.needsFreezing && <Badge tone="bad">not frozen for {formatRate(table.transactionIdAge)} transactions</Badge>}
                </div>
              </th>
              <td>
                {formatCount(table.deadRows)}
                <div class="muted">{formatCount(table.liveRows)} live</div>
              </td>
              <td>{table.vacuumedAt === null ? "none seen" : `${formatDuration(Math.max(0, now - table.vacuumedAt))} ago`}</td>
            </tr>
          ))}
        </DataTable>
      )}
    </Card>
  );
}

/** The code that pins most sessions. */
export function Pins({ entries, gaps }: Section<PinCount>) {
  return (
    <Card title="What pins sessions" aside={<span class="muted">a failover ends these</span>}>
      <Gaps gaps={gaps} />
      {entries.length === 0 ? (
        <Empty>No pinned session was found.</Empty>
      ) : (
        <DataTable label="Pins" layout="pins" headings={["Code", "Sessions"]}>
          {entries.map(({ database, reason, object, sessions }, i) => (
            <tr key={i}>
              <th scope="row">
                {object === null ? "The session itself" : <code>{object}</code>}
                <div class="muted">
                  {database} · {describePin(reason)}
                </div>
              </th>
              <td>{formatCount(sessions)}</td>
            </tr>
          ))}
        </DataTable>
      )}
    </Card>
  );
}
