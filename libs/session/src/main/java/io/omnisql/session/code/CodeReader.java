package io.omnisql.session.code;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.CodeObject;
import io.omnisql.postgres.sql.CodeObject.Access;
import io.omnisql.postgres.sql.StoredCode;
import io.omnisql.session.memory.MemoryBudget;
import io.omnisql.session.request.Errors;
import io.omnisql.session.server.Answer;
import io.omnisql.session.server.Origin;
import io.omnisql.session.server.Script;
import io.omnisql.session.server.Server;
import io.omnisql.session.server.Target;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One read of the stored code, through an idle target. It lists the versions of all objects, and fetches in batches only those that have changed or
 * depend on one that has. An object that changes meanwhile has another version in the next listing.
 */
final class CodeReader {
    private static final int LISTING_BYTES_MAX = 16 << 20;
    private static final int BATCH_OBJECTS_MAX = 2_000;
    private static final Duration FETCH_MAX = Duration.ofSeconds(30);

    /** A read fetches this fraction of the budget without a reservation, so that a full node still knows usual amounts of code. */
    private static final int UNRESERVED_SHARE = 32;

    /** The id of the unlogged relations, which have no common version. */
    private static final int UNLOGGED = 1;

    /** The client's answer must not wait for another session's DDL, and the client's settings must not interfere. The digest needs rows in a fixed order. It returns no rows. */
    private static final String SETTINGS = """
            SELECT pg_catalog.set_config(name, value, true) FROM (VALUES ('search_path', 'pg_catalog, pg_temp'), ('lock_timeout', '100ms'),
              ('statement_timeout', '0'), ('jit', 'off'), ('quote_all_identifiers', 'off'), ('plan_cache_mode', 'auto'),
              ('max_parallel_workers_per_gather', '0'), ('synchronize_seqscans', 'off')) AS own (name, value) OFFSET 8""";

    private static final String VERSIONS =
            Script.resource(CodeReader.class, "code-versions.sql").formatted(Origin.DATABASE);
    private static final String DEPENDENTS = Script.resource(CodeReader.class, "code-dependents.sql");
    private static final String DEFINITIONS = Script.resource(CodeReader.class, "stored-code.sql");
    private static final String TRACKED = "{" + String.join(",", StoredCode.TRACKED) + "}";
    private static final SqlError NO_MEMORY =
            SqlError.of(SqlState.OUT_OF_MEMORY, "the node's memory for clients has no room for the stored code");

    private final Target idle;
    private final String database;
    private final MemoryBudget budget;
    private final Duration limit;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile long progressNanos = System.nanoTime();

    /** @param limit for the listing */
    CodeReader(Target idle, String database, MemoryBudget budget, Duration limit) {
        this.idle = idle;
        this.database = database;
        this.budget = budget;
        this.limit = limit;
    }

    /** Whether it reads at this server, and has got an answer within this time. Any thread. */
    boolean isWorking(Server server, Duration silenceMax) {
        return server.equals(idle.server()) && System.nanoTime() - progressNanos < silenceMax.toNanos();
    }

    /** Completes at {@link #end}. Any thread. */
    CompletionStage<Boolean> ended() {
        return ended;
    }

    /** Lets those go on who wait for it. */
    void end() {
        ended.complete(true);
    }

    /** The code as it is now. Fails with {@link Errors#DATABASE_REPLACED} after a renaming. */
    Future<CodeSnapshot> read(CodeSnapshot known) {
        return call(script().add(VERSIONS, Script.utf8(known.digest())), LISTING_BYTES_MAX, limit)
                .compose(answer -> {
                    if (answer.isCut()) {
                        return Future.succeededFuture(CodeSnapshot.unread(""));
                    }
                    List<byte @Nullable []> row = answer.rows().getFirst();
                    if (!database.equals(raw(row.get(0)))) {
                        throw new SqlFailure(Errors.DATABASE_REPLACED);
                    }
                    byte[] listing = row.get(2);
                    return listing == null
                            ? Future.succeededFuture(known)
                            : compute(() -> new Update(known, raw(row.get(1)), new CodeVersions(listing)))
                                    .compose(Update::run);
                });
    }

    /** The way from one snapshot to the next. Its steps run one at a time, some on a worker. */
    private final class Update {
        private final CodeSnapshot known;
        private final String digest;
        private final CodeVersions versions;
        private final int[] changed;
        private final Map<Integer, CodeObject> objects;
        private final MemoryBudget.Account memory = budget.open();
        private long objectBytes;
        private long fetchedBytes;

        Update(CodeSnapshot known, String digest, CodeVersions versions) {
            this.known = known;
            this.digest = digest;
            this.versions = versions;
            this.changed = versions.changedSince(known.versions());
            this.objects = new HashMap<>(known.objects());
            this.objectBytes =
                    objects.values().stream().mapToLong(CodeObject::heapBytes).sum();
        }

        Future<CodeSnapshot> run() {
            Future<int[]> affected = known.versions().isEmpty() ? Future.succeededFuture(changed) : withDependents();
            return affected.compose(ids -> {
                        int[] all = IntStream.concat(IntStream.of(UNLOGGED), Arrays.stream(ids))
                                .toArray();
                        Arrays.stream(all).forEach(id -> replace(id, null));
                        return fetch(
                                Arrays.stream(all)
                                        .filter(id -> id == UNLOGGED || versions.has(id))
                                        .toArray(),
                                0,
                                BATCH_OBJECTS_MAX);
                    })
                    .andThen(_ -> memory.close());
        }

        private Future<int[]> withDependents() {
            return call(
                            script().addWithTexts(DEPENDENTS, array(changed, 0, changed.length)),
                            LISTING_BYTES_MAX,
                            FETCH_MAX)
                    .map(answer -> {
                        if (answer.isCut()) {
                            throw new SqlFailure(NO_MEMORY);
                        }
                        byte[] found =
                                Objects.requireNonNull(answer.rows().getFirst().getFirst());
                        int[] ids = new int[found.length / Integer.BYTES];
                        ByteBuffer.wrap(found).asIntBuffer().get(ids);
                        return ids;
                    });
        }

        private Future<CodeSnapshot> fetch(int[] ids, int from, int batchSize) {
            if (batchSize == 0 || objectBytes > CodeCaches.bytesMax(budget)) {
                return Future.succeededFuture(CodeSnapshot.unread(digest));
            }
            long unreserved = Math.min(fetchedBytes, budget.bytesMax() / UNRESERVED_SHARE);
            long reserved = fetchedBytes - unreserved;
            memory.report(unreserved);
            if (reserved > memory.reserved()
                    && !(memory.makeRoomFor(reserved - memory.reserved()) && memory.tryReserve(reserved))) {
                return Future.failedFuture(new SqlFailure(NO_MEMORY));
            }
            if (from == ids.length) {
                return compute(this::snapshot);
            }
            int to = Math.min(ids.length, from + batchSize);
            return call(
                            script().addWithTexts(DEFINITIONS, TRACKED, array(ids, from, to)),
                            Target.ANSWER_BYTES_MAX,
                            FETCH_MAX)
                    .compose(answer -> answer.isCut()
                            ? fetch(ids, from, (to - from) / 2)
                            : compute(() -> parse(answer)).compose(parsed -> {
                                parsed.forEach(this::replace);
                                return fetch(ids, to, batchSize);
                            }));
        }

        private void replace(int id, @Nullable CodeObject object) {
            CodeObject earlier = object == null ? objects.remove(id) : objects.put(id, object);
            long added = object == null ? 0 : object.heapBytes();
            fetchedBytes += added;
            objectBytes += added - (earlier == null ? 0 : earlier.heapBytes());
        }

        /** Most DDL, such as that of tables without defaults, leaves the code as it was. */
        private CodeSnapshot snapshot() {
            StoredCode code = objects.equals(known.objects()) ? known.code() : new StoredCode(objects.values());
            return new CodeSnapshot(
                    digest, versions, objects, code, versions.heapBytes() + objectBytes + code.heapBytes());
        }
    }

    private static Map<Integer, CodeObject> parse(Answer answer) {
        Map<Integer, CodeObject.Builder> builders = new HashMap<>();
        for (List<byte @Nullable []> row : answer.rows()) {
            int id = ByteBuffer.wrap(Objects.requireNonNull(row.getFirst())).getInt();
            add(row, builders.computeIfAbsent(id, _ -> new CodeObject.Builder()));
        }
        return builders.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().build()));
    }

    private static void add(List<byte @Nullable []> row, CodeObject.Builder object) {
        for (Access access : accesses(raw(row.get(1)), raw(row.get(2)))) {
            if (row.get(4) == null) {
                object.addCode(access, row.get(3) == null ? null : raw(row.get(3)));
            } else {
                object.addCause(
                        access, accesses(raw(row.get(3)), raw(row.get(4))).getFirst());
            }
        }
    }

    /** The uses have commas between them, and for the events of triggers a dot and the schema. */
    private static List<Access> accesses(String name, String uses) {
        String[] usesAndSchema = uses.split("\\.", 2);
        String schema = usesAndSchema.length == 2 ? usesAndSchema[1] : "";
        return Arrays.stream(usesAndSchema[0].split(",", -1))
                .map(use -> new Access(StoredCode.Use.valueOf(use), schema, name))
                .toList();
    }

    private Future<Answer> call(Script script, int bytesMax, Duration time) {
        return idle.callForBytes(script.end(), bytesMax, time).andThen(_ -> progressNanos = System.nanoTime());
    }

    private <T> Future<T> compute(Callable<T> task) {
        return idle.loop().executeBlocking(task, false).map(result -> {
            progressNanos = System.nanoTime();
            return Objects.requireNonNull(result);
        });
    }

    private static String array(int[] ids, int from, int to) {
        return Arrays.stream(ids, from, to)
                .mapToObj(Integer::toUnsignedString)
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static Script script() {
        return Script.readCommitted().add(SETTINGS);
    }

    private static String raw(byte @Nullable [] value) {
        return value == null ? "" : new String(value, StandardCharsets.ISO_8859_1);
    }
}
