package io.omnisql.backup.store;

import java.io.IOException;

/** A request to the store has failed. The message contains no secret. */
public final class StoreException extends IOException {
    private static final long serialVersionUID = 1;

    /** What an administrator must look at. */
    public enum Kind {
        /** There was no connection, or no answer in time. */
        UNREACHABLE,
        /** The credentials are missing or wrong, or lack a permission. */
        DENIED,
        /** The disk is full, or a quota is used up. */
        FULL,
        /** Any other failure. */
        FAILED
    }

    private final Kind kind;

    /** A failure of this kind. */
    public StoreException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    /** What an administrator must look at. */
    public Kind kind() {
        return kind;
    }

    /** Whether the store has refused the request, as a locked bucket does for a replacement or a deletion. */
    public boolean isDenied() {
        return kind == Kind.DENIED;
    }
}
