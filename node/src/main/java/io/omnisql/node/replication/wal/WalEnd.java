package io.omnisql.node.replication.wal;

/** Where the complete records of a data folder end, and on which timeline. */
public record WalEnd(int timeline, long position) {
    @Override
    public String toString() {
        return Lsn.text(position) + " on timeline " + timeline;
    }
}
