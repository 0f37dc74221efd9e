package io.omnisql.node.session.backend;

import io.omnisql.node.replication.Replication;
import io.omnisql.node.session.routing.Site;
import io.omnisql.node.session.wire.Stages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.sql.StoredCode;
import io.omnisql.postgres.sql.StoredCode.Definition;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@link StoredCode} of one database at the primary or at one standby, for all sessions of the node. It is valid until the server's {@link
 * Replication#catalogVersion} changes. The next session then compares a checksum of the catalog, and reads the code only if that differs.
 * Thread-safe.
 */
public final class CodeCache {
    private static final int CODE_BYTES_MAX = 16 << 20;
    private static final Duration READ_MAX = Duration.ofSeconds(30);

    /** A session waits this long for another one that reads the code. The client of that one may have stopped it. */
    private static final Duration SHARING_MAX = Duration.ofSeconds(2);

    /** After a needless read, {@link #readAhead} pauses this long, because temporary tables change the version all the time. */
    private static final Duration AHEAD_PAUSE = Duration.ofSeconds(1);

    /** The client's answer must not wait for another session's DDL, and the client's settings must not interfere. It returns no rows. */
    private static final String SETTINGS = """
            SELECT pg_catalog.set_config(name, value, true) FROM (VALUES ('search_path', 'pg_catalog, pg_temp'), ('lock_timeout', '100ms'),
              ('statement_timeout', '0'), ('jit', 'off'), ('quote_all_identifiers', 'off')) AS own (name, value) OFFSET 5""";

    /** Plain temporary tables, TRUNCATE and ANALYZE change the catalog's version, but not this sum. */
    private static final String CHECKSUM = """
            SELECT %s, sum(hashtextextended(version, oid::int8))::text::bytea FROM (
              SELECT oid, xmin::text FROM pg_proc WHERE oid >= 16384
              UNION ALL SELECT oid, xmin::text FROM pg_rewrite WHERE oid >= 16384
              UNION ALL SELECT oid, xmin::text FROM pg_policy
              UNION ALL SELECT oid, xmin::text FROM pg_trigger WHERE NOT tgisinternal
              UNION ALL SELECT oid, xmin::text FROM pg_attrdef
              UNION ALL SELECT oid, xmin::text FROM pg_constraint WHERE contype IN ('c', 'f')
              UNION ALL SELECT oid, xmin::text FROM pg_type WHERE oid >= 16384 AND typtype IN ('d', 'e', 'r')
              UNION ALL SELECT inhrelid, xmin::text FROM pg_inherits
              UNION ALL SELECT objid, xmin::text FROM pg_depend WHERE refclassid = 'pg_proc'::regclass
              UNION ALL SELECT oid, nspname::text FROM pg_namespace WHERE nspname !~ '^pg_'
              UNION ALL SELECT oid, concat(relname, relpersistence, relnamespace) FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v', 'm', 'f', 'c')
                AND (relpersistence <> 't' OR relhastriggers OR relhasrules)) AS part (oid, version)""".formatted(Origin.DATABASE);

    private static final String DEFINITIONS = Script.resource("stored-code.sql");

    private final String database;
    private volatile CompletableFuture<Boolean> reading = CompletableFuture.completedFuture(true);
    private volatile Entry entry = new Entry(null, Replication.CATALOG_CHANGING, "", StoredCode.EMPTY);
    private volatile @Nullable Attempt lastAttempt;

    /** The last read at this version of the node's own server, and whether any read at that version has found other code. */
    private record Attempt(long nodeVersion, long endNanos, boolean foundChange) {}

    private record Entry(@Nullable Server server, long version, String checksum, StoredCode code) {}

    /** The caches of a node. */
    public static final class All {
        private static final int CACHES_MAX = 2_000;

        private final Map<String, CodeCache> caches = new ConcurrentHashMap<>();

        /** @param place a {@link Site}, or at a gateway the member that runs the standby */
        CodeCache of(String database, Object place) {
            if (caches.size() >= CACHES_MAX) {
                caches.clear();
            }
            return caches.computeIfAbsent(place + " " + database, key -> new CodeCache(database));
        }
    }

    private CodeCache(String database) {
        this.database = database;
    }

    /** The code as it was last read. */
    StoredCode latest() {
        return entry.code;
    }

    /** The code that the target's last request has seen; null if it must be {@link #read}. */
    @Nullable
    StoredCode current(Target target) {
        Entry known = entry;
        boolean isValid = known.version != Replication.CATALOG_CHANGING
                && known.version == target.catalogVersion()
                && target.server().equals(known.server);
        return isValid && target.loss() == null ? known.code : null;
    }

    /** Returns the current code, for which it may ask the target. Fails with {@link Targets#DATABASE_REPLACED} after a renaming. */
    Future<StoredCode> read(Target idle) {
        StoredCode valid = current(idle);
        return valid != null
                ? Future.succeededFuture(valid)
                : Stages.onLoop(idle.loop(), reading).compose(done -> validate(idle));
    }

    /**
     * Reads the code if this node has seen a change of a catalog since the last read. The target learns of another session's change only
     * with its next answer, which is too late for a request that must wait because of its code.
     *
     * @param mayPause whether a needless read puts off the next one
     */
    Future<?> readAhead(Target idle, boolean mayPause, Duration limit) {
        return mayBeOutdated(idle, mayPause)
                ? Stages.onLoop(idle.loop(), reading)
                        .compose(done ->
                                mayBeOutdated(idle, mayPause) ? compare(idle, limit) : Future.succeededFuture(latest()))
                : Future.succeededFuture();
    }

    /** Whether {@link #readAhead} would ask the target. */
    boolean mayBeOutdated(Target idle, boolean mayPause) {
        Attempt last = lastAttempt;
        if (last == null) {
            return true;
        }
        long version = nodeVersion(idle);
        return (version != last.nodeVersion || version == Replication.CATALOG_CHANGING)
                && (!mayPause || last.foundChange || System.nanoTime() - last.endNanos > AHEAD_PAUSE.toNanos());
    }

    private static long nodeVersion(Target target) {
        return target.server().servers().replication().catalogVersion();
    }

    private Future<StoredCode> validate(Target idle) {
        StoredCode valid = current(idle);
        return valid != null ? Future.succeededFuture(valid) : compare(idle, READ_MAX);
    }

    private Future<StoredCode> compare(Target idle, Duration limit) {
        long version = idle.catalogVersion();
        long nodeVersion = nodeVersion(idle);
        String before = entry.checksum;
        var own = new CompletableFuture<Boolean>()
                .completeOnTimeout(false, SHARING_MAX.toMillis(), TimeUnit.MILLISECONDS);
        reading = own;
        Future<StoredCode> read = idle.call(script().add(CHECKSUM).end(), 1, limit)
                .compose(answer -> {
                    List<byte @Nullable []> row = answer.rows().getFirst();
                    if (!database.equals(raw(row.get(0)))) {
                        throw new SqlFailure(Targets.DATABASE_REPLACED);
                    }
                    String checksum = raw(row.get(1));
                    Entry known = entry;
                    return (checksum.equals(known.checksum) ? Future.succeededFuture(known.code) : load(idle))
                            .andThen(loaded -> {
                                if (loaded.succeeded()) {
                                    entry = new Entry(idle.server(), version, checksum, loaded.result());
                                }
                            });
                });
        return read.andThen(done -> {
            Attempt last = lastAttempt;
            boolean repeatsFind = last != null
                    && last.foundChange
                    && last.nodeVersion == nodeVersion
                    && nodeVersion != Replication.CATALOG_CHANGING;
            Target.Loss loss = idle.loss();
            if (done.succeeded() || loss == null || loss.isStalled()) { // Otherwise the next session must try.
                lastAttempt =
                        new Attempt(nodeVersion, System.nanoTime(), repeatsFind || !before.equals(entry.checksum));
            }
            own.complete(true);
        });
    }

    private static Future<StoredCode> load(Target idle) {
        Script script = script().add(DEFINITIONS, SessionProbe.list(StoredCode.TRACKED));
        return idle.callForBytes(script.end(), CODE_BYTES_MAX, READ_MAX)
                .compose(answer -> idle.loop().executeBlocking(() -> parse(answer), false));
    }

    private static StoredCode parse(Answer answer) {
        return answer.isCut()
                ? StoredCode.unread()
                : new StoredCode(
                        answer.rows().stream().flatMap(CodeCache::definitions).toList());
    }

    /** The second column has uses with commas between them, and for the events of triggers a dot and the schema. */
    private static Stream<Definition> definitions(List<byte @Nullable []> row) {
        String[] usesAndSchema = raw(row.get(1)).split("\\.", 2);
        String schema = usesAndSchema.length == 2 ? usesAndSchema[1] : "";
        String source = row.get(2) == null ? null : raw(row.get(2));
        return Stream.of(usesAndSchema[0].split(",", -1))
                .map(use -> new Definition(schema, raw(row.get(0)), StoredCode.Use.valueOf(use), source));
    }

    private static Script script() {
        return Script.readCommitted().add(SETTINGS);
    }

    private static String raw(byte @Nullable [] value) {
        return value == null ? "" : new String(value, StandardCharsets.ISO_8859_1);
    }
}
