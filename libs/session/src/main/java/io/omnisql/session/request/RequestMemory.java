package io.omnisql.session.request;

import io.omnisql.session.memory.MemoryBudget.Account;

/** Decides whether a session keeps the request that is arriving, streams it, or waits for memory. Not thread-safe. */
public final class RequestMemory {
    /** A larger request is streamed, so it cannot be repeated after a failover. */
    static final int REQUEST_BYTES_MAX = 20 << 20;

    /** An idle session may keep this much without a reservation. */
    static final int IDLE_BYTES = 16 << 10;

    /** The same for a session that uses a backend. It never waits, because those who have the memory may be waiting for its locks. */
    static final int ACTIVE_BYTES = 128 << 10;

    /** A request is copied for its classification, for its prepared statements, and into the socket. */
    private static final int COPIES = 3;

    /** What happens with the next message. */
    enum Grant {
        KEEP,
        STREAM,
        WAIT
    }

    private final Account account;
    private final boolean isPrepaid;
    private boolean mayWait;
    private boolean hasWaited;
    private boolean isWaiting;

    /** @param isPrepaid whether the client is a part of this process, and has reserved the memory of its requests itself */
    public RequestMemory(Account account, boolean isPrepaid) {
        this.account = account;
        this.isPrepaid = isPrepaid;
    }

    /** Sets whether the session has neither a transaction nor a running request, so that it can wait. */
    public void setIdle(boolean isIdle) {
        mayWait = isIdle;
    }

    /** Whether the next message waits for a reservation. */
    public boolean isWaiting() {
        return isWaiting;
    }

    /** Lets the waiting request be streamed. */
    public void stopWaiting() {
        hasWaited = true;
        if (account.awaited() > 0) {
            account.release();
        }
    }

    /** The part of these bytes of requests that the reservation does not cover. */
    public long uncovered(long bytes) {
        return isPrepaid ? 0 : Math.max(0, bytes - account.reserved());
    }

    /** For a message with which the request has this size. */
    Grant ask(long bytes) {
        Grant grant = decide(bytes);
        isWaiting = grant == Grant.WAIT;
        return grant;
    }

    private Grant decide(long bytes) {
        if (bytes > REQUEST_BYTES_MAX) {
            return Grant.STREAM;
        }
        long wanted = COPIES * Math.ceilDiv(bytes, IDLE_BYTES) * IDLE_BYTES;
        if (isPrepaid || bytes <= (mayWait ? IDLE_BYTES : ACTIVE_BYTES) || account.tryReserve(wanted)) {
            return Grant.KEEP;
        }
        // Sessions that wait with a reservation could wait for each other. One that was just granted is not such a
        // reservation.
        if (!mayWait
                || hasWaited
                || (!isWaiting && account.reserved() > 0)
                || !account.budget().canEverReserve(wanted)) {
            return Grant.STREAM;
        }
        account.awaitReservation(wanted);
        return Grant.WAIT;
    }

    /** Whether a session that takes no request now should stop reading, with these bytes unread. */
    boolean isFull(int unread) {
        return unread >= ACTIVE_BYTES || (unread > 0 && !account.hasRoomFor(ACTIVE_BYTES));
    }

    /** The last request or part needs its memory no longer. */
    void release() {
        account.release();
        hasWaited = false;
    }
}
