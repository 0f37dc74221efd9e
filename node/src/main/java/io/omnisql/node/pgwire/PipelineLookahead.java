package io.omnisql.node.pgwire;

import io.omnisql.node.pgprotocol.FrontendMessage.Bind;
import io.omnisql.node.pgprotocol.FrontendMessage.Parse;
import io.omnisql.node.pgprotocol.Piece;
import io.omnisql.node.sql.Classification.OmnisqlSetting;
import io.vertx.core.Future;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the client's messages up to Sync before the first write among them is handled. They are one transaction. If a log entry cannot
 * contain all of them, even the first write must run in a session on the leader. Event loop only.
 */
final class PipelineLookahead {
    private final PgSession session;
    private final PreparedStatements names;

    /** The number of the last message that was read ahead. */
    private long readUntil;

    PipelineLookahead(PgSession session, PreparedStatements names) {
        this.session = session;
        this.names = names;
    }

    /** Whether the statement, which is being parsed or bound, must begin a transaction on the leader. The caller must hold the session. */
    Future<Boolean> needsTransaction(Script first) {
        Classified only = first.only();
        if (session.input().taken() <= readUntil
                || only == null
                || !only.effect().needsTransaction()
                || session.state().settings().idempotencyKey() != null) {
            return Future.succeededFuture(false);
        }
        return session.input().awaitPipeline().map(rest -> {
            readUntil = session.input().taken() + rest.size();
            return isMixed(first, rest);
        });
    }

    private boolean isMixed(Script first, List<Piece.Frame> rest) {
        boolean hasExecuted = false;
        boolean wantsResults = false;
        for (Piece.Frame frame : rest) {
            if (frame.type() == 'S') {
                return false;
            }
            Script later = hasExecuted ? script(frame) : null;
            if ((wantsResults && frame.type() == 'E') || (later != null && cannotFollow(first, later))) {
                return true;
            }
            hasExecuted |= frame.type() == 'E';
            wantsResults |= hasExecuted && first.isLogged() && frame.type() == 'H';
        }
        return wantsResults; // A log entry has results only after its commit.
    }

    private boolean cannotFollow(Script first, Script later) {
        if (later.statements().stream().anyMatch(each -> each.kind() instanceof OmnisqlSetting)) {
            return false;
        }
        // If the first statement is no write, it calls a function, which may write or change a setting.
        return session.router().needsTransactions(later)
                || (first.isLogged() ? later.mixture() != null : later.isLogged());
    }

    private @Nullable Script script(Piece.Frame frame) {
        return switch (frame.type() == 'P' || frame.type() == 'B'
                ? ClientMessages.decode(frame, reportedLater -> {})
                : null) {
            case Parse parse -> ScriptClassifier.classifyNow(parse.sql(), session, session.backend());
            case Bind bind
            when !bind.statement().isEmpty() -> {
                Prepared prepared = names.statement(bind.statement());
                yield prepared == null ? null : prepared.script();
            }
            case null, default -> null;
        };
    }
}
