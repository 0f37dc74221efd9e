---
openapi: 3.1.0
components:
  schemas:
    Ballot:
      type: object
      properties:
        configurationId:
          type: integer
          format: int64
        number:
          type: integer
          format: int64
        priority:
          type: integer
          format: int32
        node:
          type: integer
          format: int64
    Column:
      type: object
      properties:
        name:
          type: string
        type:
          type: string
          description: "Name of a built-in type, otherwise \"other\"."
          examples:
          - int4
        type_oid:
          type: integer
          format: int64
          description: PostgreSQL's object id of the type.
          examples:
          - 23
    Configuration:
      type: object
      properties:
        id:
          type: integer
          format: int64
        members:
          type: array
          items:
            type: integer
            format: int64
        prepareQuorum:
          type: integer
          format: int32
        acceptQuorum:
          type: integer
          format: int32
    Elections:
      type: object
      properties:
        timeoutMillis:
          type: integer
          format: int64
          description: "The election timeout in force: from one to ten times the configured\
            \ one."
        recent:
          type: integer
          format: int32
          description: Elections and handovers that this node has seen in the last
            ten minutes.
        overloaded:
          type: boolean
          description: Whether this node lacks processor time.
    Error:
      type: object
      description: An error with the fields of PostgreSQL.
      properties:
        sqlstate:
          type: string
          examples:
          - "23505"
        message:
          type: string
        detail:
          type: string
        hint:
          type: string
        position:
          type: string
          description: "Position of the error in the statement, in characters from\
            \ 1."
        constraint:
          type: string
          description: The constraint that was violated.
        statement_index:
          type: integer
          format: int32
          description: "Index of the failed statement, from 0. Missing if no statement\
            \ failed."
    ErrorResponse:
      description: The request failed. The outcome says whether it had an effect.
      type: object
      properties:
        outcome:
          $ref: "#/components/schemas/Outcome"
        error:
          $ref: "#/components/schemas/Error"
    Gateways:
      type: object
      properties:
        connected:
          type: integer
          format: int32
        clients:
          type: integer
          format: int32
          description: The SQL clients of all of them.
    Log:
      type: object
      properties:
        compactedIndex:
          type: integer
          format: int64
          description: Number of entries that were removed from the beginning of the
            log.
        retainedBytes:
          type: integer
          format: int64
          description: Approximate size of the remaining entries.
        diskBytes:
          type: integer
          format: int64
          description: Size of the log's files on the disk.
    NodeStatus:
      description: "State of this node. Each index is a number of log entries, counted\
        \ from the beginning."
      type: object
      properties:
        node:
          type: integer
          format: int64
          description: This node's id.
          examples:
          - 1
        clusterId:
          type: string
        location:
          type: string
          description: Zone or region.
        role:
          type: string
          description: "leader: decides log entries; reader: a read replica; starting:\
            \ the replication protocol does not run yet."
          enum:
          - leader
          - follower
          - learner
          - reader
          - starting
        leader:
          type:
          - integer
          - "null"
          format: int64
          description: "Id of the leader that this node follows, or null if it knows\
            \ none."
        phase:
          type: string
          description: Phase of the round.
          enum:
          - none
          - prepare
          - accept
          - recover
        acceptedIndex:
          type: integer
          format: int64
          description: Number of stored log entries.
        decidedIndex:
          type: integer
          format: int64
          description: Number of log entries that this node knows as decided.
        appliedIndex:
          type: integer
          format: int64
          description: Number of log entries whose WAL this node's PostgreSQL has
            applied.
        roundStartIndex:
          type: integer
          format: int64
          description: Length of the log that this node adopted as leader.
        happy:
          type: boolean
          description: Whether the node is connected to a quorum that agrees on a
            leader.
        ballot:
          $ref: "#/components/schemas/Ballot"
          description: Highest ballot that this node has promised.
          type: object
        configuration:
          $ref: "#/components/schemas/Configuration"
        peers:
          type: array
          items:
            $ref: "#/components/schemas/Peer"
        postgres:
          $ref: "#/components/schemas/Postgres"
        log:
          $ref: "#/components/schemas/Log"
        snapshot:
          $ref: "#/components/schemas/Snapshot"
        waiting:
          $ref: "#/components/schemas/Waiting"
        versions:
          $ref: "#/components/schemas/Versions"
        uptimeSeconds:
          type: integer
          format: int64
        replication:
          $ref: "#/components/schemas/Replication"
        warnings:
          type: array
          items:
            $ref: "#/components/schemas/Warning"
          description: "Conditions that need a person, although the node serves."
        gateways:
          $ref: "#/components/schemas/Gateways"
        elections:
          $ref: "#/components/schemas/Elections"
    Notice:
      type: object
      properties:
        severity:
          type: string
        sqlstate:
          type: string
        message:
          type: string
    Outcome:
      description: "not_done: no effect, so it can be repeated; unknown: it may have\
        \ an effect, now or later"
      type: string
      enum:
      - done
      - not_done
      - unknown
    Peer:
      type: object
      properties:
        node:
          type: integer
          format: int64
        connected:
          type: boolean
          description: Whether the peer answered the last heartbeat.
        acceptedIndex:
          type:
          - integer
          - "null"
          format: int64
          description: Number of entries that it has stored. Only known to the leader.
        lag:
          type:
          - integer
          - "null"
          format: int64
          description: Number of entries that it lacks. Only known to the leader.
    Postgres:
      type: object
      properties:
        ready:
          type: boolean
        applier:
          type: string
          description: "Whether decided WAL reaches PostgreSQL; retrying: see replication.problem;\
            \ stopped: the node is rejoining."
          enum:
          - starting
          - running
          - retrying
          - stopped
        durableAppliedIndex:
          type: integer
          format: int64
          description: Number of applied entries whose effect survives a power failure.
        sqlPortOpen:
          type: boolean
        sqlConnections:
          type: integer
          format: int32
        backends:
          type: integer
          format: int32
          description: "Backends that those clients have, at the primary and at this\
            \ node's standby."
        waitingForBackend:
          type: integer
          format: int32
          description: Their requests and logins that wait for a backend.
    Replication:
      type: object
      description: "This node's PostgreSQL and the decided WAL. Positions are LSNs,\
        \ in bytes."
      properties:
        activity:
          type: string
          description: "What PostgreSQL does; rejoining: its data are being rewound\
            \ or replaced by a snapshot."
          enum:
          - starting
          - standby
          - promoting
          - primary
          - rejoining
        canLead:
          type: boolean
          description: Whether this node's data allow it to run the primary.
        problem:
          type:
          - string
          - "null"
          description: "Why this node cannot do its job, or null if it can."
        timeline:
          type: integer
          format: int32
          description: The last timeline of the decided WAL; 0 in a new cluster.
        decidedPosition:
          type: integer
          format: int64
          description: The end of the decided WAL.
        appliedPosition:
          type: integer
          format: int64
          description: The position up to which this node's PostgreSQL has applied
            the decided WAL.
    Result:
      description: Result of one statement.
      type: object
      properties:
        command:
          type: string
          description: Command tag of PostgreSQL.
          examples:
          - INSERT 0 1
        columns:
          type: array
          items:
            $ref: "#/components/schemas/Column"
          description: Missing if the statement returns no rows.
        rows:
          description: "Integers, floats and numerics are exact JSON numbers (NaN\
            \ and Infinity are strings), booleans are true and false, json and jsonb\
            \ are embedded, NULL is null, all other types are PostgreSQL's text."
          type: array
          examples:
          - - - 1
              - a
              - null
          items:
            type: array
            items: {}
        notices:
          type: array
          items:
            $ref: "#/components/schemas/Notice"
          description: Notices and warnings. Missing if there are none.
    Snapshot:
      type: object
      properties:
        taking:
          type: boolean
          description: Whether this node is taking a snapshot.
        servedBytes:
          type: integer
          format: int64
          description: Bytes taken so far of the snapshot for peers.
        fetching:
          type: boolean
          description: Whether this node waits for a snapshot of another node.
        fetchedBytes:
          type: integer
          format: int64
          description: Bytes received so far.
    SqlRequest:
      description: Either sql (with parameters) or statements. All statements of a
        request are one atomic transaction.
      examples:
      - sql: "INSERT INTO kv_table VALUES ($1, $2) RETURNING key"
        parameters:
        - a
        - 1
      type: object
      properties:
        sql:
          type: string
          description: One statement.
        parameters:
          description: "Values of $1, $2, ...: null, true, false, numbers and strings;\
            \ arrays and objects are given as JSON text."
          type: array
          items: {}
        statements:
          type: array
          items:
            $ref: "#/components/schemas/Statement"
          description: Several statements. Each is an object or a text.
        read_level:
          type: string
          description: "Read level. If missing: the default of the node."
          enum:
          - local
          - leader
          - linearizable
        not_before:
          type: integer
          format: int64
          description: "Log index whose state the read must see at least: the applied_index\
            \ of a response."
        max_staleness:
          type: string
          description: "At level local, the read sees every write that was acknowledged\
            \ up to this time before the request, such as 500ms, 5s or 1m. If missing:\
            \ no limit. Other levels ignore it."
          examples:
          - 500ms
        timeout:
          type: string
          description: "Maximum time of the request, such as 5s or 1m. If missing:\
            \ the default of the node."
          examples:
          - 5s
        settings:
          type: object
          additionalProperties:
            type: string
          description: "Settings of the session in which the statements run, such\
            \ as timezone or search_path."
          examples:
          - timezone: UTC
        idempotency_key:
          type: string
          maxLength: 255
          description: The same as the header Idempotency-Key.
        database:
          type: string
          description: "The database in which the statements run. If missing: omnisql."
          examples:
          - omnisql
    SqlResponse:
      description: "All statements succeeded. Writes are decided, and applied at the\
        \ node that answers."
      type: object
      properties:
        outcome:
          $ref: "#/components/schemas/Outcome"
        results:
          type: array
          items:
            $ref: "#/components/schemas/Result"
          description: "One result for each statement, in the same order."
        applied_index:
          type: integer
          format: int64
          description: Applied index of the answering node. Send it as not_before
            to any node to see at least this state. Missing if the node could not
            determine it.
    Statement:
      type: object
      description: One statement and the values of its parameters.
      required:
      - sql
      properties:
        sql:
          type: string
        parameters:
          description: "Values of $1, $2, ...: null, true, false, numbers and strings;\
            \ arrays and objects are given as JSON text."
          type: array
          items: {}
    Versions:
      type: object
      properties:
        omnisql:
          type: string
        java:
          type: string
        postgresql:
          type: string
    Waiting:
      type: object
      properties:
        writes:
          type: integer
          format: int32
          description: Writes of this node's clients that wait for their result.
        reads:
          type: integer
          format: int32
          description: Reads that wait.
        inputs:
          type: integer
          format: int32
          description: Protocol inputs that wait for the next step.
        inputsRefused:
          type: integer
          format: int64
          description: Protocol inputs refused since the start because the queue was
            full.
    Warning:
      type: object
      properties:
        kind:
          type: string
          description: The label of the metric omnisql_warnings.
        message:
          type: string
          description: What is wrong and what to do.
    MembershipView:
      type: object
      description: What a node knows about itself and its cluster.
      properties:
        clusterUid: {type: [string, "null"], format: uuid, description: "Null until the node belongs to a cluster."}
        memberId: {type: [integer, "null"], format: int64}
        incarnation: {type: string, format: uuid, description: "Identifies its data folder."}
        state: {type: string, enum: [Joining, Learner, Reading, Voting, Retired]}
        address: {type: string, description: "Its peer address, as host:port."}
        configuration: {anyOf: [{$ref: "#/components/schemas/ClusterMembership"}, {type: "null"}]}
        leader: {type: [integer, "null"], format: int64, description: "The leader's member id, if it is known."}
        acceptedIndex: {type: integer, format: int64}
        decidedIndex: {type: integer, format: int64}
        appliedIndex: {type: integer, format: int64}
        trimmedIndex: {type: integer, format: int64}
        caughtUp: {type: boolean, description: "Whether it has applied nearly all decided entries, and keeps up."}
        lagEntries: {type: integer, format: int64, description: "Decided entries that it has not applied."}
        draining: {type: boolean}
        bootstrapped: {type: boolean, description: "Whether its cluster exists."}
        configurationConfirmed: {type: boolean, description: "Whether it leads, and no later configuration can have been accepted."}
        version: {type: string}
    ClusterMembership:
      type: object
      description: The voting members and the quorum sizes.
      properties:
        id: {type: integer, format: int64}
        nextMemberId: {type: integer, format: int64, description: "The lowest id that was never used."}
        members: {type: array, items: {$ref: "#/components/schemas/Member"}}
        prepareQuorum: {type: integer, format: int32, description: "Members that an election needs."}
        acceptQuorum: {type: integer, format: int32, description: "Members that a write needs."}
    Member:
      type: object
      required: [memberId, incarnation, address]
      properties:
        memberId: {type: integer, format: int64}
        incarnation: {type: string, format: uuid}
        address: {type: string, description: "Its peer address, as host:port."}
        priority: {type: integer, format: int32, description: "The larger one wins elections. Default: 0."}
    JoinRequest:
      type: object
      required: [clusterUid, memberId, members]
      properties:
        clusterUid: {type: string, format: uuid}
        memberId: {type: integer, format: int64, description: "At least the nextMemberId of the cluster."}
        members: {type: array, items: {type: string}, description: "Peer addresses, of which one must answer."}
    ReconfigureRequest:
      type: object
      required: [expectedConfigurationId, members]
      properties:
        expectedConfigurationId: {type: integer, format: int64, description: "The id of the configuration in force."}
        members: {type: array, items: {$ref: "#/components/schemas/Member"}, description: "All members of the next configuration."}
        prepareQuorum: {type: integer, format: int32, description: "Default: a majority."}
        acceptQuorum: {type: integer, format: int32, description: "Default: a majority."}
    PriorityRequest:
      type: object
      required: [memberId, priority]
      properties:
        memberId: {type: integer, format: int64}
        priority: {type: integer, format: int32}
    ConfigurationResult:
      type: object
      properties:
        configuration: {$ref: "#/components/schemas/ClusterMembership"}
    LeadershipRequest:
      type: object
      properties:
        memberId: {type: integer, format: int64, description: "Default: the most advanced follower."}
        immediate: {type: boolean, description: "Stop the primary without a checkpoint. Default: false."}
        force: {type: boolean, description: "End the transactions that cannot continue at the next leader. Default: false."}
    LeadershipResult:
      type: object
      properties:
        leader: {type: integer, format: int64}
    DrainRequest:
      type: object
      required: [drain]
      properties:
        drain: {type: boolean}
    PromoteRequest:
      type: object
      properties:
        force: {type: boolean, description: Gives up the WAL that cannot be read from the archive.}
    UpgradeRequest:
      type: object
      required: [version]
      properties:
        version: {type: integer, description: The new major version.}
        programsFolder: {type: string, description: "Its programs on every node; /usr/lib/postgresql/VERSION/bin by default."}
        oldProgramsFolder: {type: string, description: "The current version's programs for pg_upgrade; the leader's own by default."}
        checkOnly: {type: boolean}
        consumerTimeoutSeconds: {type: integer, minimum: 1, maximum: 3600, default: 30}
        keepLexemes: {type: boolean, description: Upgrades although some columns keep the lexemes of the old version.}
    RollbackRequest:
      type: object
      properties:
        force: {type: boolean, description: Discards all writes since the upgrade.}
    UpgradeStatus:
      type: object
      properties:
        phase:
          type: string
          enum: [NONE, CHECKING, CHECKED, REFUSED, STOPPING, CONVERTING, COPYING, ANALYZING, UPGRADED, FINISHED, ROLLING_BACK, ROLLED_BACK]
          description: Only the node that got the request knows the three phases of the checks.
        version: {type: integer, description: The major version of this node now.}
        target: {type: integer, description: "0 if there was no upgrade."}
        attempt: {type: integer, format: int64, description: Counts the upgrades that have passed their checks.}
        detail: {type: string}
        problems: {type: array, items: {type: string}, description: Why the upgrade was refused or rolled back.}
        warnings: {type: array, items: {type: string}, description: "What the upgrade will rebuild or leave to a person, or has left. Only the node that got the request knows them."}
        reversible: {type: boolean, description: Whether this node knows of no write since the upgrade.}
    ParametersRequest:
      type: object
      required: [parameters]
      properties:
        parameters: {type: object, additionalProperties: {type: string}}
    ParametersCheck:
      type: object
      properties:
        needRestart: {type: array, items: {type: string}, description: "The changed parameters that a running node does not apply."}
    DrainState:
      type: object
      properties:
        draining: {type: boolean}
        sessions: {type: integer, format: int64, description: "Client sessions that are still open."}
    RecoveryRequest:
      type: object
      required: [clusterUid]
      properties:
        clusterUid: {type: string, format: uuid, description: "Confirms which cluster is meant."}
    RecoveryResult:
      type: object
      properties:
        clusterUid: {type: string, format: uuid, description: "The uid of the new cluster."}
        provableIndex: {type: integer, format: int64, description: "The entries below it were certainly decided."}
        keptIndex: {type: integer, format: int64, description: "The entries below it are kept."}
        configuration: {$ref: "#/components/schemas/ClusterMembership"}
    SnapshotResult:
      type: object
      properties:
        appliedIndex: {type: integer, format: int64}
        taking: {type: boolean}
        bytes: {type: integer, format: int64}
    TrimResult:
      type: object
      properties:
        goal: {type: integer, format: int64, description: "The index below which the log may be trimmed."}
        trimmedIndex: {type: integer, format: int64}
    RoleRequest:
      type: object
      description: Missing attributes stay as they are.
      required: [name]
      properties:
        name: {type: string}
        present: {type: boolean, description: "False drops it. Default: true."}
        password: {type: string, format: password}
        login: {type: boolean}
        createdb: {type: boolean}
        replication: {type: boolean}
        connectionLimit: {type: integer, format: int32, description: "For each node. -1 means no limit."}
        memberOf: {type: array, items: {type: string}, description: "All roles of which it is a member."}
    SchemaRequest:
      type: object
      required: [name]
      properties:
        name: {type: string}
        present: {type: boolean, description: "False drops it. Default: true."}
        owner: {type: string, description: "Default: the first role."}
        database: {type: string, description: "Default: omnisql."}
    DatabaseRequest:
      type: object
      required: [name]
      properties:
        name: {type: string}
        present: {type: boolean, description: "False drops it. Default: true."}
        owner: {type: string}
        extensions: {type: array, items: {$ref: "#/components/schemas/Extension"}, description: "Applied in this order. Others stay as they are."}
    Extension:
      type: object
      required: [name]
      properties:
        name: {type: string}
        present: {type: boolean, description: "False drops it. Default: true."}
        version: {type: string}
        schema: {type: string}
    SuperuserRequest:
      type: object
      required: [enabled]
      properties:
        enabled: {type: boolean}
        password: {type: string, format: password, description: "Required if enabled."}
    ChangeResult:
      type: object
      properties:
        changed: {type: boolean, description: "False if the object had this state already."}
    CopyCheck:
      type: object
      properties:
        state: {type: string, enum: [none, running, intact, damaged, failed]}
        doneBytes: {type: integer, format: int64}
        totalBytes: {type: integer, format: int64}
        comparedMembers: {type: array, items: {type: integer, format: int64}}
        findings: {type: array, items: {$ref: "#/components/schemas/Finding"}}
        message: {type: [string, "null"], description: "Why the check has failed."}
    Finding:
      type: object
      properties:
        kind: {type: string, enum: [INVALID_PAGE, LOST_PAGES, MISSING_FILE, UNREADABLE]}
        file: {type: string, description: "Relative to the data directory."}
        detail: {type: string}
    BackupRequest:
      type: object
      properties:
        name: {type: string, description: "If a backup has this name already, no other is taken."}
    BackupVerificationRequest:
      type: object
      properties:
        backupId: {type: string, description: "Default: the newest backup."}
    RestorePointRequest:
      type: object
      required: [name]
      properties:
        name: {type: string}
    BackupSummary:
      type: object
      description: Unknown values are missing.
      properties:
        listed: {type: boolean, description: "Whether the leader has read the catalog of the archive."}
        problem: {$ref: "#/components/schemas/BackupProblem"}
        lastBackupAt: {type: string, format: date-time}
        nextBackupAt: {type: string, format: date-time}
        lastVerifiedAt: {type: string, format: date-time}
        nextVerificationAt: {type: string, format: date-time}
        lastStoredBytes: {type: integer, format: int64}
        wal: {$ref: "#/components/schemas/ArchivedWal"}
    BackupReport:
      type: object
      description: Each list begins with the oldest. If backups are off, it has only enabled and empty lists.
      allOf: [{$ref: "#/components/schemas/BackupSummary"}]
      properties:
        enabled: {type: boolean}
        location: {type: string}
        archive: {type: string}
        encrypted: {type: boolean}
        schedule: {type: string}
        retention: {type: string}
        verificationSchedule: {type: string}
        restorable: {$ref: "#/components/schemas/Period"}
        periods: {type: array, items: {$ref: "#/components/schemas/Period"}}
        backups: {type: array, items: {$ref: "#/components/schemas/BaseBackup"}}
        restorePoints: {type: array, items: {$ref: "#/components/schemas/RestorePoint"}}
        jobs: {type: array, items: {$ref: "#/components/schemas/BackupJob"}}
    BackupProblem:
      type: object
      properties:
        code: {type: string}
        message: {type: string}
        since: {type: string, format: date-time}
    ArchivedWal:
      type: object
      properties:
        archivedLsn: {type: string}
        archivedAt: {type: string, format: date-time, description: "When all decided WAL was last in the store."}
        lagSeconds: {type: number}
        lagBytes: {type: integer, format: int64}
    Period:
      type: object
      description: Every moment of it can be restored.
      properties:
        from: {type: string, format: date-time}
        until: {type: string, format: date-time}
    BaseBackup:
      type: object
      properties:
        id: {type: string}
        name: {type: string}
        node: {type: integer, format: int64}
        startedAt: {type: string, format: date-time}
        finishedAt: {type: string, format: date-time}
        timeline: {type: integer, format: int32}
        startLsn: {type: string}
        endLsn: {type: string}
        databaseBytes: {type: integer, format: int64}
        storedBytes: {type: integer, format: int64}
        encrypted: {type: boolean}
        restorable: {type: boolean}
        verification: {$ref: "#/components/schemas/BackupVerification"}
    BackupVerification:
      type: object
      properties:
        at: {type: string, format: date-time}
        ok: {type: boolean}
        message: {type: string}
    RestorePoint:
      type: object
      properties:
        name: {type: string}
        lsn: {type: string}
        createdAt: {type: string, format: date-time}
    BackupJob:
      type: object
      properties:
        id: {type: string}
        kind: {type: string, enum: [backup, verification]}
        name: {type: string}
        state: {type: string, enum: [waiting, running, succeeded, failed]}
        phase: {type: string}
        node: {type: integer, format: int64}
        startedAt: {type: string, format: date-time}
        finishedAt: {type: string, format: date-time}
        doneBytes: {type: integer, format: int64}
        totalBytes: {type: integer, format: int64}
        backupId: {type: string}
        message: {type: string}
    SessionList:
      type: object
      properties:
        sessions: {type: array, items: {$ref: "#/components/schemas/ListedSession"}}
        gaps: {type: array, items: {$ref: "#/components/schemas/SessionGap"}, description: The nodes whose sessions are missing.}
    ListedSession:
      type: object
      properties:
        node: {type: string, description: "The id of the client's node, or gateway HOST:PORT."}
        role: {type: string}
        roleId: {type: string}
        database: {type: string}
        application: {type: string}
        clientAddress: {type: [string, "null"]}
        clientPort: {type: [integer, "null"], format: int32}
        state: {type: [string, "null"]}
        statement: {type: [string, "null"]}
        connectedMillis: {type: [integer, "null"], format: int64}
        statementMillis: {type: [integer, "null"], format: int64}
        primaryPid: {type: [integer, "null"], format: int32}
        standbyPid: {type: [integer, "null"], format: int32}
        pinReason: {type: [string, "null"]}
        pinObject: {type: [string, "null"]}
        sharesBackend: {type: boolean, description: "Whether it has no backend, or its role and database let it give one up."}
        id: {type: [string, "null"], description: For pg_omnisql.cancel_session and pg_omnisql.terminate_session.}
        loginPid: {type: [integer, "null"], format: int32, description: The process id that the client has got at its login.}
        loginNode: {type: [integer, "null"], format: int64, description: The node at whose PostgreSQL it still has the backend of that id.}
        lastNode: {type: [integer, "null"], format: int64, description: The node at whose PostgreSQL its latest request runs or has run.}
        delaysHandover: {type: [boolean, "null"], description: Whether it has work under way that would probably not continue at the next leader.}
    SessionGap:
      type: object
      properties:
        node: {type: string}
        reason: {type: string}
    InsightsRequest:
      type: object
      properties:
        database: {type: [string, "null"], description: "The only database to report. Default: all."}
    InsightsReport:
      type: object
      description: Times are in milliseconds since 1970.
      properties:
        time: {type: integer, format: int64}
        nodes:
          type: array
          description: The nodes that have answered.
          items:
            type: object
            properties:
              id: {type: integer, format: int64}
              primary: {type: boolean}
              statementsSince: {type: [integer, "null"], format: int64}
        gaps: {$ref: "#/components/schemas/InsightsGaps"}
        databases: {type: array, items: {type: string}}
        statements:
          type: object
          properties:
            entries: {type: array, items: {$ref: "#/components/schemas/CostlyStatement"}}
            gaps: {$ref: "#/components/schemas/InsightsGaps"}
            calls: {type: integer, format: int64, description: "Of all statements, like totalMillis."}
            totalMillis: {type: number}
            hidesRoles: {type: boolean, description: "Always false with the admin token."}
        indexes:
          type: object
          properties:
            entries: {type: array, items: {$ref: "#/components/schemas/UnscannedIndex"}}
            gaps: {$ref: "#/components/schemas/InsightsGaps"}
        tables:
          type: object
          properties:
            entries: {type: array, items: {$ref: "#/components/schemas/OverdueTable"}}
            gaps: {$ref: "#/components/schemas/InsightsGaps"}
        pins:
          type: object
          properties:
            entries: {type: array, items: {$ref: "#/components/schemas/PinCount"}}
            gaps: {$ref: "#/components/schemas/InsightsGaps"}
    InsightsGaps:
      type: array
      description: Sentences that say what is missing or uncertain.
      items: {type: string}
    CostlyStatement:
      type: object
      description: One of the first 50 by total time, by mean time or by calls, with its sums over all nodes.
      properties:
        id: {type: string}
        database: {type: string}
        role: {type: string}
        text: {type: string}
        cut: {type: boolean, description: "Whether the text has more than these 2,000 characters."}
        calls: {type: integer, format: int64}
        totalMillis: {type: number}
        maxMillis: {type: number}
        rows: {type: integer, format: int64}
        blocksHit: {type: integer, format: int64}
        blocksRead: {type: integer, format: int64}
        nodes:
          type: array
          items:
            type: object
            properties:
              node: {type: integer, format: int64}
              calls: {type: integer, format: int64}
              totalMillis: {type: number}
    UnscannedIndex:
      type: object
      properties:
        database: {type: string}
        name: {type: string}
        table: {type: string}
        bytes: {type: integer, format: int64}
        unused: {type: boolean, description: "Whether all nodes have answered, and none has seen a scan for seven days."}
        countedSeconds: {type: integer, format: int64}
    OverdueTable:
      type: object
      properties:
        database: {type: string}
        name: {type: string}
        liveRows: {type: integer, format: int64}
        deadRows: {type: integer, format: int64}
        transactionIdAge: {type: integer, format: int64}
        needsFreezing: {type: boolean}
        vacuumedAt: {type: [integer, "null"], format: int64}
        autovacuum: {type: boolean}
    PinCount:
      type: object
      properties:
        database: {type: string}
        reason: {type: string}
        object: {type: [string, "null"]}
        sessions: {type: integer, format: int32}
    PlanRequest:
      type: object
      required: [id]
      properties:
        id: {type: string, pattern: "^[0-9a-f]{12}$"}
        format: {type: string, enum: [text, json], default: text}
    GenericPlan:
      type: object
      properties:
        database: {type: string}
        text: {type: string}
        plannedAs: {type: string}
        plan: {type: [string, "null"], description: "The output of EXPLAIN."}
        problem: {type: [string, "null"], description: "Why there is no plan."}
    ShardReport:
      type: object
      properties:
        group: {type: integer, format: int32}
        groups: {type: array, items: {$ref: "#/components/schemas/ShardGroup"}}
        ranges: {type: array, items: {$ref: "#/components/schemas/ShardRange"}, description: "The first 2,000, by table and key."}
        moves: {type: array, items: {$ref: "#/components/schemas/ShardMove"}, description: "The last 20, newest first."}
    ShardGroup:
      type: object
      properties:
        group: {type: integer, format: int32}
        state: {type: string}
        ranges: {type: integer, format: int64}
        bytes: {type: [integer, "null"], format: int64}
        oldestPreparedSeconds: {type: [integer, "null"], format: int64}
    ShardRange:
      type: object
      description: A null bound is an open end.
      properties:
        table: {type: string}
        lower: {type: [string, "null"]}
        upper: {type: [string, "null"]}
        group: {type: integer, format: int32}
        bytes: {type: [integer, "null"], format: int64}
    ShardMove:
      type: object
      properties:
        id: {type: integer, format: int64}
        tables: {type: string}
        lower: {type: [string, "null"]}
        upper: {type: [string, "null"]}
        fromGroup: {type: integer, format: int32}
        toGroups: {type: array, items: {type: integer, format: int32}}
        state: {type: string}
        startedAt: {type: string, format: date-time}
        durationMillis: {type: integer, format: int64}
        pauseMillis: {type: [integer, "null"], format: int64}
        error: {type: [string, "null"]}
    JoinTokenRequest:
      type: object
      properties:
        validSeconds: {type: integer, format: int64, description: "At most seven days. Default: one hour."}
    JoinTokenResult:
      type: object
      properties:
        token: {type: string}
        address: {type: string, description: "The management port that accepts the token, as host:port."}
        expiresAt: {type: string, format: date-time}
    RedeemRequest:
      type: object
      required: [address, architecture]
      properties:
        attempt: {type: string, format: uuid, description: "Lets only this machine repeat the request. Without it the member only checks the request."}
        address: {type: string, description: "The machine's peer address, as host:port."}
        architecture: {type: string, description: "Its processor, as Java's os.arch."}
        replace: {type: integer, format: int64, description: "The member whose place it takes."}
    Credentials:
      type: object
      description: The secrets of the cluster. Empty if the request has no attempt.
      properties:
        authority: {type: string, description: "In PEM."}
        authorityKey: {type: string, description: "In PEM."}
        peerSecret: {type: string}
        adminToken: {type: string}
        password: {type: string, description: "Of the first role."}
        sharedSettings: {type: array, items: {type: string}, description: "Keys of the settings that every member should have."}
    MemberIdResult:
      type: object
      properties:
        memberId: {type: integer, format: int64}
    Refusal:
      type: object
      required: [error]
      properties:
        configuration: {$ref: "#/components/schemas/ClusterMembership", description: "The one in force, for some conflicts."}
        error: {$ref: "#/components/schemas/RefusalCause"}
    RefusalCause:
      type: object
      properties:
        code: {type: string, description: "For programs, such as learner_not_ready."}
        message: {type: string}
  responses:
    Refused:
      description: "400: wrong request or unknown field; 401: wrong token; 409: conflict with the state; 503: not possible now."
      content: {application/json: {schema: {$ref: "#/components/schemas/Refusal"}}}
  securitySchemes:
    role:
      type: http
      description: "A role of the database and its password, as on the SQL port."
      scheme: basic
    adminToken:
      type: http
      description: The admin token of the node. Only the management port accepts it.
      scheme: bearer
    joinToken:
      type: http
      description: A token from /admin/v1/join-tokens.
      scheme: bearer
tags:
- name: Administration
- name: SQL
paths:
  /v1/sql:
    post:
      summary: Executes statements as one transaction
      description: "If any statement writes, the transaction runs on the leader, and\
        \ the response follows when its commit is decided. If all of them read, they\
        \ run at the read level."
      operationId: executeSql
      tags:
      - SQL
      parameters:
      - description: "Identifies a write. If the client repeats the write with the\
          \ same key, at any node, it is executed only once and returns its first\
          \ result. A key is valid for a day. Reads ignore it."
        schema:
          maxLength: 255
          type: string
        name: Idempotency-Key
        in: header
      - description: "The same as read_level: local, leader or linearizable."
        name: OmniSQL-Read-Level
        in: header
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SqlRequest"
        required: true
      responses:
        "200":
          description: All statements succeeded.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SqlResponse"
        "400":
          description: "The request or a statement is wrong (most SQLSTATE classes:\
            \ 22, 42, 0A, P0, 08P01)."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ErrorResponse"
        "401":
          description: "Unknown role, wrong password, or the role may not log in (28P01)."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ErrorResponse"
        "403":
          description: The role lacks a privilege (42501).
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ErrorResponse"
        "409":
          description: "A constraint is violated (class 23), or the transaction conflicts\
            \ with another one (class 40: try again)."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ErrorResponse"
        "413":
          description: Request or result is too large (class 54). The outcome is done
            if the transaction had already committed.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ErrorResponse"
        "500":
          description: "The node has an internal problem (classes 58, XX)."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ErrorResponse"
        "503":
          description: "No effect: no leader in time, too many requests, or the node\
            \ starts (classes 08, 53, 57)."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ErrorResponse"
        "504":
          description: "The request did not end in time and had no effect (57014),\
            \ or the outcome of a write is unknown (40003)."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ErrorResponse"
      security:
      - role: []
  /v1/status:
    get:
      summary: Returns the state of this node
      description: "Role, leader, log indexes, peers and WAL positions. The request\
        \ never waits for PostgreSQL or other nodes."
      operationId: status
      tags:
      - Administration
      responses:
        "200":
          description: The current state.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/NodeStatus"
        "503":
          description: The replication protocol of this node does not run yet.
  /admin/v1/membership:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    get:
      summary: Returns the membership state of this node
      operationId: membership
      tags: [Administration]
      security: [{adminToken: []}]
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/MembershipView"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/join:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Makes a node without a cluster a learner
      operationId: join
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/JoinRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/MembershipView"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/reconfigure:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Changes the members or the quorum sizes
      operationId: reconfigure
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ReconfigureRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/ConfigurationResult"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/priorities:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Changes the priority of a member in elections
      operationId: setPriority
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/PriorityRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/ConfigurationResult"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/leadership:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Hands the leadership to another member
      operationId: transferLeadership
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/LeadershipRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/LeadershipResult"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/drain:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Moves the leadership and the clients away from this node, or accepts clients again
      operationId: drain
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/DrainRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/DrainState"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/promote:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Stores the request that this standby cluster shall take writes
      operationId: promote
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/PromoteRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/MembershipView"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/upgrade:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    get:
      summary: Returns the state of the last major upgrade
      operationId: upgradeStatus
      tags: [Administration]
      security: [{adminToken: []}]
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/UpgradeStatus"}}}}
        default: {$ref: "#/components/responses/Refused"}
    post:
      summary: Begins a major upgrade of PostgreSQL at the leader
      operationId: upgrade
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/UpgradeRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/UpgradeStatus"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/upgrade/rollback:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Begins to undo a major upgrade
      operationId: rollBackUpgrade
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/RollbackRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/UpgradeStatus"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/upgrade/finish:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Lets the members delete the data from before a major upgrade
      operationId: finishUpgrade
      tags: [Administration]
      security: [{adminToken: []}]
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/UpgradeStatus"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/retire:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Resets the data and the identity of a node that is no member
      operationId: retire
      tags: [Administration]
      security: [{adminToken: []}]
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/MembershipView"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/recover-from-quorum-loss:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Makes this member a cluster of its own after a lost majority
      operationId: recoverFromQuorumLoss
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/RecoveryRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/RecoveryResult"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/snapshot:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Takes a snapshot for peers
      operationId: takeSnapshot
      tags: [Administration]
      security: [{adminToken: []}]
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/SnapshotResult"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/trim:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Deletes the log entries that PostgreSQL has replayed and that backups do not need
      operationId: trimLog
      tags: [Administration]
      security: [{adminToken: []}]
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/TrimResult"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/roles:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Creates, changes or drops a role
      operationId: changeRole
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/RoleRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/ChangeResult"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/schemas:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Creates, changes or drops a schema
      operationId: changeSchema
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/SchemaRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/ChangeResult"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/databases:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Creates, changes or drops a database and its extensions
      operationId: changeDatabase
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/DatabaseRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/ChangeResult"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/superuser:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Enables or disables the superuser postgres
      operationId: changeSuperuser
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/SuperuserRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/ChangeResult"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/parameters/check:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Checks whether this node would start with these parameters of PostgreSQL
      operationId: checkParameters
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ParametersRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/ParametersCheck"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/verify:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    get:
      summary: Returns the progress and the result of the check of this node's copy
      operationId: copyCheck
      tags: [Administration]
      security: [{adminToken: []}]
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/CopyCheck"}}}}
        default: {$ref: "#/components/responses/Refused"}
    post:
      summary: Starts to check this node's copy for damage
      operationId: startCopyCheck
      tags: [Administration]
      security: [{adminToken: []}]
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/CopyCheck"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/backups:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    get:
      summary: Returns the backups, the restorable periods and the jobs
      operationId: backups
      tags: [Administration]
      security: [{adminToken: []}]
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/BackupReport"}}}}
        default: {$ref: "#/components/responses/Refused"}
    post:
      summary: Starts a job that takes a base backup
      operationId: startBackup
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/BackupRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/BackupJob"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/backups/summary:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    get:
      summary: Returns the state of backups without the lists
      operationId: backupSummary
      tags: [Administration]
      security: [{adminToken: []}]
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/BackupSummary"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/backups/jobs/{id}:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    get:
      summary: Returns the state of a job
      operationId: backupJob
      tags: [Administration]
      security: [{adminToken: []}]
      parameters: [{name: id, in: path, required: true, schema: {type: string}}]
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/BackupJob"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/backups/verify:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Starts a job that restores a backup into a scratch folder and checks it
      operationId: verifyBackup
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/BackupVerificationRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/BackupJob"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/backups/restore-points:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Creates a restore point, and waits until it is archived
      operationId: createRestorePoint
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/RestorePointRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/RestorePoint"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/sessions:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    get:
      summary: Returns the sessions of all members, read replicas and gateways
      operationId: sessions
      tags: [Administration]
      security: [{adminToken: []}]
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/SessionList"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/insights:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Returns the costliest statements of all nodes, unused indexes, tables that need a vacuum, and the causes of pins
      operationId: insights
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/InsightsRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/InsightsReport"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/insights/plan:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Returns the generic plan of a statement, without executing it
      operationId: planStatement
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/PlanRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/GenericPlan"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/shards:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    get:
      summary: Returns the groups, ranges and moves of a sharded database. Only group 1 answers
      operationId: shards
      tags: [Administration]
      security: [{adminToken: []}]
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/ShardReport"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/join-tokens:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Creates a token that lets one machine join
      operationId: createJoinToken
      tags: [Administration]
      security: [{adminToken: []}]
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/JoinTokenRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/JoinTokenResult"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/join-tokens/redeem:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Exchanges a join token for the secrets of the cluster
      operationId: redeemJoinToken
      tags: [Administration]
      security: [{joinToken: []}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/RedeemRequest"}}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/Credentials"}}}}
        default: {$ref: "#/components/responses/Refused"}
  /admin/v1/member-ids:
    servers: [{url: "{management}", variables: {management: {default: "http://127.0.0.1:19080"}}}]
    post:
      summary: Reserves a member id for a new machine
      operationId: reserveMemberId
      tags: [Administration]
      security: [{adminToken: []}]
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/MemberIdResult"}}}}
        default: {$ref: "#/components/responses/Refused"}
info:
  title: OmniSQL node
  version: 0.3.0
