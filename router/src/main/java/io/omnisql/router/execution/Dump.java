package io.omnisql.router.execution;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.sql.PgDump;
import io.omnisql.router.catalog.Json;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Modes;
import io.omnisql.router.catalog.Site;
import io.omnisql.router.change.SequenceBlocks;
import io.omnisql.router.code.Feature;
import io.omnisql.router.engine.Engine;
import io.omnisql.router.snapshot.SnapshotMode;
import io.omnisql.router.state.Prepared;
import io.omnisql.router.state.Request;
import io.omnisql.router.state.SessionParameters;
import io.omnisql.router.state.Shared;
import io.omnisql.router.state.Target;
import io.omnisql.router.state.Targets;
import io.omnisql.router.statement.Action;
import io.omnisql.router.statement.Outline;
import io.omnisql.router.transaction.Blocks;
import io.omnisql.router.transaction.Transaction;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.CopyOut;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers pg_dump as one PostgreSQL would. The groups' catalogs have ranges and guards, so it reads those of the router's copy of the
 * schema. Rows come from a common snapshot of the groups, which has the same version of the schema.
 */
final class Dump implements AutoCloseable {
    private static final String NAME = "(?:\\w++|(?:\"[^\"]*+\")++)";
    private static final String RELATION = "(" + NAME + "\\." + NAME + ")";
    private static final Pattern TABLE =
            Pattern.compile("COPY " + RELATION + " (?:\\((.*)\\))? TO stdout;", Pattern.DOTALL);
    private static final Pattern SEQUENCE = Pattern.compile("SELECT last_value, is_called FROM " + RELATION);
    private static final String SEQUENCE_DATA = "pg_get_sequence_data(seqrelid)";

    /** Without those that the role cannot read, or whose ids in sharded tables it cannot. pg_dump fails if it needs one of them. */
    private static final String SEQUENCE_STATES = """
            SELECT seqrelid::regclass, last_value, is_called, seqrelid IN (SELECT sequence FROM omnisql.divided_sequence)
            FROM pg_sequence JOIN pg_class ON oid = seqrelid, pg_get_sequence_data(seqrelid)
            WHERE last_value IS NOT NULL AND has_schema_privilege(relnamespace, 'USAGE') AND NOT EXISTS (
              SELECT FROM omnisql.divided_column JOIN pg_inherits ON inhparent = relation
              WHERE sequence = seqrelid AND NOT has_column_privilege(inhrelid, attname, 'SELECT'))""";

    /** The router's copy of the schema has neither the groups' snapshots nor their statistics. */
    private static final Pattern NOT_IN_COPY = Pattern.compile("pg_export_snapshot\\(|FROM pg_catalog\\.pg_stats ");

    private static final String IS_POPULATED = "c.relispopulated,";
    private static final byte[] ANNOUNCEMENT = PgDump.ANNOUNCEMENT.getBytes(StandardCharsets.UTF_8);

    /** The transaction of a dump, its layout, and the session with its catalogs. */
    private record Source(Transaction transaction, Layout layout, Target catalogs) {}

    private final Shared shared;
    private final Targets targets;
    private final SessionParameters settings;
    private final Blocks blocks;
    private final Channel client;
    private @Nullable Source source;
    private boolean isAnnounced;

    Dump(Shared shared, Targets targets, SessionParameters settings, Blocks blocks, Channel client) {
        this.shared = shared;
        this.targets = targets;
        this.settings = settings;
        this.blocks = blocks;
        this.client = client;
    }

    /** Whether pg_dump has sent this request. Under another application name, it is known by a setting that it makes at its start. */
    boolean isOfSession(Request request) throws IOException {
        isAnnounced = Arrays.equals(request.statement().sql(), ANNOUNCEMENT)
                || (isAnnounced && settings.forServers().containsKey(PgDump.RESTRICTION));
        return isAnnounced || settings.isOfDump();
    }

    /** Returns false if the statement must run as that of any client. */
    boolean run(Request request) throws IOException {
        Action action = request.statement().action();
        String sql = Messages.utf8(request.statement().text());
        if (action != Action.DATA && action != Action.PREPARE && action != Action.EVERYWHERE) {
            return false;
        }
        if (blocks.isExplicit()) {
            runInBlock(request, sql);
            return true;
        }
        if (sql.startsWith("SELECT set_config(") && sql.contains(PgDump.RESTRICTION)) {
            settings.changing(request.statement().traits());
            targets.control().run(request);
            return true;
        }
        return false;
    }

    private void runInBlock(Request request, String sql) throws IOException {
        Outline outline = request.outline();
        Matcher table = TABLE.matcher(sql);
        Matcher sequence = SEQUENCE.matcher(sql);
        if (outline.has(0, "lock")) {
            lock(request);
        } else if (table.matches()) {
            copy(request, table.group(1), table.group(2));
        } else if (sequence.matches()) {
            readSequence(request, sequence.group(1));
        } else if (readsCatalogs(request) && !NOT_IN_COPY.matcher(sql).find()) {
            if (sql.contains("FROM pg_largeobject_metadata")) {
                checkNoLargeObjects();
            }
            runInCatalogs(withSequenceStates(withPopulatedViews(sql))
                    .replaceFirst("datname = current_database\\(\\)$", "datname = " + Sql.literal(Names.DATABASE)));
        } else {
            throw unsupported();
        }
    }

    /** The dump refreshes the materialized views that are populated, and only group 1 knows which those are. */
    private String withPopulatedViews(String sql) throws IOException {
        if (!sql.contains(IS_POPULATED)) {
            return sql;
        }
        String empty = joinAll(forGroups())
                .getFirst()
                .backend()
                .row("SELECT ARRAY(SELECT oid::pg_catalog.regclass FROM pg_catalog.pg_class WHERE NOT relispopulated)")
                .text(0);
        return sql.replace(
                IS_POPULATED,
                "c.oid::pg_catalog.regclass::pg_catalog.text <> ALL (%s) AS relispopulated,"
                        .formatted(Sql.literal(empty)));
    }

    private boolean readsCatalogs(Request request) throws IOException {
        Outline outline = request.outline();
        return request.parameters() == null
                && Stream.of("select", "with", "prepare", "execute").anyMatch(word -> outline.has(0, word))
                && (!outline.has(Outline.Mark.FROM) || blocks.reachOf(request).has(Feature.CATALOG));
    }

    /** After the locks, the tables can neither change nor move. */
    private void lock(Request request) throws IOException {
        List<Target> all = joinAll(forGroups());
        for (Target target : all) {
            target.runSilently(request.statement());
        }
        if (shared.catalog().refresh().version() != source().layout.version()) {
            throw changed();
        }
        client.write(Messages.message('C', Buffer.buffer("LOCK TABLE\0")));
    }

    private void copy(Request request, String table, @Nullable String columns) throws IOException {
        List<Target> all = joinAll(forGroups());
        if (all.getFirst()
                .backend()
                .query("SELECT FROM omnisql.sharded_table WHERE relation = $1::pg_catalog.regclass", table)
                .isEmpty()) {
            all.getFirst().run(request);
        } else {
            CopyOut.run(
                    "COPY (SELECT %s FROM %s) TO STDOUT".formatted(columns == null ? "*" : columns, table),
                    all.stream().map(Target::backend).toList(),
                    client);
        }
    }

    /** From PostgreSQL 18 on, pg_dump reads the states of all sequences together with their definitions. */
    private String withSequenceStates(String sql) throws IOException {
        if (!sql.contains(SEQUENCE_DATA)) {
            return sql;
        }
        List<Backend> all = joinAllForSequences();
        Map<String, Map<String, Object>> states = new HashMap<>();
        for (Row state : all.getFirst().execute(SEQUENCE_STATES)) {
            OptionalLong highest = state.flag(3)
                    ? new SequenceBlocks(all).highestBeyondFirstGroup(state.text(0))
                    : OptionalLong.empty();
            states.put(
                    state.text(0),
                    Map.of(
                            "last_value",
                            highest.orElse(state.number(1)),
                            "is_called",
                            highest.isPresent() || state.flag(2)));
        }
        return sql.replace(
                SEQUENCE_DATA,
                "jsonb_to_record(%s::jsonb -> seqrelid::regclass::text) AS (last_value bigint, is_called boolean)"
                        .formatted(Sql.literal(Json.write(states))));
    }

    /** Finding the blocks of a sequence needs views, which pg_dump has forbidden. */
    private List<Backend> joinAllForSequences() throws IOException {
        return joinAll(SessionParameters.with(forGroups(), PgDump.RESTRICTION, "")).stream()
                .map(Target::backend)
                .toList();
    }

    /** The restored sequence must continue after the blocks of all groups. */
    private void readSequence(Request request, String sequence) throws IOException {
        OptionalLong highest = new SequenceBlocks(joinAllForSequences()).highestBeyondFirstGroup(sequence);
        if (highest.isPresent()) {
            runInCatalogs("SELECT " + highest.getAsLong() + " AS last_value, true AS is_called");
        } else {
            joinAll(forGroups()).getFirst().run(request);
        }
    }

    private void checkNoLargeObjects() throws IOException {
        if (!joinAll(forGroups())
                .getFirst()
                .backend()
                .execute("SELECT FROM pg_catalog.pg_largeobject_metadata LIMIT 1")
                .isEmpty()) {
            throw Sql.unsupported(
                    "pg_dump cannot read large objects through a router",
                    "Use --no-large-objects, and export them with lo_get.");
        }
    }

    private void runInCatalogs(String sql) throws IOException {
        Target catalogs = source().catalogs;
        catalogs.settings().apply(settings.forServers());
        catalogs.run(Request.simple(Prepared.of("", sql, List.of())));
    }

    /** Without the guards each group gives its own rows. A policy could then miss rows of other tables, so none may apply. */
    private Map<String, String> forGroups() throws IOException {
        var all = new HashMap<>(settings.forServers());
        all.putAll(Map.of(
                Modes.MODE, Modes.SCHEMA, SnapshotMode.IN_GROUPS, SnapshotMode.COMMON.name(), "row_security", "off"));
        return all;
    }

    private List<Target> joinAll(Map<String, String> wanted) throws IOException {
        Source current = source();
        List<Target> all = new ArrayList<>();
        for (int group : current.layout.groups()) {
            all.add(current.transaction.join(group, wanted));
        }
        return all;
    }

    private Source source() throws IOException {
        Transaction transaction = blocks.transaction();
        if (source != null && source.transaction.equals(transaction)) {
            return source;
        }
        close();
        Layout layout = shared.catalog().refresh();
        for (int group : layout.groups()) {
            Backend session = transaction.join(group, forGroups()).backend();
            if (session.row("SELECT version FROM omnisql.identity").number(0) != layout.version()) {
                throw changed();
            }
        }
        if (!transaction.hasCommonSnapshot()) {
            throw unsupported();
        }
        Backend catalogs = shared.engine()
                .openPlainSchema(layout.version(), targets.role())
                .orElseThrow(Dump::changed);
        source = new Source(
                transaction,
                layout,
                new Target(new Site.Router(Engine.SCHEMA_DATABASE), catalogs, client, shared.types()));
        return source;
    }

    private static SqlFailure unsupported() {
        return Sql.unsupported(
                "a router does not support this statement of pg_dump",
                "Leave out --jobs, --inserts, --statistics and --serializable-deferrable.");
    }

    private static SqlFailure changed() {
        return new SqlFailure(SqlError.withHint(
                SqlState.SERIALIZATION_FAILURE,
                "the schema or the ranges have changed at the start of the dump",
                "Run pg_dump again."));
    }

    @Override
    public void close() {
        if (source != null) {
            source.catalogs.backend().close();
            source = null;
        }
    }
}
