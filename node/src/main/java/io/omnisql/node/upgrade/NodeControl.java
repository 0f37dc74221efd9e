package io.omnisql.node.upgrade;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.cluster.membership.NodeIdentity;
import java.io.IOException;
import java.util.Optional;

/** The part of {@link UpgradeHost} that {@link UpgradeMachine} uses directly. */
public interface NodeControl {
    /** The identity of the data folder. */
    NodeIdentity identity();

    /** This node's member id. It must belong to a cluster. */
    default long self() {
        return identity().belonging().self().value();
    }

    /** What the node runs. */
    Installation installation();

    /** Why the node's settings do not allow this version; empty if they do. */
    Optional<String> objectionTo(PostgresVersion version);

    /** Stops the components, unless they are stopped. The node then answers only the requests of the upgrade, from these members. */
    void pause(ClusterMembership members) throws IOException;

    /** Starts the components, if {@link #pause} has stopped them. */
    void resume() throws IOException;

    /** Says why the paused node is not ready. */
    void showStatus(String status);
}
