package io.omnisql.node.runtime;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.node.cluster.membership.Configurations;
import io.omnisql.node.cluster.membership.DiscoveryMessage;
import io.omnisql.node.cluster.membership.IdentityFile;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.membership.NodeIdentity.Belonging;
import io.omnisql.node.cluster.membership.Progress;
import io.omnisql.node.cluster.transport.PeerTransport;
import io.omnisql.node.log.replica.ReplicaLoop;
import io.omnisql.node.runtime.settings.ClusterSettings;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * Applies a new configuration, which the replica already uses, to the other components of the node: first the identity on disk, then
 * the connections to the members, this node's priority, and the components that display the members.
 */
final class ConfigurationSwitch implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(ConfigurationSwitch.class);
    private static final int STOP_SECONDS_MAX = 5;

    private final ClusterSettings settings;
    private final IdentityFile identityFile;
    private final Belonging identity;
    private final ReplicaLoop loop;
    private final PeerTransport transport;
    private final Runnable applied;
    private final ExecutorService worker = Executors.newSingleThreadExecutor(
            Thread.ofVirtual().name("configuration-switch").factory());
    private volatile ClusterMembership current;

    /** Begins with the configuration in force at the start. {@code applied} runs whenever another one is in force. */
    ConfigurationSwitch(
            ClusterSettings settings,
            IdentityFile identityFile,
            Configuration first,
            ReplicaLoop loop,
            PeerTransport transport,
            Runnable applied) {
        this.settings = settings;
        this.identityFile = identityFile;
        this.identity = identityFile.get().belonging();
        this.loop = loop;
        this.transport = transport;
        this.applied = applied;
        this.current = Configurations.membership(first);
    }

    /** The latest configuration that all components of this node have applied. */
    ClusterMembership current() {
        return current;
    }

    List<NodeId> others() {
        return current.members().stream()
                .map(member -> new NodeId(member.memberId()))
                .filter(member -> !member.equals(identity.self()))
                .toList();
    }

    /** This node's priority in elections; 0 if it is not a member. */
    int priority() {
        return current.member(identity.self().value())
                .map(member -> member.priority())
                .orElse(0);
    }

    /** Called within a protocol step, so it only queues the change for the worker thread. */
    void changed(Status status) {
        if (status.configuration().id() > current.id()) {
            worker.execute(() -> follow(status.configuration()));
        }
    }

    private void follow(Configuration next) {
        if (next.id() <= current.id()) {
            return;
        }
        try {
            ClusterMembership membership = Configurations.membership(next);
            identityFile.configured(next.id());
            transport.follow(settings.directory(membership));
            current = membership;
            boolean _ = loop.setPriority(priority());
            applied.run();
            LOG.infof("Configuration in force: id=%d members=%s", next.id(), membership.members());
        } catch (IOException | RuntimeException e) {
            new ProcessHalt().stop("Configuration " + next.id() + " cannot be applied: " + e.getMessage(), e);
        }
    }

    /** Whether this node was a member once and the configuration in force no longer contains it. */
    boolean isRemoved() {
        ClusterMembership membership = current;
        long self = identity.self().value();
        return membership.member(self).isEmpty() && self < membership.nextMemberId();
    }

    /** Answers the discovery request of a node that is not a peer yet: the members and this node's progress. */
    byte[] answerDiscovery(byte[] request, Progress progress) throws IOException {
        DiscoveryMessage _ = Json.read(request, DiscoveryMessage.class);
        return Json.write(new DiscoveryMessage.Answer(
                identity.clusterUid(),
                identity.self().value(),
                identity.incarnation(),
                settings.address(),
                identity.beginning().initialMember() ? identity.beginning().configuration() : null,
                current,
                progress.learning()));
    }

    @Override
    public void close() {
        worker.shutdown();
        try {
            if (!worker.awaitTermination(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.warn("The node stops before all of its components have applied the last configuration change");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
