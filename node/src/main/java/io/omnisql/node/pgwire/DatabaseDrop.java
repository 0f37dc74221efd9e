package io.omnisql.node.pgwire;

import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/**
 * Executes DROP DATABASE in a {@link LeaderSession}, outside a transaction. No client owns a database, so the statement changes nothing and needs no
 * log entry. But PostgreSQL gives its usual error, or the notice of IF EXISTS, only in a session that may write. Event loop only.
 */
final class DatabaseDrop {
    private DatabaseDrop() {}

    static boolean appliesTo(Classified statement, LeaderSession leader, PgSession session) {
        return statement.statement().tokens().are(0, "drop", "database")
                && !leader.isInTransaction()
                && !session.state().readsOnly();
    }

    /** Answers the client. Precondition: PostgreSQL has answered all messages. */
    static Future<LeaderCommits.End> run(Classified statement, PgSession session) {
        var answers = Stream.of(
                        "SET default_transaction_read_only = off", statement.sql(), SessionState.RESTORE_READ_ONLY)
                .map(each -> HiddenCall.send(session.backend(), each, List.of(), List.of(), session::reply))
                .toList();
        session.backend().flush();
        return Future.join(answers).transform(result -> {
            if (result.succeeded()) {
                session.reply(Answers.completed("DROP DATABASE"));
                return Future.succeededFuture(LeaderCommits.End.COMMITTED);
            }
            if (result.cause() instanceof HiddenCall.Failed failed) {
                session.reply(ByteBuffer.wrap(failed.encoded()));
                return Future.succeededFuture(LeaderCommits.End.FAILED);
            }
            return Future.failedFuture(result.cause());
        });
    }
}
