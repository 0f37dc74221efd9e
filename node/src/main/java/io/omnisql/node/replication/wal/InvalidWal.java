package io.omnisql.node.replication.wal;

/** The bytes do not continue the WAL. In a data folder that marks its end; in a stream it means damage. */
public final class InvalidWal extends Exception {
    private static final long serialVersionUID = 1;

    InvalidWal(long position, String problem) {
        super(problem + " at " + Lsn.text(position));
    }
}
