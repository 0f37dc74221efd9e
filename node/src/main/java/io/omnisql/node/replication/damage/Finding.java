package io.omnisql.node.replication.damage;

/**
 * One piece of damage.
 *
 * @param file relative to PostgreSQL's data
 */
public record Finding(Kind kind, String file, String detail) {
    /** The kinds of damage. Their names are stored, and part of the admin API. */
    public enum Kind {
        /** A page has a wrong checksum, or the disk cannot read it. A query that needs it fails. */
        INVALID_PAGE,
        /** A file lacks pages that another member has. Queries can miss rows without an error. */
        LOST_PAGES,
        /** A file that PostgreSQL needs does not exist. Replay can create it again without its rows. */
        MISSING_FILE,
        /** PostgreSQL cannot read its control file or the catalogs of a database. */
        UNREADABLE
    }

    /** Whether a query may return a wrong result instead of an error. */
    boolean isSilent() {
        return kind == Kind.LOST_PAGES || kind == Kind.MISSING_FILE;
    }

    @Override
    public String toString() {
        return file + ": " + detail;
    }
}
