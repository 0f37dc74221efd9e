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
          examples:
          - int4
          description: "Name of a built-in type, otherwise \"other\"."
        type_oid:
          type: integer
          format: int64
          examples:
          - 23
          description: PostgreSQL's object id of the type.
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
    Digest:
      type: object
      description: "Unused: nodes are physical copies and compare no results."
      properties:
        slot:
          type:
          - integer
          - "null"
          format: int64
          description: Always null.
        value:
          type:
          - string
          - "null"
          description: Always null.
        comparedSlots:
          type: integer
          format: int64
          description: The applied index.
    Divergence:
      type: object
      description: "Unused: nodes are physical copies, so the list is always empty."
      properties:
        peer:
          type: integer
          format: int64
        slot:
          type: integer
          format: int64
        ownDigest:
          type: string
        peerDigest:
          type: string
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
      type: object
      description: The request failed. The outcome says whether it had an effect.
      properties:
        outcome:
          $ref: "#/components/schemas/Outcome"
        error:
          $ref: "#/components/schemas/Error"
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
      type: object
      description: "State of this node. Each index is a number of log entries, counted\
        \ from the beginning."
      properties:
        node:
          type: integer
          format: int64
          examples:
          - 1
          description: This node's id.
        clusterId:
          type: string
        location:
          type: string
          description: Zone or region.
        role:
          type: string
          enum:
          - leader
          - follower
          - learner
          - reader
          - starting
          description: "leader: decides log entries; reader: a read replica; starting:\
            \ the replication protocol does not run yet."
        leader:
          type:
          - integer
          - "null"
          format: int64
          description: "Id of the leader that this node follows, or null if it knows\
            \ none."
        phase:
          type: string
          enum:
          - none
          - prepare
          - accept
          - recover
          description: Phase of the round.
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
          type: object
          description: Highest ballot that this node has promised.
        configuration:
          $ref: "#/components/schemas/Configuration"
        peers:
          type: array
          items:
            $ref: "#/components/schemas/Peer"
        digest:
          $ref: "#/components/schemas/Digest"
        divergences:
          type: array
          items:
            $ref: "#/components/schemas/Divergence"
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
      type: string
      enum:
      - done
      - not_done
      - unknown
      description: "not_done: no effect, so it can be repeated; unknown: it may have\
        \ an effect, now or later"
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
          enum:
          - starting
          - running
          - retrying
          - stopped
          description: "Whether decided WAL reaches PostgreSQL; retrying: see replication.problem;\
            \ stopped: the node is rejoining."
        durableAppliedIndex:
          type: integer
          format: int64
          description: Number of applied entries whose effect survives a power failure.
        slowSlot:
          type:
          - integer
          - "null"
          format: int64
          description: "Always null: a slow write does not hold up the log."
        slowSeconds:
          type: integer
          format: int64
          description: Always 0.
        sqlPortOpen:
          type: boolean
        sqlConnections:
          type: integer
          format: int32
    Replication:
      type: object
      description: "This node's PostgreSQL and the decided WAL. Positions are LSNs,\
        \ in bytes."
      properties:
        activity:
          type: string
          enum:
          - starting
          - standby
          - promoting
          - primary
          - rejoining
          description: "What PostgreSQL does; rejoining: its data are being rewound\
            \ or replaced by a snapshot."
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
      type: object
      description: Result of one statement.
      properties:
        command:
          type: string
          examples:
          - INSERT 0 1
          description: Command tag of PostgreSQL.
        columns:
          type: array
          items:
            $ref: "#/components/schemas/Column"
          description: Missing if the statement returns no rows.
        rows:
          type: array
          examples:
          - - - 1
              - a
              - null
          items:
            type: array
            items: {}
          description: "Integers, floats and numerics are exact JSON numbers (NaN\
            \ and Infinity are strings), booleans are true and false, json and jsonb\
            \ are embedded, NULL is null, all other types are PostgreSQL's text."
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
          description: Size of the snapshot for peers on this node's disk.
        fetching:
          type: boolean
          description: Whether this node waits for a snapshot of another node.
        fetchedBytes:
          type: integer
          format: int64
          description: Bytes received so far.
    SqlRequest:
      type: object
      examples:
      - sql: "INSERT INTO kv_table VALUES ($1, $2) RETURNING key"
        parameters:
        - a
        - 1
      description: Either sql (with parameters) or statements. All statements of a
        request are one atomic transaction.
      properties:
        sql:
          type: string
          description: One statement.
        parameters:
          type: array
          items: {}
          description: "Values of $1, $2, ...: null, true, false, numbers and strings;\
            \ arrays and objects are given as JSON text."
        statements:
          type: array
          items:
            $ref: "#/components/schemas/Statement"
          description: Several statements. Each is an object or a text.
        read_level:
          type: string
          enum:
          - local
          - leader
          - linearizable
          description: "Read level. If missing: the default of the node."
        not_before:
          type: integer
          format: int64
          description: "Log index whose state the read must see at least: the applied_index\
            \ of a response."
        max_staleness:
          type: string
          examples:
          - 500ms
          description: "At level local, the read sees every write that was acknowledged\
            \ up to this time before the request, such as 500ms, 5s or 1m. If missing:\
            \ no limit. Other levels ignore it."
        timeout:
          type: string
          examples:
          - 5s
          description: "Maximum time of the request, such as 5s or 1m. If missing:\
            \ the default of the node."
        settings:
          type: object
          examples:
          - timezone: UTC
          additionalProperties:
            type: string
          description: "Settings of the session in which the statements run, such\
            \ as timezone or search_path."
        idempotency_key:
          type: string
          maxLength: 255
          description: The same as the header Idempotency-Key.
        database:
          type: string
          examples:
          - omnisql
          description: "The database in which the statements run. If missing: omnisql."
    SqlResponse:
      type: object
      description: "All statements succeeded. Writes are decided, and applied at the\
        \ node that answers."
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
      required:
      - sql
      description: One statement and the values of its parameters.
      properties:
        sql:
          type: string
        parameters:
          type: array
          items: {}
          description: "Values of $1, $2, ...: null, true, false, numbers and strings;\
            \ arrays and objects are given as JSON text."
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
  securitySchemes:
    role:
      type: http
      description: "A role of the database and its password, as on the SQL port."
      scheme: basic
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
          type: string
          maxLength: 255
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
info:
  title: OmniSQL node
  version: 0.1.0
