package io.omnisql.session.request;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/**
 * A request that only runs one query or write: a Query, or Bind, perhaps Describe, Execute and Sync for the unnamed portal, perhaps after a
 * Parse of the unnamed statement. The statement has no hints or traits, and calls no function of a client.
 *
 * @param bytes all its messages
 * @param definition that of its Parse
 */
public record PlainRequest(
        Statement statement, Buffer bytes, @Nullable Prepared definition) {
    static final int BYTES_MAX = 16 << 10;

    private static final Buffer END = FrontendMessage.execute("").appendBuffer(FrontendMessage.SYNC);
    private static final Buffer DESCRIBED_END =
            FrontendMessage.describe('P', "").appendBuffer(END);

    /** The name of the statement, if the bytes from this offset on are exactly a Bind of the unnamed portal and its execution. */
    static @Nullable String boundStatement(Buffer bytes, int start) {
        int body = start + Frames.HEADER_BYTES;
        if (body >= bytes.length() || bytes.getByte(start) != 'B' || bytes.getByte(body) != 0) {
            return null;
        }
        long end = start + 1L + bytes.getInt(start + 1);
        if (end <= body || end >= bytes.length()) {
            return null;
        }
        Buffer rest = bytes.slice((int) end, bytes.length());
        return rest.equals(DESCRIBED_END) || rest.equals(END)
                ? Messages.text(bytes.slice(0, (int) end), body + 1)
                : null;
    }

    /** Whether the messages of a plain request that begins with Bind have a Describe. */
    static boolean describes(Buffer bytes) {
        return bytes.getByte(1 + bytes.getInt(1)) == 'D';
    }

    /** Null unless the statement is plain. */
    static @Nullable PlainRequest of(Statement statement, Buffer bytes, @Nullable Prepared definition) {
        boolean isPlain = (statement.kind() == Kind.READ || statement.kind() == Kind.WRITE)
                && statement.traits().isEmpty()
                && statement.hints().isEmpty()
                && statement.routines().isEmpty()
                && statement.names().footprint().equals(Footprint.NONE);
        return isPlain ? new PlainRequest(statement, bytes, definition) : null;
    }

    /** Whether the statement is a query. Otherwise it changes rows. */
    public boolean isRead() {
        return statement.kind() == Kind.READ;
    }

    /** Whether it is a Query of the simple protocol. */
    public boolean isSimple() {
        return bytes.getByte(0) == 'Q';
    }

    /** Whether it drops the unnamed statement, or replaces it by its {@link #definition}. */
    public boolean replacesUnnamedStatement() {
        return bytes.getByte(0) != 'B';
    }
}
