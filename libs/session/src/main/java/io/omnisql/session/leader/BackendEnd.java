package io.omnisql.session.leader;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.SqlState;

/** What the messages of a session tell about the end of its backend. Event loop only. */
final class BackendEnd {
    private enum Announcement {
        NONE,
        /** The client has sent Terminate, or PostgreSQL a fatal error about this session alone. */
        ORDINARY,
        /** PostgreSQL sends the same error for pg_terminate_backend and when it stops. */
        TERMINATED
    }

    private enum Socket {
        OPEN,
        CLOSED,
        /** Closed during the term, without any message. */
        VANISHED
    }

    private Announcement announcement = Announcement.NONE;
    private Socket socket = Socket.OPEN;
    private boolean hasWarned;

    /** Takes note of a message to the backend. */
    void request(Frames frame) {
        if (frame.type() == 'X' && announcement == Announcement.NONE) {
            announcement = Announcement.ORDINARY;
        }
    }

    /** Takes note of a message of the backend. */
    void answer(Frames frame) {
        if (BackendMessage.isFatal(frame)) {
            boolean isShutdown = BackendMessage.sqlState(frame.bytes()).equals(SqlState.ADMIN_SHUTDOWN);
            announcement = isShutdown ? Announcement.TERMINATED : Announcement.ORDINARY;
        } else if (frame.type() == 'N' && frame.isFirst()) {
            hasWarned |= BackendMessage.field(frame.bytes(), 'R').equals("quickdie");
        }
    }

    /**
     * The socket has closed. Returns whether the node must report a termination in PostgreSQL's place: a backend that is terminated during
     * its commit sends no error, and a failed write to the socket can discard one.
     */
    boolean closed(boolean isDuringTerm, boolean isBetweenMessages) {
        boolean isSilent = announcement == Announcement.NONE;
        socket = isSilent && !hasWarned && isDuringTerm ? Socket.VANISHED : Socket.CLOSED;
        if (!isSilent || !isBetweenMessages) {
            return false;
        }
        announcement = Announcement.TERMINATED;
        return true;
    }

    /** Whether the backend has warned that its server stops. One that has crashed itself cannot. */
    boolean hasWarned() {
        return hasWarned;
    }

    boolean isTerminated() {
        return announcement == Announcement.TERMINATED;
    }

    boolean isGone() {
        return socket != Socket.OPEN;
    }

    boolean hasVanished() {
        return socket == Socket.VANISHED;
    }
}
