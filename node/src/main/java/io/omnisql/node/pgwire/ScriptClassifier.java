package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.LeaderObjects;
import io.omnisql.node.gateway.ReadLevel;
import io.vertx.core.Future;
import java.util.Objects;

/** Classifies a client's query text by its words, and by what the catalog says about the functions and tables that it names. */
final class ScriptClassifier {
    /** A longer text is not classified on the event loop, because it takes too much time. */
    private static final int LARGE_TEXT_BYTES = 64 << 10;

    private ScriptClassifier() {}

    static Future<Script> classify(String sql, PgSession session) {
        KnownWriters known = session.parts().knownWriters();
        boolean escapes = session.backend().hasBackslashEscapes();
        Future<Script> byText = sql.length() <= LARGE_TEXT_BYTES
                ? Future.succeededFuture(Script.of(sql, escapes, known::contains))
                : session.context()
                        .executeBlocking(() -> Script.of(sql, escapes, known::contains), false)
                        .map(script -> Objects.requireNonNull(script));
        return byText.compose(script -> byCatalog(script, session));
    }

    /** Classifies a text for the session behind {@code link}, without waiting for the catalog. */
    static Script classifyNow(String sql, PgSession session, BackendLink link) {
        return Script.of(sql, link.hasBackslashEscapes(), ignored -> false)
                .with(session.calls().knownLeaderObjects(), false);
    }

    private static Future<Script> byCatalog(Script script, PgSession session) {
        boolean mayUseLeader = session.calls().transactions() != null
                && (session.isIdle() || session.router().isLeading());
        if (!mayUseLeader || !script.readsTables()) {
            return Future.succeededFuture(script);
        }
        return (script.needsTransactions()
                        ? Future.succeededFuture()
                        : session.router().catchUp())
                .compose(ignored -> session.calls().leaderObjects())
                .compose(objects -> withNewFunctions(objects, script, session))
                .map(objects -> script.with(objects, session.state().settings().idempotencyKey() != null));
    }

    /** Another client may just have created a function. If the wait fails, the query's own wait reports that. */
    private static Future<LeaderObjects> withNewFunctions(LeaderObjects objects, Script script, PgSession session) {
        ClientSettings settings = session.state().settings();
        boolean mayBeBehind =
                settings.readLevel() != ReadLevel.LOCAL && session.calls().mayBeBehind() && !script.choosesReadLevel();
        return mayBeBehind
                        && script.statements().stream()
                                .anyMatch(each -> each.readsTables()
                                        && objects.lacksFunctionOf(
                                                each.statement().tokens()))
                ? session.calls()
                        .awaitRead(settings.readLevel(), settings, true)
                        .compose(ignored -> session.calls().leaderObjects())
                : Future.succeededFuture(objects);
    }
}
