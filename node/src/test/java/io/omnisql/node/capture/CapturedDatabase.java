package io.omnisql.node.capture;

import io.omnisql.node.apply.DatabaseBootstrap;
import io.omnisql.node.changes.Change;
import io.omnisql.node.changes.ChunkReader;
import io.omnisql.node.changes.StoredChanges;
import io.omnisql.node.changes.Table;
import io.omnisql.node.changes.TransactionChanges;
import io.omnisql.node.changes.Value;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.postgres.TestPostgres;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** A real PostgreSQL with the node's schema and a change stream. Clients use the role {@code app}. */
final class CapturedDatabase implements AutoCloseable {
    static final ChangeStream.Limits LIMITS = new ChangeStream.Limits(64 << 20, 64 << 20, 256 << 20);
    private static final long STORED_BYTES_MAX = 256L << 20;
    private static final Duration WAIT_MAX = Duration.ofSeconds(60);

    final TestPostgres postgres;
    final ChangeStream stream;
    final SpillFolder folder;
    private final Path path;
    /** Notifications of the listener and captured fences, in order. */
    final List<String> events = new ArrayList<>();

    private final AtomicLong fences = new AtomicLong();
    final AtomicInteger losses = new AtomicInteger();

    CapturedDatabase(ChangeStream.Limits limits) throws IOException {
        this(limits, STORED_BYTES_MAX);
    }

    CapturedDatabase(ChangeStream.Limits limits, long storedBytesMax) throws IOException {
        postgres = TestPostgres.start();
        path = Files.createTempDirectory("omnisql-changes-");
        folder = new SpillFolder(path, storedBytesMax);
        DatabaseBootstrap.prepare(postgres.instance());
        try (PostgresSession session = postgres.session(DatabaseBootstrap.DATABASE)) {
            session.execute("CREATE ROLE app LOGIN; ALTER DATABASE omnisql OWNER TO app");
        }
        stream = ChangeStream.start(postgres.instance(), DatabaseBootstrap.DATABASE, limits, folder, new Recorder());
        awaitReady();
    }

    private final class Recorder implements TransactionListener {
        @Override
        public void blocksStream(int pid, long xid) {}

        @Override
        public void ended(EndedTransaction transaction) {
            record((transaction.isCommitted() ? "committed " : "rolled back ")
                    + transaction.fence()
                    + (transaction.hasUncapturedChanges() ? " with uncaptured changes" : ""));
        }

        @Override
        public void lost() {
            losses.incrementAndGet();
        }
    }

    void record(String event) {
        synchronized (events) {
            events.add(event);
        }
    }

    List<String> events() {
        synchronized (events) {
            return List.copyOf(events);
        }
    }

    void awaitReady() {
        await(stream::isReady);
    }

    /** Waits for a condition. */
    static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(WAIT_MAX).pollInterval(Duration.ofMillis(5)).until(condition);
    }

    PostgresSession client() throws IOException {
        PostgresSession session = postgres.session("app", DatabaseBootstrap.DATABASE);
        session.deadline(WAIT_MAX);
        return session;
    }

    /** Executes statements of a client, without the log. */
    void execute(String sql) throws IOException {
        try (PostgresSession session = client()) {
            session.execute(sql);
        }
    }

    /** Returns the rows of {@code prepare_commit}. */
    List<@Nullable String[]> prepare(PostgresSession session, long fence) throws IOException {
        session.execute("SET CONSTRAINTS ALL IMMEDIATE");
        return session.rows(
                "SELECT * FROM omnisql.prepare_commit($1::bytea, $2::bigint)", token(), Long.toString(fence));
    }

    String token() {
        return "\\x" + HexFormat.of().formatHex(stream.token());
    }

    long nextFence() {
        return fences.incrementAndGet();
    }

    /** Prepares the session's open transaction for COMMIT and waits for its changes. */
    CompletableFuture<CapturedTransaction> capture(PostgresSession session) throws IOException {
        long fence = nextFence();
        prepare(session, fence);
        return stream.await(fence)
                .thenApply(captured -> {
                    record("captured " + fence);
                    return captured;
                })
                .toCompletableFuture();
    }

    /** Executes a transaction, captures its changes before the commit, and commits it. */
    List<String> changesOf(String... statements) throws Exception {
        try (PostgresSession session = client()) {
            return changesOf(session, statements);
        }
    }

    List<String> changesOf(PostgresSession session, String... statements) throws Exception {
        session.execute("BEGIN");
        for (String statement : statements) {
            session.execute(statement);
        }
        List<String> changes = describeAll(get(capture(session)));
        session.execute("COMMIT");
        return changes;
    }

    static <T> T get(CompletableFuture<T> future) throws Exception {
        try {
            return future.get(WAIT_MAX.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    /** Describes all changes, including those stored on disk, and deletes the latter. */
    static List<String> describeAll(CapturedTransaction captured) throws IOException {
        StoredChanges stored = captured.stored();
        if (stored == null) {
            return describe(captured.changes());
        }
        try (captured) {
            var lines = new ArrayList<String>();
            var chunks = new ChunkReader(new ByteArrayInputStream(stored.read(0, Integer.MAX_VALUE)));
            for (TransactionChanges chunk = chunks.next(); chunk != null; chunk = chunks.next()) {
                lines.addAll(describe(chunk));
            }
            return lines;
        }
    }

    /** Breaks the change stream. */
    void endWalSenders() throws IOException {
        try (PostgresSession system = postgres.session("postgres")) {
            system.execute(
                    "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE active_pid IS NOT NULL");
        }
    }

    /** One line for each change: table, old row in brackets, new row in parentheses. */
    static List<String> describe(TransactionChanges changes) {
        return changes.changes().stream()
                .map(change -> describe(changes.tables(), change))
                .toList();
    }

    private static String describe(List<Table> tables, Change change) {
        return switch (change) {
            case Change.Insert(int table, List<Value> row) ->
                "+" + tables.get(table).name() + row(row);
            case Change.Update(int table, List<Value> old, List<Value> row) ->
                "*" + tables.get(table).name() + (old.isEmpty() ? "" : row(old) + "→") + row(row);
            case Change.Delete(int table, List<Value> old) ->
                "-" + tables.get(table).name() + row(old);
            case Change.Truncate truncate ->
                "truncate "
                        + truncate.tables().stream()
                                .map(table -> tables.get(table).name())
                                .sorted()
                                .collect(Collectors.joining(","))
                        + (truncate.cascades() ? " cascade" : "")
                        + (truncate.restartsIdentity() ? " restart" : "");
            case Change.DdlStatement definition -> {
                var settings = new TreeMap<>(definition.settings());
                settings.remove(Change.DdlStatement.LAST_OBJECT_ID);
                yield definition.role() + settings + ": " + definition.sql();
            }
            default -> change.toString();
        };
    }

    private static String row(List<Value> row) {
        return row.stream()
                .map(value -> switch (value) {
                    case Value.Text(String text) -> text;
                    case Value.Null ignored -> "NULL";
                    case Value.Unchanged ignored -> "·";
                })
                .collect(Collectors.joining(",", "(", ")"));
    }

    @Override
    public void close() {
        stream.close();
        postgres.close();
        try {
            Files.delete(path); // The folder is empty, because stored changes were deleted.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
