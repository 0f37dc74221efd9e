import { useCallback } from "preact/hooks";
import { administer } from "../api/client";
import { useAction, usePoll } from "../api/hooks";
import type { BackupJob, Backups, BaseBackup } from "../api/types";
import { nameOf } from "../cluster/nodes";
import { pauseOf } from "../cluster/pace";
import { formatBytes, formatDuration, formatUtc } from "../format";
import { Badge, Card, DataTable, Empty, Figure, Notice } from "../ui/layout";

const PAUSE = pauseOf(3);

const utc = (time: string) => formatUtc(new Date(time));
const ago = (time: string | undefined) =>
  time ? `${formatDuration(Math.max(1, Math.round((Date.now() - Date.parse(time)) / 1000)) * 1000)} ago` : "Never";

function Figures({ status }: { status: Backups }) {
  const { wal, backups, nextBackupAt } = status;
  return (
    <dl class="figures">
      <Figure
        label="Last backup"
        value={ago(status.lastBackupAt)}
        note={nextBackupAt ? `next ${utc(nextBackupAt)}` : "none is scheduled"}
      />
      <Figure label="Last verification" value={ago(status.lastVerifiedAt)} note="a trial restore" />
      <Figure
        label="Lag of the archive"
        value={wal?.lagSeconds === undefined ? "–" : formatDuration(wal.lagSeconds * 1000)}
        note={`${formatBytes(wal?.lagBytes ?? 0)} of WAL not stored`}
      />
      <Figure
        label="Size of the backups"
        value={formatBytes(backups.reduce((sum, backup) => sum + backup.storedBytes, 0))}
        note={`${status.encrypted ? "encrypted" : "not encrypted"}, kept for ${status.retention ?? "–"}`}
      />
    </dl>
  );
}

function Periods({ periods, backups }: Backups) {
  const [first, last] = [periods[0], periods.at(-1)];
  if (!first || !last) return <Empty>Nothing can be restored until the first backup is complete.</Empty>;
  const start = Date.parse(first.from);
  const percent = (time: string) =>
    Math.max(0, Math.min(100, (100 * (Date.parse(time) - start)) / Math.max(1, Date.parse(last.until) - start)));
  return (
    <>
      <div class="timeline" aria-hidden="true">
        {periods.map(({ from, until }) => (
          <span key={from} class="period" style={{ left: `${percent(from)}%`, right: `${100 - percent(until)}%` }} />
        ))}
        {backups.map(({ id, finishedAt }) => (
          <span key={id} class="mark" title={`Backup ${id}`} style={{ left: `${percent(finishedAt)}%` }} />
        ))}
      </div>
      {periods.map(({ from, until }) => (
        <p key={from}>
          Any moment from <strong>{utc(from)}</strong> to <strong>{utc(until)}</strong>
        </p>
      ))}
    </>
  );
}

function Progress({ job }: { job: BackupJob }) {
  const label = `${job.kind === "backup" ? "Backup" : "Verification"}: ${job.phase ?? job.state}`;
  return (
    <label class="job">
      {label} {job.totalBytes ? <progress value={job.doneBytes ?? 0} max={job.totalBytes} /> : <progress />}
    </label>
  );
}

function BackupRow({ backup }: { backup: BaseBackup }) {
  const { verification } = backup;
  return (
    <tr>
      <th scope="row">
        <code>{backup.id}</code>
        <div class="muted">{backup.name}</div>
      </th>
      <td>{utc(backup.finishedAt)}</td>
      <td>{formatDuration(Date.parse(backup.finishedAt) - Date.parse(backup.startedAt))}</td>
      <td>{nameOf(backup.node)}</td>
      <td>{formatBytes(backup.databaseBytes)}</td>
      <td>{formatBytes(backup.storedBytes)}</td>
      <td>
        {!backup.restorable && <Badge tone="bad">WAL is missing</Badge>}
        {backup.restorable && !verification && <Badge tone="neutral">Not verified</Badge>}
        {backup.restorable && verification && (
          <Badge tone={verification.ok ? "good" : "bad"}>{verification.ok ? "Verified" : "Verification failed"}</Badge>
        )}
        {verification?.ok === false && <div class="problem">{verification.message}</div>}
      </td>
    </tr>
  );
}

/** The backups, and the period that can be restored. */
export function BackupsPage({ token, onForget }: { token: string; onForget: () => void }) {
  const load = useCallback(() => administer<Backups>(token, "backups"), [token]);
  const { value: status, failure, refresh } = usePoll(load, PAUSE);
  const starting = useAction();
  const problem = starting.failure ?? failure ?? status?.problem;
  const notice = problem && (
    <Notice tone="bad">
      {problem.message} {failure?.code === "unauthorized" && <button onClick={onForget}>Enter the token again</button>}
    </Notice>
  );
  if (!status) return notice ?? <Empty>Loading …</Empty>;
  if (!status.enabled) {
    return (
      <Notice tone="warning">
        <strong>This cluster takes no backups.</strong> Set <code>omnisql.backup.location</code> on all nodes, or <code>spec.backup</code>{" "}
        on Kubernetes.
      </Notice>
    );
  }
  const jobs = status.jobs.filter((job) => job.state === "waiting" || job.state === "running");
  const start = () => starting.start(() => administer(token, "backups", {}).then(refresh));
  return (
    <>
      {notice}
      <Figures status={status} />
      <Card title="Period that can be restored" aside={<code class="muted">{status.location}</code>}>
        <Periods {...status} />
        {status.restorePoints.map(({ name, createdAt }) => (
          <p key={name}>
            Restore point <code>{name}</code> <span class="muted">{utc(createdAt)}</span>
          </p>
        ))}
      </Card>
      <Card
        title="Base backups"
        aside={
          <button class="primary" aria-disabled={starting.busy} disabled={jobs.some((job) => job.kind === "backup")} onClick={start}>
            Back up now
          </button>
        }
      >
        {jobs.map((job) => (
          <Progress key={job.id} job={job} />
        ))}
        {status.backups.length === 0 ? (
          <Empty>No backup is complete yet.</Empty>
        ) : (
          <DataTable label="Base backups" headings={["Backup", "Finished", "Duration", "Taken at", "Database", "Stored", "State"]}>
            {status.backups.toReversed().map((backup) => (
              <BackupRow key={backup.id} backup={backup} />
            ))}
          </DataTable>
        )}
      </Card>
    </>
  );
}
