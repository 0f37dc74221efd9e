package io.omnisql.node.pgwire;

import io.omnisql.node.pgprotocol.FrontendEncoder;
import io.omnisql.node.pgprotocol.FrontendMessage;
import io.omnisql.node.pgprotocol.FrontendMessage.Bind;
import io.omnisql.node.pgprotocol.FrontendMessage.Close;
import io.omnisql.node.pgprotocol.FrontendMessage.Execute;
import io.omnisql.node.pgprotocol.FrontendMessage.Parse;
import io.omnisql.node.pgprotocol.FrontendMessage.Target;
import io.omnisql.node.pgprotocol.Piece;
import io.omnisql.node.sql.StatementEffect;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps COMMIT and ROLLBACK out of PostgreSQL's named statements. The SQL command EXECUTE can run any of these, also within a function, so the node
 * would not see the end of the transaction. PostgreSQL gets a placeholder at Parse, and the real statement only for the client's Execute.
 */
final class TransactionEnds {
    private static final String PORTAL = "omnisql.end";

    private TransactionEnds() {}

    /** The text to prepare under a name. Like COMMIT, the placeholder can be parsed and bound in a failed transaction. */
    static String textFor(String name, Prepared statement, String text) {
        return isReplaced(name, statement) ? SimpleQueries.FAILING : text;
    }

    private static boolean isReplaced(String name, @Nullable Prepared statement) {
        StatementEffect effect = statement == null ? null : statement.effect();
        return !name.isEmpty() && effect != null && effect.endsTransaction();
    }

    /**
     * Returns the message to send for the client's Execute. For a placeholder, this first binds the real statement.
     *
     * @param onError gets PostgreSQL's error, after which it skips the Execute
     */
    static ByteBuffer execute(
            @Nullable Portal portal, ByteBuffer execute, BackendLink backend, Consumer<Piece.Frame> onError) {
        Classified statement = portal == null ? null : portal.statement();
        if (portal == null || statement == null || !isReplaced(portal.bind().statement(), portal.prepared())) {
            return execute;
        }
        bind(PORTAL, statement.effect().sql(), backend, onError);
        return ByteBuffer.wrap(FrontendEncoder.encode(new Execute(PORTAL, 0)));
    }

    /**
     * Precedes the client's Execute. If the portal has a BEGIN, binds it again unless PostgreSQL certainly has the right text. A client's function
     * may have replaced a named statement or portal, and the session's read-only default may have changed since Parse.
     */
    static void renewBegin(
            @Nullable Portal portal,
            Function<Classified, String> text,
            BackendLink backend,
            Consumer<Piece.Frame> onError) {
        Prepared prepared = portal == null ? null : portal.prepared();
        Classified statement = prepared == null ? null : prepared.statement();
        if (portal == null
                || prepared == null
                || statement == null
                || !statement.effect().beginsTransaction()) {
            return;
        }
        String sql = text.apply(statement);
        String name = portal.bind().portal();
        if (!name.isEmpty() || !portal.bind().statement().isEmpty() || !sql.equals(prepared.text())) {
            send(new Close(Target.PORTAL, name), Reply.Kind.CLOSE, backend, onError);
            bind(name, sql, backend, onError);
        }
    }

    private static void bind(String portal, String sql, BackendLink backend, Consumer<Piece.Frame> onError) {
        send(new Parse("", sql, List.of()), Reply.Kind.PARSE, backend, onError);
        send(new Bind(portal, "", List.of(), List.of(), List.of()), Reply.Kind.BIND, backend, onError);
        backend.unnamedReplaced();
    }

    private static void send(
            FrontendMessage message, Reply.Kind kind, BackendLink backend, Consumer<Piece.Frame> onError) {
        backend.send(message, new RelayedReply(kind, ignored -> {}, onError, () -> {}));
    }
}
