package io.omnisql.node.cluster.membership;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.cluster.membership.NodeIdentity.Belonging;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * Detects that a read replica can no longer reach its cluster. This is so if no member that it knows answers any more, while members at
 * the same addresses report another cluster (recovered after a quorum loss, or created again) or a later configuration. Missing answers
 * alone prove nothing, and one check is not enough.
 */
public final class ReaderWatch implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(ReaderWatch.class);
    private static final Duration PERIOD = Duration.ofSeconds(2);
    /** Consecutive checks, about ten seconds. Members that only restart are back by then. */
    static final int CHECKS_NEEDED = 5;

    private final Belonging identity;
    private final Supplier<ClusterMembership> inForce;
    private final List<String> asked;
    private final BooleanSupplier hasRecentReport;
    private final MemberLookup members;
    private final Periodic periodic = new Periodic();
    private int checks; // Only the watch's own thread uses it.

    /** Does nothing before {@link #start}. {@code asked} are the addresses of members in the settings. */
    public ReaderWatch(
            Belonging identity,
            Supplier<ClusterMembership> inForce,
            List<String> asked,
            BooleanSupplier hasRecentReport,
            DiscoveryMessage.Asking asking) {
        this.identity = identity;
        this.inForce = inForce;
        this.asked = List.copyOf(asked);
        this.hasRecentReport = hasRecentReport;
        this.members = new MemberLookup(identity.incarnation(), asking);
    }

    /** Starts the checks. Calls {@code lost} at most once, when this node can no longer reach the cluster of its data. */
    public void start(Runnable lost) {
        periodic.start("reader-watch", PERIOD, () -> {
            if (check()) {
                periodic.close();
                lost.run();
            }
        });
    }

    /** Checks once. Returns whether enough consecutive checks have failed. */
    boolean check() {
        Optional<String> reason = hasRecentReport.getAsBoolean() ? Optional.empty() : whyLost();
        checks = reason.isPresent() ? checks + 1 : 0;
        if (checks < CHECKS_NEEDED) {
            return false;
        }
        reason.ifPresent(why -> LOG.errorf(
                "No known member of the read replica's cluster answers, but %s: the node archives its data and joins again",
                why));
        return true;
    }

    private Optional<String> whyLost() {
        ClusterMembership current = inForce.get();
        var addresses = new LinkedHashSet<>(asked);
        current.members().forEach(member -> addresses.add(member.address()));
        List<String> reasons = new ArrayList<>();
        for (DiscoveryMessage.Answer member : members.at(addresses).members()) {
            boolean isSameCluster = member.clusterUid().equals(identity.clusterUid());
            ClusterMembership reported = member.configuration();
            if (isSameCluster && current.names(member.memberId(), member.incarnation())) {
                return Optional.empty(); // The member exists; only the connection to it may be down.
            }
            if (!isSameCluster) {
                reasons.add("at " + member.address() + " is cluster " + member.clusterUid());
            } else if (reported != null && reported.id() > current.id()) {
                reasons.add("at " + member.address() + " configuration " + reported.id() + " is in force");
            }
        }
        return reasons.stream().findFirst();
    }

    @Override
    public void close() {
        periodic.close();
    }
}
