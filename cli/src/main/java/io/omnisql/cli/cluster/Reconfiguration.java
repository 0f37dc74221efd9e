package io.omnisql.cli.cluster;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.ReconfigureRequest;
import io.omnisql.admin.client.AdminClient;
import io.omnisql.cli.system.Failure;
import java.util.function.Consumer;

/** Changes the voting members of a cluster. */
public final class Reconfiguration {
    private Reconfiguration() {}

    /**
     * Repeats the request while a new member has not caught up, and returns the decided configuration.
     *
     * @param pause gets the reason of each such refusal. It waits, and throws when the time is over
     */
    public static ClusterMembership whenCaughtUp(
            AdminClient member, ReconfigureRequest request, Consumer<String> pause) {
        while (true) {
            try {
                return member.reconfigure(request);
            } catch (Failure refused) {
                if (!refused.code().equals("learner_not_ready")) {
                    throw refused;
                }
                pause.accept(refused.getMessage());
            }
        }
    }
}
