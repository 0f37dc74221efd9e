package io.omnisql.session.wire;

import io.netty.channel.Channel;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;

/** Reads little of a new request, so that a session learns its size, and can wait for memory, before it holds much of it. */
public final class ClientReads extends DefaultMaxMessagesRecvByteBufAllocator {
    private ClientReads() {
        super(SocketTransport.READS_PER_TURN_MAX);
    }

    /** Call it before the channel's first read. */
    public static void install(Channel client) {
        client.config().setRecvByteBufAllocator(new ClientReads());
    }

    @Override
    public ExtendedHandle newHandle() {
        return new MaxMessageHandle() {
            private boolean mayHaveMore;

            @Override
            public int guess() {
                return mayHaveMore ? SocketTransport.READ_BYTES_MAX : SocketTransport.READ_BYTES_MIN;
            }

            @Override
            public void lastBytesRead(int bytes) {
                mayHaveMore = bytes == attemptedBytesRead();
                super.lastBytesRead(bytes);
            }
        };
    }
}
