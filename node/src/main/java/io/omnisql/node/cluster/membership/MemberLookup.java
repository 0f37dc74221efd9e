package io.omnisql.node.cluster.membership;

import io.omnisql.admin.ClusterMembership;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

/** Asks nodes at several addresses, in the name of this data folder, whether they are members of a cluster. */
record MemberLookup(UUID incarnation, DiscoveryMessage.Asking asking) {
    /** The node that asks does not know its cluster yet. */
    private static final UUID ANY_CLUSTER = new UUID(0, 0);

    /** The answers of nodes that are in their latest configuration with their current incarnation, and a reason for each other one. */
    record Answers(List<DiscoveryMessage.Answer> members, List<String> problems) {}

    /** Asks all addresses one after the other. Blocks for a limited time per address. */
    Answers at(Collection<String> addresses) {
        var request = new DiscoveryMessage(ANY_CLUSTER, 0, incarnation, null);
        List<DiscoveryMessage.Answer> members = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (String address : addresses) {
            try {
                DiscoveryMessage.Answer answer = request.ask(address, asking);
                if (isMember(answer)) {
                    members.add(answer);
                } else {
                    problems.add(address + " is no member of a cluster");
                }
            } catch (IOException unreachable) {
                problems.add(address + ": " + unreachable.getMessage());
            }
        }
        return new Answers(members, problems);
    }

    private static boolean isMember(DiscoveryMessage.Answer answer) {
        ClusterMembership configuration = answer.configuration();
        return configuration != null && configuration.names(answer.memberId(), answer.incarnation());
    }
}
