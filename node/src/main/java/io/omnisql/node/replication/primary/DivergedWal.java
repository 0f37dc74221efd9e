package io.omnisql.node.replication.primary;

import io.omnisql.node.replication.wal.Lsn;
import java.io.IOException;

/** The log has got other bytes from the primary's file than the primary has flushed. So its data may not follow the log. */
public final class DivergedWal extends IOException {
    private static final long serialVersionUID = 1;

    DivergedWal(long position) {
        super("The primary's WAL has changed after the node had read it, at " + Lsn.text(position));
    }
}
