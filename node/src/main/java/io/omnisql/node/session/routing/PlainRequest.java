package io.omnisql.node.session.routing;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.vertx.core.buffer.Buffer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A request that only runs one prepared query or write in the unnamed portal: Bind, perhaps Describe, Execute and Sync. The statement has no
 * hints or traits, and calls no function of a client.
 *
 * @param bytes all its messages
 */
public record PlainRequest(Statement statement, Buffer bytes) {
    private static final int BYTES_MAX = 16 << 10;
    private static final Buffer END = FrontendMessage.execute("").appendBuffer(FrontendMessage.SYNC);
    private static final Buffer DESCRIBED_END =
            FrontendMessage.describe('P', "").appendBuffer(END);
    private static final Request ANY_READ = Request.running(Kind.READ);
    private static final Request ANY_WRITE = Request.running(Kind.WRITE);

    /** Null unless the bytes are exactly one such request. They must begin with the header of a Bind of this size. */
    static @Nullable PlainRequest of(Buffer bytes, int bindBytes, Function<String, Statement> prepared) {
        if (bytes.length() > BYTES_MAX || bindBytes >= bytes.length() || bytes.getByte(Frames.HEADER_BYTES) != 0) {
            return null;
        }
        Buffer rest = bytes.slice(bindBytes, bytes.length());
        if (!rest.equals(DESCRIBED_END) && !rest.equals(END)) {
            return null;
        }
        Statement statement = prepared.apply(Messages.text(bytes.slice(0, bindBytes), Frames.HEADER_BYTES + 1));
        return isPlain(statement) ? new PlainRequest(statement, bytes) : null;
    }

    /** Whether the statement is a query. Otherwise it changes rows. */
    public boolean isRead() {
        return statement.kind() == Kind.READ;
    }

    /** Its route, which is the same for all plain statements of a kind. */
    public Route route(RequestRouter.SessionView session, RequestRouter.ClusterView cluster) {
        return RequestRouter.route(isRead() ? ANY_READ : ANY_WRITE, session, cluster);
    }

    private static boolean isPlain(Statement statement) {
        return (statement.kind() == Kind.READ || statement.kind() == Kind.WRITE)
                && statement.traits().isEmpty()
                && statement.hints().isEmpty()
                && statement.routines().isEmpty()
                && statement.names().footprint().equals(Footprint.NONE);
    }
}
