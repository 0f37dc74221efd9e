package io.omnisql.node.replication.simulation;

import io.omnisql.session.cluster.Term;
import io.omnisql.session.cluster.WatchedWrite;
import org.jspecify.annotations.Nullable;

/** One attempt of a client's write. All attempts of a write have the same number. */
final class Write {
    final int number;
    final NodeProcess gateway;
    final Term term;
    final WatchedWrite watch;

    /** Its commit record, once a primary has written one. */
    @Nullable
    WalRecord commit;

    /** What the log of the client's node has said about it. */
    WatchedWrite.@Nullable Outcome outcome;

    Write(int number, NodeProcess gateway, Term term) {
        this.number = number;
        this.gateway = gateway;
        this.term = term;
        this.watch = gateway.engine.watch(term);
    }

    @Override
    public String toString() {
        return "write " + number + " at " + gateway.node;
    }
}
