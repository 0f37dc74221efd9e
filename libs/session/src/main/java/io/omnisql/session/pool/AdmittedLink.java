package io.omnisql.session.pool;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.session.leader.Control;
import io.omnisql.session.wire.Link;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The link to a backend that has a place. It adds the server's messages for the pool to the answers. Event loop only. */
final class AdmittedLink implements Link {
    private final Link backend;
    private final BackendLimit.Place place;
    private @Nullable Listener listener;
    private @Nullable Buffer announcement;

    /** Of the answer that is arriving: the bytes of its header that have passed, the length so far, and the bytes that its body lacks. */
    private int headerBytes;

    private int length;
    private int missing;

    AdmittedLink(Context loop, Link backend, BackendLimit.Place place, Buffer announcement) {
        this.backend = backend;
        this.place = place;
        this.announcement = announcement;
        backend.listen(new FromBackend());
        place.onClaim(waited -> loop.runOnContext(_ -> claim(waited)));
    }

    @Override
    public void listen(Listener next) {
        listener = next;
    }

    @Override
    public void write(Buffer bytes) {
        backend.write(bytes);
    }

    @Override
    public boolean isFull() {
        return backend.isFull();
    }

    @Override
    public long heldBytes() {
        return backend.heldBytes();
    }

    @Override
    public void setPaused(boolean isPaused) {
        backend.setPaused(isPaused);
    }

    @Override
    public void close() {
        listener = null;
        backend.close();
        place.release();
    }

    private void claim(Duration waited) {
        if (listener != null && announcement == null && headerBytes == 0 && missing == 0) {
            listener.received(new Control.PlaceWanted(waited).encode());
        }
    }

    private void followMessages(Buffer bytes) {
        int at = 0;
        while (at < bytes.length()) {
            if (missing > 0) {
                int passed = Math.min(missing, bytes.length() - at);
                missing -= passed;
                at += passed;
            } else {
                length = length << Byte.SIZE | bytes.getUnsignedByte(at++); // The type is shifted out.
                headerBytes = (headerBytes + 1) % Frames.HEADER_BYTES;
                missing = headerBytes == 0 ? length - Integer.BYTES : 0;
            }
        }
    }

    private final class FromBackend implements Listener {
        @Override
        public void received(Buffer bytes) {
            followMessages(bytes);
            Buffer all = announcement == null ? bytes : announcement.appendBuffer(bytes);
            announcement = null;
            if (listener != null) {
                listener.received(all);
            }
        }

        @Override
        public void drained() {
            if (listener != null) {
                listener.drained();
            }
        }

        @Override
        public void closed() {
            Listener last = listener;
            listener = null;
            place.release();
            if (last != null) {
                last.closed();
            }
        }
    }
}
