package io.omnisql.node.pgwire;

import io.omnisql.node.sql.Tokens;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Executes CREATE INDEX CONCURRENTLY in a {@link LeaderSession}. It interrupts the node's implicit transaction, which must be admitted and still
 * empty. The index is built outside the log; the transaction then announces it to the other nodes (index-builds.sql). Event loop only.
 */
final class ConcurrentIndexBuild {
    private static final int BYTEA = 17;

    /** How long the client of a failed build waits for the removal of the index, so that it can repeat the statement at once. */
    private static final long DISCARD_MILLIS_MAX = 2_000;

    private final LeaderSession leader;
    private final PgSession session;
    private final TransactionCoordinator coordinator;

    ConcurrentIndexBuild(LeaderSession leader, PgSession session, TransactionCoordinator coordinator) {
        this.leader = leader;
        this.session = session;
        this.coordinator = coordinator;
    }

    /** Whether it is such a statement, and the session's transaction is the node's own. */
    boolean appliesTo(Classified statement) {
        Tokens tokens = statement.statement().tokens();
        ClientTransaction open = leader.transaction();
        return open != null
                && open.isImplicit()
                && open.admitted() != null
                && !session.state().readsOnly()
                && (tokens.are(0, "create", "index", "concurrently")
                        || tokens.are(0, "create", "unique", "index", "concurrently"));
    }

    /** Builds the index, ends the transaction and answers the client. Precondition: PostgreSQL has answered all messages. */
    Future<LeaderCommits.End> run(Classified statement) {
        ClientTransaction open = Objects.requireNonNull(leader.transaction());
        return build(statement.statement().tokens())
                .compose(ignored -> announce())
                .compose(ignored -> leader.commits().commit(open, "COMMIT"), this::rollBack)
                .compose(this::ended, lost -> discard().compose(ignored -> Future.failedFuture(lost)));
    }

    /** Sends all statements together, so that an abort of the transaction cannot come between them. */
    private Future<?> build(Tokens tokens) {
        boolean isUnique = tokens.is(1, "unique");
        String sql = (isUnique ? "CREATE UNIQUE" : "CREATE") + " INDEX CONCURRENTLY "
                + tokens.sql().substring(tokens.end(isUnique ? 3 : 2)).stripLeading();
        var answers = Stream.of(
                        "ROLLBACK",
                        "SET default_transaction_read_only = off",
                        sql,
                        SessionState.RESTORE_READ_ONLY,
                        "BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE")
                .map(each -> HiddenCall.send(session.backend(), each, List.of(), List.of(), session::reply))
                .toList();
        session.backend().flush();
        return Future.join(answers);
    }

    private Future<?> announce() {
        var announced = HiddenCall.send(
                session.backend(),
                "SELECT omnisql.announce_index($1)",
                List.of(BYTEA),
                List.of(HiddenCall.bytea(coordinator.captureToken())));
        session.backend().flush();
        return announced;
    }

    private Future<LeaderCommits.End> rollBack(Throwable failure) {
        if (!(failure instanceof HiddenCall.Failed failed) || !session.hasBackend()) {
            return Future.failedFuture(failure);
        }
        leader.replyError(ByteBuffer.wrap(failed.encoded()));
        return HiddenCommit.send(session.backend(), "ROLLBACK").map(answer -> {
            leader.status(answer.status());
            return LeaderCommits.End.FAILED;
        });
    }

    private Future<LeaderCommits.End> ended(LeaderCommits.End end) {
        if (end == LeaderCommits.End.COMMITTED) {
            session.reply(Answers.completed("CREATE INDEX"));
        }
        // An unknown outcome ends with a commit or with the epoch, whose end drops the index.
        return end == LeaderCommits.End.FAILED ? discard().map(end) : Future.succeededFuture(end);
    }

    private Future<Void> discard() {
        var dropped = coordinator
                .indexBuilds()
                .discard(session.backendPid())
                .toCompletableFuture()
                .copy();
        return Future.fromCompletionStage(
                dropped.completeOnTimeout(null, DISCARD_MILLIS_MAX, TimeUnit.MILLISECONDS), session.context());
    }
}
