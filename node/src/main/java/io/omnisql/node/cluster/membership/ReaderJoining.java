package io.omnisql.node.cluster.membership;

import io.omnisql.admin.ClusterMembership;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * Connects a read replica to its cluster. It asks the configured addresses until a member returns the configuration, and then joins
 * with an id of its own. It needs no permission of the members, because it has no vote.
 */
public final class ReaderJoining {
    private static final Logger LOG = Logger.getLogger(ReaderJoining.class);
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final List<String> addresses;
    private final IdentityFile file;
    private final DiscoveryMessage.Asking asking;
    private String lastReason = "";

    /** Does nothing before {@link #run}. */
    public ReaderJoining(List<String> addresses, IdentityFile file, DiscoveryMessage.Asking asking) {
        this.addresses = List.copyOf(addresses);
        this.file = file;
        this.asking = asking;
    }

    /** Blocks until this node belongs to a cluster, or {@code closing} reaches zero. */
    public void run(CountDownLatch closing) throws IOException, InterruptedException {
        boolean isClosed = false;
        while (!isClosed && !step()) {
            isClosed = closing.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** Asks all addresses once. Returns whether this node belongs to a cluster now. */
    boolean step() throws IOException {
        NodeIdentity own = file.get();
        if (own.belongs()) {
            return true;
        }
        MemberLookup.Answers answers = new MemberLookup(own.incarnation(), asking).at(addresses);
        // A cluster that was recovered after a quorum loss has a higher configuration id than the lost one.
        var newest = answers.members().stream()
                .max(Comparator.comparingLong(member -> configuration(member).id()));
        if (newest.isEmpty()) {
            explain(String.join("; ", answers.problems()));
            return false;
        }
        DiscoveryMessage.Answer member = newest.get();
        file.join(member.clusterUid(), ReaderId.of(own.incarnation()), configuration(member));
        return true;
    }

    private static ClusterMembership configuration(DiscoveryMessage.Answer member) {
        return Objects.requireNonNull(member.configuration(), "A member knows its configuration");
    }

    private void explain(String reason) {
        if (!reason.equals(lastReason)) {
            lastReason = reason;
            LOG.infof("The read replica has not found a member of its cluster yet, retrying: cause=%s", reason);
        }
    }
}
