package io.omnisql.session.wire;

import io.vertx.core.buffer.Buffer;

/** One end of a byte stream with back pressure. All calls and callbacks happen on one event loop. */
public interface Link {
    /** Sets or replaces the listener. Must be called before the event loop runs its next task. */
    void listen(Listener listener);

    /** Sends the bytes, which the caller must not change afterwards. Does nothing on a closed link. */
    void write(Buffer bytes);

    /** Whether the writer should wait for {@link Listener#drained}. */
    boolean isFull();

    /** About the memory that its buffers and queues use. */
    default long heldBytes() {
        return 0;
    }

    /** Stops or resumes reading. The bytes that have been read may still be delivered. */
    void setPaused(boolean isPaused);

    /** Closes the link. The listener gets no more calls. */
    void close();

    /** Receives the events of a link. */
    interface Listener {
        /** The next bytes, cut anywhere. The listener may keep them. */
        void received(Buffer bytes);

        /** The link may be no longer full, or its {@link Link#heldBytes} have changed. */
        default void drained() {}

        /** The other side has closed the link, and all its bytes were delivered. */
        void closed();
    }
}
