package io.omnisql.session.idempotency;

import io.omnisql.base.time.ClusterTime;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.Superuser;
import io.omnisql.session.leader.Control;
import io.omnisql.session.request.Message;
import io.omnisql.session.request.Request;
import io.omnisql.session.server.Answer;
import io.omnisql.session.server.Script;
import io.omnisql.session.server.Target;
import io.omnisql.session.state.Targets;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a request with an idempotency key at the leader. In one transaction block it looks the key up, and then either repeats the stored
 * result, or runs the request and stores its result. So it can simply be run again after a failover. It refuses a key whose {@link
 * Fingerprint} is that of another request. Event loop only.
 */
public final class KeyedWrite {
    private static final Duration INSTALLATION_MAX = Duration.ofSeconds(30);
    private static final String EXPIRY = Script.resource(KeyedWrite.class, "idempotency-key-expiry.sql");

    /** Creates the schema pg_omnisql with the store. */
    public static final String STORE = Script.resource(KeyedWrite.class, "idempotency-keys.sql") + EXPIRY;

    /** What the database lacks, by the SQLSTATE of a claim. */
    private static final Map<String, String> INSTALLATIONS =
            Map.of(SqlState.INVALID_SCHEMA_NAME, STORE, SqlState.UNDEFINED_FUNCTION, EXPIRY);

    private static final Instant POSTGRES_EPOCH = Instant.parse("2000-01-01T00:00:00Z");

    /** Startup parameters override what the owner of the database has set for it. */
    private static final Map<String, String> INSTALLER =
            Superuser.with(Map.of("user", Names.SUPERUSER, "lock_timeout", "0"));

    private static final SqlError TOO_LARGE = SqlError.withHint(
            SqlState.PROGRAM_LIMIT_EXCEEDED,
            "the result of a write with an idempotency key is larger than " + (Target.ANSWER_BYTES_MAX >> 20) + " MiB",
            "The write was rolled back. Return fewer rows or columns.");

    private static final SqlError COPY_NOT_STORED = SqlError.withHint(
            SqlState.STATEMENT_COMPLETION_UNKNOWN,
            "the write with this idempotency key was committed, but the data of its COPY were not stored",
            "Do not repeat the write. Use RETURNING without COPY for a result that can be repeated.");

    private static final SqlError NOT_COMPARED = SqlError.withHint(
            SqlState.WARNING,
            "the idempotency key was used through an earlier release, so this request was not compared with the first one",
            "This is the first result, and nothing was written.");

    private static final SqlError SETTINGS_NOT_COMPARED = SqlError.withHint(
            SqlState.WARNING,
            "this request or the first one with its idempotency key may have custom settings that were not compared",
            "This is the first result, and nothing was written. Set custom settings with SET, or make their values a part of the key.");

    /** The answer to a claim has the settings and a fingerprint beside a result of the largest size. */
    private static final int CLAIM_BYTES_MAX = 2 * Target.ANSWER_BYTES_MAX;

    private final Targets targets;
    private final Target target;
    private final Request request;
    private final byte[] key;
    private final Buffer start;
    private final ClusterTime time;

    /** The answers for the client so far. */
    private final List<Buffer> answers = new ArrayList<>();

    /** The last ParameterStatus of each setting. */
    private final Map<String, Buffer> reports = new LinkedHashMap<>();

    private boolean mayHaveCommitted;
    private boolean hasUsedKey = true;
    private boolean isRepetition;

    /** The session's settings, and the result that is stored for the key, if any. */
    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    private record Claim(RequestSettings settings, byte @Nullable [] stored) {}

    /** @param start precedes each step */
    public KeyedWrite(Targets targets, Target target, Request request, String key, Control.Start start) {
        this.targets = targets;
        this.target = target;
        this.request = request;
        this.key = Script.utf8(key);
        this.start = start.encode();
        this.time = targets.time();
    }

    /**
     * Returns the answer to the request, without ReadyForQuery. Fails only if the target is lost.
     *
     * @param isWrite false for a query, which uses the key only if its functions write
     */
    public Future<List<Buffer>> run(boolean isWrite, RequestContent content, SettingsProbe probe) {
        return claim(probe, true, INSTALLATIONS.size())
                .compose(claim -> answer(new Fingerprint(content.digest(), claim.settings), claim.stored, isWrite))
                .recover(this::abort)
                .map(ignored -> Stream.concat(answers.stream(), reports.values().stream())
                        .toList());
    }

    /** Whether the COMMIT was sent. */
    public boolean mayHaveCommitted() {
        return mayHaveCommitted;
    }

    /** False if the request was a query that wrote nothing. */
    public boolean hasUsedKey() {
        return hasUsedKey;
    }

    /** Whether the answer is the stored result, so that the request has not run in this session. */
    public boolean isRepetition() {
        return isRepetition;
    }

    private Future<Claim> claim(SettingsProbe probe, boolean readsDefaults, int installationsLeft) {
        Script script =
                probe.begin(readsDefaults).add("SELECT pg_omnisql.claim_key($1, $2)", key, timestamp(time.reached()));
        return call(script.end(), CLAIM_BYTES_MAX).compose(answer -> {
            Buffer error = answer.error();
            String state = error == null ? "" : BackendMessage.sqlState(error);
            if (readsDefaults && state.equals(SqlState.INSUFFICIENT_PRIVILEGE)) {
                return rollBack().compose(ignored -> claim(probe, false, installationsLeft));
            }
            String missing = INSTALLATIONS.get(state);
            if (installationsLeft > 0 && missing != null) {
                // If this fails, another session has won the race, or the last claim reports why.
                return rollBack()
                        .compose(ignored -> targets.runBeside(target.server(), INSTALLER, missing, INSTALLATION_MAX)
                                .otherwiseEmpty())
                        .compose(ignored -> claim(probe, readsDefaults, installationsLeft - 1));
            }
            List<List<byte @Nullable []>> rows = checked(answer).rows();
            return Future.succeededFuture(new Claim(
                    probe.read(rows.subList(0, rows.size() - 1)), rows.getLast().getFirst()));
        });
    }

    private Future<Void> answer(Fingerprint own, byte @Nullable [] stored, boolean isWrite) {
        if (stored == null) {
            return execute(result -> commit(result.appendBuffer(own.encode()), isWrite));
        }
        Fingerprint first = Fingerprint.in(stored);
        if (first == null) {
            return repeat(stored, NOT_COMPARED);
        }
        if (first.matches(own)) {
            boolean isCertain = first.settings().isComplete() && own.settings().isComplete();
            return (isCertain ? repeat(stored) : repeat(stored, SETTINGS_NOT_COMPARED))
                    .recover(KeyedWrite::committedWithoutResult);
        }
        if (isWrite) {
            throw new SqlFailure(StoredResult.MISMATCH);
        }
        // A driver may send a query of its own between the key and the retry.
        return execute(result -> refuseIfWritten().compose(ignored -> commit(result, false)));
    }

    /** Any other error would tell the client that its write has had no effect. */
    private static Future<Void> committedWithoutResult(Throwable failure) {
        if (!(failure instanceof SqlFailure refused)) {
            return Future.failedFuture(failure);
        }
        return Future.failedFuture(new SqlFailure(SqlError.withHint(
                SqlState.STATEMENT_COMPLETION_UNKNOWN,
                "the write with this idempotency key was committed, but its result cannot be repeated: "
                        + refused.error().message(),
                "Do not repeat the write with another key.")));
    }

    private Future<Void> refuseIfWritten() {
        String written = "SELECT WHERE pg_catalog.pg_current_xact_id_if_assigned() IS NOT NULL";
        return call(new Script().add(written).end())
                .compose(answer -> answer.rows().isEmpty()
                        ? Future.succeededFuture()
                        : Future.failedFuture(new SqlFailure(StoredResult.MISMATCH)));
    }

    /** @param finish gets the result if the request has succeeded */
    private Future<Void> execute(Function<Buffer, Future<Void>> finish) {
        return call(described(true)).compose(answer -> {
            Buffer result = Buffer.buffer();
            Iterator<Boolean> isNodes = descriptions();
            for (Buffer message : answer.messages()) {
                if (StoredResult.TYPES.indexOf(message.getByte(0)) >= 0 && !isDescription(message)) {
                    result.appendBuffer(message);
                }
                boolean isOwn = isDescription(message) && !isQuery() && isNodes.next();
                if (message.getByte(0) == 'T' && (isOwn || isQuery())) {
                    result.appendBuffer(message);
                }
                if (!isOwn && message.getByte(0) != 'S') {
                    answers.add(message);
                }
            }
            return checked(answer).error() == null ? finish.apply(result) : rollBack();
        });
    }

    private Future<Void> commit(Buffer result, boolean isWrite) {
        mayHaveCommitted = true;
        String store = "SELECT pg_omnisql.store_result($1, $2, " + isWrite + ", $3, $4)";
        return call(new Script()
                        .add(store, key, result.getBytes(), timestamp(time.now()), timestamp(time.reached()))
                        .add("COMMIT")
                        .end())
                .compose(answer -> {
                    answers.addAll(answer.all('N'));
                    Buffer error = answer.error();
                    if (error != null) {
                        fail(error);
                        return rollBack();
                    }
                    hasUsedKey = Objects.requireNonNull(answer.rows().getFirst().getFirst())[0] != 0;
                    return Future.succeededFuture();
                });
    }

    private Future<Void> repeat(byte[] stored, SqlError warning) {
        return repeat(stored).onSuccess(ignored -> answers.addFirst(BackendMessage.warning(warning)));
    }

    /** The request's other messages run as usual, because the client expects their effects and answers. */
    private Future<Void> repeat(byte[] stored) {
        List<StoredResult> results = StoredResult.parse(stored);
        if (results.size() != request.executed().size()) {
            throw new SqlFailure(StoredResult.MISMATCH);
        }
        if (results.stream().anyMatch(StoredResult::isOfCopy)) {
            throw new SqlFailure(COPY_NOT_STORED);
        }
        Future<List<Buffer>> others = isQuery()
                ? call(FrontendMessage.close('S', "").appendBuffer(FrontendMessage.SYNC))
                        .map(List.of())
                : call(described(false)).map(answer -> checked(answer).messages());
        return others.compose(messages -> merge(messages, results.iterator())).compose(ignored -> {
            isRepetition = true;
            return rollBack();
        });
    }

    private Future<Void> merge(List<Buffer> messages, Iterator<StoredResult> results) {
        Future<Void> merged = Future.succeededFuture();
        Iterator<Boolean> isNodes = descriptions();
        for (Buffer message : messages) {
            StoredResult result = isDescription(message) && isNodes.next() ? results.next() : null;
            Buffer description = message.getByte(0) == 'T' ? message : null;
            merged = merged.compose(ignored -> result == null ? add(List.of(message)) : add(result, description));
        }
        while (isQuery() && results.hasNext()) {
            StoredResult result = results.next();
            Buffer description = result.textDescription();
            merged = merged.compose(ignored -> add(description == null ? List.of() : List.of(description)))
                    .compose(ignored -> add(result, description));
        }
        return merged;
    }

    private Future<Void> add(StoredResult result, @Nullable Buffer description) {
        Buffer conversion = result.conversionTo(description);
        Future<List<Buffer>> rows = conversion == null
                ? Future.succeededFuture(result.rows())
                : call(conversion).map(answer -> {
                    var _ = checked(answer).rows();
                    return answer.all('D');
                });
        return rows.compose(this::add).compose(ignored -> add(List.of(result.completion())));
    }

    /** Fails at the first error among the messages. */
    private Future<Void> add(List<Buffer> messages) {
        for (Buffer message : messages) {
            if (message.getByte(0) == 'E') {
                return Future.failedFuture(new SqlFailure(BackendMessage.toError(message)));
            }
            answers.add(message);
        }
        return Future.succeededFuture();
    }

    /** The request with a Describe before each Execute, or in its place. The stored rows need their types and formats. */
    private Buffer described(boolean executes) {
        Buffer messages = Buffer.buffer();
        for (Message message : request.messages()) {
            if (message.type() == 'E') {
                messages.appendBuffer(FrontendMessage.describe('P', Objects.requireNonNull(message.name())));
            }
            if (message.type() != 'E' || executes) {
                messages.appendBuffer(message.bytes());
            }
        }
        return messages;
    }

    /** For each RowDescription or NoData in the answer to {@link #described}: whether the node has asked for it. */
    private Iterator<Boolean> descriptions() {
        return request.messages().stream()
                .filter(message -> message.type() == 'D' || message.type() == 'E')
                .map(message -> message.type() == 'E')
                .iterator();
    }

    private Future<Void> abort(Throwable failure) {
        if (target.loss() != null) {
            return Future.failedFuture(failure);
        }
        fail(BackendMessage.error(failure instanceof SqlFailure refused ? refused.error() : StoredResult.MISMATCH));
        return rollBack();
    }

    /** As in PostgreSQL, the last statement of a Query does not complete if its commit fails. */
    private void fail(Buffer error) {
        if (isQuery() && !answers.isEmpty() && answers.getLast().getByte(0) == 'C') {
            answers.removeLast();
        }
        answers.add(error);
    }

    /** Repeats the ROLLBACK if a request to cancel hits it. */
    private Future<Void> rollBack() {
        return call(new Script().add("ROLLBACK").end()).compose(answer -> {
            Buffer error = answer.error();
            boolean isCancelled =
                    error != null && BackendMessage.sqlState(error).equals(SqlState.QUERY_CANCELED);
            return isCancelled ? rollBack() : Future.succeededFuture();
        });
    }

    private Future<Answer> call(Buffer messages) {
        return call(messages, Target.ANSWER_BYTES_MAX);
    }

    private Future<Answer> call(Buffer messages, int answerBytesMax) {
        Buffer started = Buffer.buffer(start.length() + messages.length())
                .appendBuffer(start)
                .appendBuffer(messages);
        return target.callForBytes(started, answerBytesMax)
                .onSuccess(answer -> answer.all('S')
                        .forEach(report -> reports.put(Messages.text(report, Frames.HEADER_BYTES), report)));
    }

    /** The binary form of a timestamptz. */
    private static byte[] timestamp(Instant value) {
        return Buffer.buffer()
                .appendLong(ChronoUnit.MICROS.between(POSTGRES_EPOCH, value))
                .getBytes();
    }

    private boolean isQuery() {
        return request.last().type() == 'Q';
    }

    private static boolean isDescription(Buffer message) {
        return message.getByte(0) == 'T' || message.getByte(0) == 'n';
    }

    private static Answer checked(Answer answer) {
        if (answer.isCut()) {
            throw new SqlFailure(TOO_LARGE);
        }
        return answer;
    }
}
