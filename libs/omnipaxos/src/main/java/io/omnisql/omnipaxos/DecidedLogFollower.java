package io.omnisql.omnipaxos;

import io.omnisql.omnipaxos.Message.FollowRequest;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Requests the decided log from other nodes, one at a time. Learners do this always, replicas only while they are in an
 * outdated configuration.
 */
final class DecidedLogFollower {
    private static final int UNANSWERED_PERIODS_MAX = 2;
    private static final int REACHABLE_NODES_MAX = 64;

    private final NodeId self;
    private final Acceptor acceptor;
    private final Outbox outbox;
    private final TreeSet<NodeId> reachableNodes = new TreeSet<>(); // The known replicas may all be gone.
    private @Nullable NodeId source;
    private long latestConfigurationId;
    private int unansweredPeriods;

    DecidedLogFollower(NodeId self, Acceptor acceptor, Outbox outbox) {
        this.self = self;
        this.acceptor = acceptor;
        this.outbox = outbox;
    }

    /** Records that {@code node} is reachable. It may have newer entries than the replicas that are known here. */
    void met(NodeId node) {
        if (reachableNodes.size() < REACHABLE_NODES_MAX) {
            reachableNodes.add(node);
        }
    }

    /** A node sent a message of a later configuration. So it has the decided entries that lead to that configuration. */
    void onLaterConfiguration(NodeId sender, long configurationId) {
        met(sender);
        if (configurationId > latestConfigurationId) {
            latestConfigurationId = configurationId;
            source = sender;
            ask();
        }
    }

    boolean isLeftBehind() {
        return latestConfigurationId > acceptor.configuration().id();
    }

    /** Requests the entries after the decided log of this node. */
    void ask() {
        NodeId asked = source == null ? next(null) : source;
        source = asked;
        if (asked != null) {
            long configurationId = acceptor.configuration().id();
            outbox.send(asked, new FollowRequest(configurationId, acceptor.log().decidedIndex()));
        }
    }

    /** Handles an answer. A node without new entries may itself be behind, so the next request goes to another node. */
    void answered(NodeId by, boolean isNewer) {
        source = isNewer ? by : next(by);
        unansweredPeriods = 0;
    }

    /** Another configuration is in force. Its replicas have the next entries. */
    void onConfiguration() {
        source = null;
        ask();
    }

    /** Asks another node if the current one has not answered for {@value #UNANSWERED_PERIODS_MAX} resend periods. */
    void resend() {
        unansweredPeriods++;
        if (unansweredPeriods >= UNANSWERED_PERIODS_MAX) {
            unansweredPeriods = 0;
            source = next(source);
            ask();
        }
    }

    /** The entries that belong to the current configuration, including its stop sign. */
    List<Entry> untilStopSign(List<Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i) instanceof Entry.StopSign sign
                    && sign.next().id() > acceptor.configuration().id()) {
                return entries.subList(0, i + 1);
            }
        }
        return entries;
    }

    /** The node after {@code one}, in cyclic order of all nodes that may have newer entries. */
    private @Nullable NodeId next(@Nullable NodeId one) {
        TreeSet<NodeId> others = new TreeSet<>(reachableNodes);
        others.addAll(acceptor.configuration().replicas());
        others.remove(self);
        NodeId later = one == null ? null : others.higher(one);
        return later == null && !others.isEmpty() ? others.getFirst() : later;
    }
}
