package io.omnisql.operator.reconcile;

import io.omnisql.operator.dependent.desired.DesiredState.ReleaseImages;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.util.Optional;
import java.util.Set;

/** Settings of the operator itself. */
@ConfigMapping(prefix = "omnisql.operator")
public interface OperatorConfig {
    /** Default images of this release. */
    Images images();

    /** The namespaces whose resources the operator manages, separated by commas. By default it manages all. */
    Optional<Set<String>> namespaces();

    /** Whether several operator instances elect a leader, so that only one of them is active. */
    @WithDefault("true")
    boolean leaderElection();

    /** Port of the nodes' admin API. Pods that the operator creates use 9000. */
    @WithDefault("9000")
    int adminPort();

    /** Container images. */
    interface Images {
        /** Image of the node. */
        @WithDefault("localhost/omnisql/node:dev")
        String node();

        /** Image of PostgreSQL. */
        @WithDefault("localhost/omnisql/postgres:dev")
        String postgres();
    }

    /** The images in the form in which the object generator needs them. */
    default ReleaseImages releaseImages() {
        return new ReleaseImages(images().node(), images().postgres());
    }
}
