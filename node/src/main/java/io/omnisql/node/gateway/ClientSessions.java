package io.omnisql.node.gateway;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The sessions that clients of other nodes have on this node, because it is the leader. A write that runs in its client's session leaves its
 * state there, such as the sequence values that it has generated.
 */
public interface ClientSessions {
    /** No client of another node has a session here. */
    ClientSessions NONE = new ClientSessions() {
        @Override
        public CompletionStage<Optional<WriteOutcome>> write(WriteCommand command) {
            return CompletableFuture.completedFuture(Optional.empty());
        }

        @Override
        public void cancel(Key session) {}
    };

    /**
     * Names a session on the leader.
     *
     * @param processId with {@code secret}: what the leader gave the client's node for cancel requests; 0 if there is no session
     */
    record Key(int processId, int secret) {
        /** The client has no session on the leader, or the write does not need it. */
        public static final Key NONE = new Key(0, 0);

        /** The key with the two parts of a BackendKeyData message. */
        public static Key of(int processId, byte[] secret) {
            return new Key(processId, ByteBuffer.wrap(secret).getInt());
        }

        /** The key with this text form; {@link #NONE} for null. Throws {@link IllegalArgumentException} if the text is malformed. */
        static Key parse(@Nullable String text) {
            if (text == null) {
                return NONE;
            }
            String[] parts = text.split("/", 2);
            return new Key(Integer.parseInt(parts[0]), Integer.parseInt(parts[parts.length - 1]));
        }

        /** The form for {@link #parse}. */
        String text() {
            return processId + "/" + secret;
        }

        /** The secret as it is in a CancelRequest message. */
        public byte[] secretBytes() {
            return ByteBuffer.allocate(Integer.BYTES).putInt(secret).array();
        }
    }

    /**
     * Executes a write in the session that it names. The result is empty if that session does not exist or is busy; then nothing was done.
     */
    CompletionStage<Optional<WriteOutcome>> write(WriteCommand command);

    /** Cancels the statement that runs in a session. Does not block. */
    void cancel(Key session);
}
