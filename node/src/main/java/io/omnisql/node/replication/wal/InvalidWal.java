package io.omnisql.node.replication.wal;

/** The bytes do not continue the WAL. In a data folder that marks its end; in a stream it means damage. */
public final class InvalidWal extends Exception {
    private static final long serialVersionUID = 1;

    private final long position;

    /** Cheap, because each read of a running primary's file ends with one. */
    InvalidWal(long position, String problem) {
        super(problem, null, false, false);
        this.position = position;
    }

    @Override
    public String getMessage() {
        return super.getMessage() + " at " + Lsn.text(position);
    }
}
