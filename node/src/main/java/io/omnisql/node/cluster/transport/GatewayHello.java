package io.omnisql.node.cluster.transport;

import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.UUID;

/**
 * The first frame of a gateway's connection, which the member returns. It names no node, so the connection can carry no message of the
 * replication protocol. Later releases may append fields.
 *
 * @param link the random id of the {@link GatewayLink} that the connection is, or belongs to
 * @param isSession whether it carries the SQL session of one client
 */
record GatewayHello(UUID link, boolean isSession) {
    Buffer encode() {
        return Buffer.buffer()
                .appendLong(link.getMostSignificantBits())
                .appendLong(link.getLeastSignificantBits())
                .appendByte((byte) (isSession ? 1 : 0));
    }

    static GatewayHello decode(Buffer bytes) throws IOException {
        var in = new Cursor(bytes);
        return new GatewayHello(new UUID(in.nextLong(), in.nextLong()), in.nextByte() != 0);
    }
}
