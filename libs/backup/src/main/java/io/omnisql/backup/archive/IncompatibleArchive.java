package io.omnisql.backup.archive;

import java.io.IOException;

/** The archive is missing, has an unknown version, or belongs to another PostgreSQL. */
public final class IncompatibleArchive extends IOException {
    private static final long serialVersionUID = 1;

    /** The message says what is wrong, and what to do. */
    public IncompatibleArchive(String message) {
        super(message);
    }
}
