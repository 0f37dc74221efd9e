package io.omnisql.node.runtime;

import io.omnisql.node.cluster.membership.StatusWatch;
import io.omnisql.node.log.replica.ReplicaListener;
import io.omnisql.node.replication.engine.Replicator;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Output.ReadOutcome;
import io.omnisql.omnipaxos.Status;

/** Forwards the replica's events to the components that need them. */
record ReplicaEvents(Replicator replicator, ConfigurationSwitch configuration, StatusWatch watch)
        implements ReplicaListener {
    @Override
    public void notAppended(Ballot ballot) {
        replicator.notAppended(ballot);
    }

    @Override
    public void read(ReadOutcome outcome) {
        replicator.read(outcome);
    }

    @Override
    public void changed(Status status) {
        replicator.changed(status);
        configuration.changed(status);
        watch.changed();
    }
}
