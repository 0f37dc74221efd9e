package io.omnisql.node.pgwire;

import io.omnisql.node.pgprotocol.BackendDecoder;
import io.omnisql.node.pgprotocol.BackendMessage.ErrorResponse;
import io.omnisql.node.pgprotocol.ErrorFields;
import io.omnisql.node.pgprotocol.FrontendEncoder;
import io.omnisql.node.pgprotocol.FrontendMessage;
import io.omnisql.node.pgprotocol.FrontendMessage.Bind;
import io.omnisql.node.pgprotocol.FrontendMessage.Close;
import io.omnisql.node.pgprotocol.FrontendMessage.Execute;
import io.omnisql.node.pgprotocol.FrontendMessage.Parse;
import io.omnisql.node.pgprotocol.FrontendMessage.Query;
import io.omnisql.node.pgprotocol.FrontendMessage.Sync;
import io.omnisql.node.pgprotocol.FrontendMessage.Target;
import io.omnisql.node.pgprotocol.Piece;
import io.omnisql.node.transaction.TransactionSession;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A statement with parameters that the node itself executes in the client's PostgreSQL session. The client gets no answer to it.
 * Parameters never become part of a text that PostgreSQL logs or shows to others.
 */
final class HiddenCall {
    /** The name of the statement and the portal. With a name, the client's unnamed statement and portal stay unchanged. */
    static final String NAME = "omnisql.call";

    private final BackendLink backend;
    private final boolean endsUnit;
    private final HiddenRows rows = new HiddenRows();
    private final Promise<List<List<String>>> promise = Promise.promise();
    private @Nullable ErrorFields error;
    private byte @Nullable [] errorMessage;

    private final Consumer<ByteBuffer> notices;

    private HiddenCall(BackendLink backend, boolean endsUnit, Consumer<ByteBuffer> notices) {
        this.backend = backend;
        this.endsUnit = endsUnit;
        this.notices = notices;
    }

    /** Bytes in the text format of PostgreSQL's type bytea. */
    static String bytea(byte[] bytes) {
        return "\\x" + HexFormat.of().formatHex(bytes);
    }

    /** PostgreSQL refused the statement. */
    static final class Failed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient ErrorFields error;
        private final byte[] encoded;

        Failed(ErrorFields error, byte[] encoded) {
            super(error.sqlState() + " " + error.message(), null, false, false);
            this.error = error;
            this.encoded = encoded;
        }

        ErrorFields error() {
            return error;
        }

        /** PostgreSQL's own error message, encoded. */
        byte[] encoded() {
            return encoded;
        }
    }

    /**
     * Executes a statement and sends Sync. Returns the rows as texts, or fails with {@link Failed}. The caller must flush.
     *
     * @param values in text format
     */
    static Future<List<List<String>>> send(
            BackendLink backend, String sql, List<Integer> types, List<@Nullable String> values) {
        return send(backend, sql, types, values, notice -> {});
    }

    /** The same; {@code notices} gets PostgreSQL's NoticeResponse messages. */
    static Future<List<List<String>>> send(
            BackendLink backend,
            String sql,
            List<Integer> types,
            List<@Nullable String> values,
            Consumer<ByteBuffer> notices) {
        var call = new HiddenCall(backend, true, notices);
        call.execute(sql, types, values);
        backend.send(encoded(new Sync()), call.new Part(Reply.Kind.SYNC));
        return call.promise.future();
    }

    /**
     * Executes a statement among the client's messages, without a Sync. If it fails, for example because it was cancelled, PostgreSQL skips
     * all messages up to the next Sync. {@code onError} then gets PostgreSQL's encoded error, and must send it to the client.
     */
    static void sendWithin(
            BackendLink backend,
            String sql,
            List<Integer> types,
            List<@Nullable String> values,
            Consumer<byte[]> onError) {
        var call = new HiddenCall(backend, false, notice -> {});
        var _ = call.promise.future().onFailure(failure -> {
            if (failure instanceof Failed failed) {
                onError.accept(failed.encoded());
            }
        });
        call.execute(sql, types, values);
    }

    /** Executes statements without parameters as one simple query, and hides the parameters of the transaction's later statements. */
    static Future<?> sendFirst(BackendLink backend, String sql, Consumer<ByteBuffer> notices) {
        var call = new HiddenCall(backend, true, notices);
        String all = sql + ";" + String.join(";", TransactionSession.HIDE_PARAMETERS);
        backend.send(encoded(new Query(all)), call.new Part(Reply.Kind.QUERY));
        return call.promise.future();
    }

    /**
     * Like {@link #send}, for a transaction in which only the node's statements have run since {@link #sendFirst}. That has dropped the unnamed
     * statement, so this one can use it and needs no Close messages.
     */
    static Future<List<List<String>>> sendNext(
            BackendLink backend, String sql, List<Integer> types, List<@Nullable String> values) {
        var call = new HiddenCall(backend, true, notice -> {});
        backend.send(encoded(new Parse("", sql, types)), call.new Part(Reply.Kind.PARSE));
        backend.send(encoded(new Bind("", "", List.of(), texts(values), List.of())), call.new Part(Reply.Kind.BIND));
        backend.send(encoded(new Execute("", 0)), call.new Part(Reply.Kind.EXECUTE));
        backend.send(encoded(new Sync()), call.new Part(Reply.Kind.SYNC));
        return call.promise.future();
    }

    private void execute(String sql, List<Integer> types, List<@Nullable String> values) {
        if (!values.isEmpty()) {
            TransactionSession.HIDE_PARAMETERS.forEach(setting -> executeOnce(setting, List.of(), new ArrayList<>()));
        }
        executeOnce(sql, types, texts(values));
    }

    private static List<byte @Nullable []> texts(List<@Nullable String> values) {
        List<byte @Nullable []> texts = new ArrayList<>();
        for (String value : values) {
            texts.add(value == null ? null : value.getBytes(StandardCharsets.UTF_8));
        }
        return texts;
    }

    private void executeOnce(String sql, List<Integer> types, List<byte @Nullable []> values) {
        // A failed call has left its statement open.
        backend.send(encoded(new Close(Target.STATEMENT, NAME)), new Part(Reply.Kind.CLOSE));
        backend.send(encoded(new Parse(NAME, sql, types)), new Part(Reply.Kind.PARSE));
        backend.send(encoded(new Bind(NAME, NAME, List.of(), values, List.of())), new Part(Reply.Kind.BIND));
        backend.send(encoded(new Execute(NAME, 0)), new Part(Reply.Kind.EXECUTE));
        backend.send(encoded(new Close(Target.PORTAL, NAME)), new Part(Reply.Kind.CLOSE));
        // Clients must not see it in pg_prepared_statements.
        backend.send(encoded(new Close(Target.STATEMENT, NAME)), new Part(Reply.Kind.CLOSE));
    }

    private static ByteBuffer encoded(FrontendMessage message) {
        return ByteBuffer.wrap(FrontendEncoder.encode(message));
    }

    /** The answer to one of the messages. */
    private final class Part extends Reply {
        Part(Kind kind) {
            super(kind);
        }

        @Override
        void frame(Piece.Frame frame) {
            if (frame.type() == 'N') {
                notices.accept(frame.bytes());
            }
        }

        @Override
        void passing(ByteBuffer bytes) {
            rows.add(bytes);
        }

        @Override
        void failed(Piece.Frame frame) {
            if (BackendDecoder.UTF_8.decode(frame.type(), frame.body()) instanceof ErrorResponse response) {
                error = response.fields();
                errorMessage = new byte[frame.bytes().remaining()];
                frame.bytes().duplicate().get(errorMessage);
            }
            if (!endsUnit) {
                boolean _ = fail();
            }
        }

        @Override
        void lost() {
            promise.tryFail("the session of PostgreSQL was lost");
        }

        @Override
        void completed() {
            if (kind().outlivesErrors() && !fail()) {
                promise.tryComplete(rows.texts());
            }
        }

        private boolean fail() {
            ErrorFields known = error;
            byte[] message = errorMessage;
            return known != null && message != null && promise.tryFail(new Failed(known, message));
        }
    }
}
