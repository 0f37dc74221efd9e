/** The JSON of the node's routes under `api/`. Times are milliseconds since 1970 unless they are text. */

export type ReadLevel = "local" | "leader" | "linearizable";

export interface Session {
  readonly role: string;
  readonly node: number;
  readonly clusterId: string;
  readonly version: string;
  readonly defaultDatabase: string;
  readonly defaultReadLevel: ReadLevel;
}

/** The cluster as the node `self` sees it. */
export interface Cluster {
  readonly time: number;
  readonly self: number;
  readonly clusterUid: string;
  readonly leader: number | null;
  readonly configuration: Configuration;
  readonly nodes: readonly ClusterNode[];
  readonly events: readonly ClusterEvent[];
}

export interface Configuration {
  readonly id: number;
  readonly nextMemberId: number;
  readonly prepareQuorum: number;
  readonly acceptQuorum: number;
  readonly members: readonly Member[];
}

export interface Member {
  readonly memberId: number;
  readonly incarnation: string;
  readonly address: string;
  readonly priority: number;
}

/** A member, learner or read replica. The report of an unreachable node is its last one. */
export interface ClusterNode {
  readonly id: number;
  readonly member: boolean;
  readonly reachable: boolean;
  readonly report: Report | null;
}

export interface Report {
  readonly role: "leader" | "follower" | "learner" | "reader";
  readonly leader: number | null;
  readonly address: string;
  readonly incarnation: string;
  readonly httpPort: number;
  readonly location: string;
  readonly version: string;
  readonly uptimeSeconds: number;
  readonly postgres: "starting" | "standby" | "promoting" | "primary" | "rejoining";
  readonly problem: string | null;
  /** Conditions that need a person, although the node serves. */
  readonly warnings: readonly { readonly kind: string; readonly message: string }[];
  readonly draining: boolean;
  readonly caughtUp: boolean;
  readonly links: readonly number[];
  readonly decidedIndex: number;
  readonly lagEntries: number;
  readonly lagBytes: number;
  readonly sqlConnections: number;
  readonly backends: number;
  readonly waitingForBackend: number;
  readonly pinnedSessions: number;
  /** The gateways that are connected to the node, and their SQL clients. */
  readonly gateways: number;
  readonly gatewayClients: number;
  readonly slots: readonly Slot[];
  readonly history: History;
}

/** A logical replication slot. It has no lag if it no longer exists, and the cause of a loss for an hour. */
export interface Slot {
  readonly name: string;
  readonly lagBytes: number | null;
  readonly loss: string | null;
}

/** Samples of one node's clients, as columns. All nodes sample at the same times. A latency is null without a request. */
export interface History {
  readonly time: readonly number[];
  readonly writesPerSecond: readonly number[];
  readonly readsPerSecond: readonly number[];
  readonly errorsPerSecond: readonly number[];
  readonly writeMillisP50: readonly (number | null)[];
  readonly writeMillisP99: readonly (number | null)[];
  readonly readWaitMillisP99: readonly (number | null)[];
}

export interface ClusterEvent {
  readonly time: number;
  readonly warning: boolean;
  readonly text: string;
}

export interface SqlRequest {
  readonly sql: string;
  readonly database: string;
  readonly readLevel: ReadLevel;
  readonly id?: string;
  readonly rowsMax?: number;
}

/** What has become of a statement when its script is over. */
export type Outcome = "committed" | "prepared" | "undone" | "failed" | "unknown" | "not_run";

/** The results of the statements that succeeded, the outcomes of all, and the error of the first that failed. */
export interface SqlAnswer {
  readonly results: readonly SqlResult[];
  readonly outcomes: readonly Outcome[];
  readonly error: SqlProblem | null;
  readonly rolledBack: boolean;
  readonly millis: number;
}

export interface SqlResult {
  readonly command: string;
  readonly node: number | null;
  readonly millis: number;
  readonly columns: readonly { readonly name: string; readonly type: string }[] | null;
  readonly rows: readonly (readonly (string | null)[])[];
  readonly cut: "rows" | "bytes" | null;
  readonly notices: readonly { readonly severity: string; readonly message: string }[];
}

export interface SqlProblem {
  readonly sqlstate: string;
  readonly message: string;
  readonly detail: string | null;
  readonly hint: string | null;
  readonly statement: number;
  readonly offset: number;
}

/** `clients` are the first of `clientCount`. `gaps` are the nodes whose clients are missing. */
export interface Activity {
  readonly time: number;
  readonly servers: readonly Server[];
  readonly clients: readonly Client[];
  readonly clientCount: number;
  readonly pinnedCount: number;
  readonly gaps: readonly { readonly node: string; readonly reason: string }[];
}

/** A client's session as its node or gateway knows it. The state is null if the viewer may not see it. */
export interface Client {
  readonly node: string;
  readonly role: string;
  readonly database: string;
  readonly application: string;
  readonly clientAddress: string | null;
  readonly clientPort: number | null;
  readonly state: string | null;
  readonly statement: string | null;
  readonly statementMillis: number | null;
  readonly primaryPid: number | null;
  readonly standbyPid: number | null;
  readonly pinReason: string | null;
  readonly pinObject: string | null;
}

export interface Server {
  readonly place: "primary" | "standby";
  readonly node: number | null;
  readonly error: string | null;
  readonly sessions: readonly Backend[];
  readonly locks: readonly Lock[];
}

/** A session of PostgreSQL. Most fields are null for a session of another role, unless the viewer has `pg_monitor`. */
export interface Backend {
  readonly pid: number;
  readonly role: string | null;
  readonly database: string | null;
  readonly application: string;
  readonly state: string | null;
  readonly query: string | null;
  readonly started: string | null;
  readonly transactionSeconds: number | null;
  readonly statementSeconds: number | null;
  readonly waitEvent: string | null;
  readonly blockedBy: readonly number[];
}

/** Without a schema, `relation` is the number of a table whose name is unknown. */
export interface Lock {
  readonly pid: number | null;
  readonly type: string;
  readonly mode: string;
  readonly granted: boolean;
  readonly database: string | null;
  readonly schema: string | null;
  readonly relation: string | null;
}

/** The statistics of the nodes that have answered. A gap is a sentence about what is missing or uncertain. */
export interface Insights {
  readonly time: number;
  readonly nodes: readonly { readonly id: number; readonly statementsSince: number | null }[];
  readonly gaps: readonly string[];
  readonly databases: readonly string[];
  readonly statements: Section<Statement> & { readonly calls: number; readonly totalMillis: number; readonly hidesRoles: boolean };
  readonly indexes: Section<UnscannedIndex>;
  readonly tables: Section<OverdueTable>;
  readonly pins: Section<PinCount>;
}

export interface Section<T> {
  readonly entries: readonly T[];
  readonly gaps: readonly string[];
}

export interface Statement {
  readonly id: string;
  readonly database: string;
  readonly role: string;
  readonly text: string;
  readonly cut: boolean;
  readonly calls: number;
  readonly totalMillis: number;
  readonly maxMillis: number;
  readonly rows: number;
  readonly blocksHit: number;
  readonly blocksRead: number;
  readonly nodes: readonly { readonly node: number; readonly calls: number; readonly totalMillis: number }[];
}

/** It is `unused` only if all nodes have answered, and have counted for long enough. */
export interface UnscannedIndex {
  readonly database: string;
  readonly name: string;
  readonly table: string;
  readonly bytes: number;
  readonly unused: boolean;
  readonly countedSeconds: number;
}

export interface OverdueTable {
  readonly database: string;
  readonly name: string;
  readonly liveRows: number;
  readonly deadRows: number;
  readonly transactionIdAge: number;
  readonly needsFreezing: boolean;
  readonly vacuumedAt: number | null;
  readonly autovacuum: boolean;
}

export interface PinCount {
  readonly database: string;
  readonly reason: string;
  readonly object: string | null;
  readonly sessions: number;
}

/** The output of EXPLAIN, or the reason why there is none. */
export interface GenericPlan {
  readonly text: string;
  readonly plannedAs: string;
  readonly plan: string | null;
  readonly problem: string | null;
}

/** The state of the backups. Lists have the oldest entry first. */
export interface Backups {
  readonly enabled: boolean;
  readonly location?: string;
  readonly encrypted?: boolean;
  readonly retention?: string;
  readonly nextBackupAt?: string;
  readonly lastBackupAt?: string;
  readonly lastVerifiedAt?: string;
  readonly problem?: { readonly message: string };
  readonly wal?: { readonly lagSeconds?: number; readonly lagBytes?: number };
  readonly periods: readonly Period[];
  readonly backups: readonly BaseBackup[];
  readonly restorePoints: readonly { readonly name: string; readonly createdAt: string }[];
  readonly jobs: readonly BackupJob[];
}

export interface Period {
  readonly from: string;
  readonly until: string;
}

export interface BaseBackup {
  readonly id: string;
  readonly name?: string;
  readonly node: number;
  readonly startedAt: string;
  readonly finishedAt: string;
  readonly databaseBytes: number;
  readonly storedBytes: number;
  readonly restorable: boolean;
  readonly verification?: { readonly ok: boolean; readonly message?: string };
}

export interface BackupJob {
  readonly id: string;
  readonly kind: "backup" | "verification";
  readonly state: "waiting" | "running" | "succeeded" | "failed";
  readonly phase?: string;
  readonly doneBytes?: number;
  readonly totalBytes?: number;
}

/** `group` is the number of this cluster in a sharded database, or null. Only group 1 has sizes and moves. */
export interface Shards {
  readonly group: number | null;
  readonly groups: readonly Group[];
  readonly ranges: readonly KeyRange[];
  readonly moves: readonly Move[];
}

export interface Group {
  readonly group: number;
  readonly state: "filling" | "active" | "draining" | "removed";
  readonly ranges: number;
  readonly bytes: number;
  readonly oldestPreparedSeconds: number | null;
}

/** The keys from `lower` to below `upper`. Null is an open end. */
export interface Bounds {
  readonly lower: string | null;
  readonly upper: string | null;
}

export interface KeyRange extends Bounds {
  readonly table: string;
  readonly group: number;
  readonly bytes: number | null;
}

export interface Move extends Bounds {
  readonly id: number;
  readonly tables: string;
  readonly fromGroup: number;
  readonly toGroups: readonly number[];
  readonly state: "running" | "done" | "failed";
  readonly startedAt: string;
  readonly durationMillis: number;
  readonly pauseMillis: number | null;
  readonly error: string | null;
}
