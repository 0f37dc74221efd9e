package io.omnisql.router.across;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.wire.Channel;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;

/** The notices that groups send during one statement. postgres_fdw would drop them, and only the client's thread may write to the client. */
final class Notices {
    private static final int BYTES_MAX = 256 << 10;
    private static final Buffer OMITTED = BackendMessage.warning(
            SqlError.of(SqlState.WARNING, "further notices of this statement across groups are omitted"));

    private final Buffer kept = Buffer.buffer(0);
    private boolean isFull;

    void add(Buffer notice) {
        isFull |= kept.length() + notice.length() > BYTES_MAX;
        if (!isFull) {
            kept.appendBuffer(notice);
        }
    }

    void passTo(Channel client) throws IOException {
        client.write(kept);
        if (isFull) {
            client.write(OMITTED);
        }
    }
}
