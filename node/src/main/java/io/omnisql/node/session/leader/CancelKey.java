package io.omnisql.node.session.leader;

import io.omnisql.node.session.wire.Messages;
import io.vertx.core.buffer.Buffer;

/** The content of BackendKeyData, with which a CancelRequest names a session. */
public record CancelKey(int processId, int secret) {
    private static final int CANCEL_REQUEST_CODE = 80_877_102;
    private static final int CANCEL_REQUEST_BYTES = 16;

    /** The BackendKeyData message. */
    public Buffer announcement() {
        return Messages.message('K', Buffer.buffer().appendInt(processId).appendInt(secret));
    }

    /** The CancelRequest packet. */
    public Buffer request() {
        return Buffer.buffer()
                .appendInt(CANCEL_REQUEST_BYTES)
                .appendInt(CANCEL_REQUEST_CODE)
                .appendInt(processId)
                .appendInt(secret);
    }
}
