package io.omnisql.session.stream;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.session.cluster.WatchedWrite;
import io.vertx.core.buffer.Buffer;
import java.util.Locale;

/**
 * Finds the node's own logical messages in one stream of pgoutput. They carry the results of writes, also to tables that are not
 * published. Not thread-safe.
 */
final class OwnMessageFilter {
    /** XLogData has a type, two positions and a time before the message of the plugin. */
    private static final int PLUGIN_OFFSET = Frames.HEADER_BYTES + 1 + 3 * Long.BYTES;

    /** After the type, the flags and the position of the message. */
    private static final int PREFIX_OFFSET = PLUGIN_OFFSET + 2 + Long.BYTES;

    private static final Buffer PREFIX = Buffer.buffer(WatchedWrite.PREFIX + "\0");

    private final boolean isPgoutput;

    /** Between Stream Start and Stream Stop each message also has a transaction id. */
    private boolean isInStreamedTransaction;

    private boolean isDropping;

    /** For the stream that this command starts. The command does not name the plugin, but pgoutput requires an option of its own. */
    OwnMessageFilter(String command) {
        this.isPgoutput = command.toLowerCase(Locale.ROOT).contains("publication_names");
    }

    /** Whether the current frame is part of a message of the node. It must see every frame of the stream. */
    boolean drops(Frames frame) {
        if (isPgoutput && frame.isFirst()) {
            isDropping = frame.type() == 'd'
                    && frame.size() > PLUGIN_OFFSET
                    && frame.firstByte() == 'w'
                    && isOwn(frame.bytes());
        }
        return isDropping;
    }

    private boolean isOwn(Buffer message) {
        byte type = message.getByte(PLUGIN_OFFSET);
        if (type == 'S' || type == 'E') {
            isInStreamedTransaction = type == 'S';
        }
        int start = PREFIX_OFFSET + (isInStreamedTransaction ? Integer.BYTES : 0);
        int end = start + PREFIX.length();
        return type == 'M'
                && end <= message.length()
                && message.slice(start, end).equals(PREFIX);
    }
}
