package io.omnisql.node.upgrade;

import io.omnisql.base.health.Warning;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.transport.DiscoveryService;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import org.jboss.logging.Logger;

/** Runs this node's {@link UpgradeMachine} in a thread. Thread-safe. */
public final class MajorUpgrade implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(MajorUpgrade.class);
    private static final Duration STOP_MAX = Duration.ofSeconds(10);

    private final Thread thread =
            Thread.ofPlatform().name("major-upgrade").daemon().unstarted(this::run);
    private final UpgradeFolder folder;
    private final MemberCheck ownCheck;
    private final NodeEffects effects;
    private final UpgradeMachine machine;
    private final UpgradeAdmin admin;

    /** Does nothing before {@link #start}. */
    public MajorUpgrade(UpgradeHost host, UpgradeFile file) {
        this.folder = new UpgradeFolder(host.folder());
        this.ownCheck = new MemberCheck(host);
        this.effects = new NodeEffects(host, file, ownCheck, thread);
        this.machine = new UpgradeMachine(host, effects);
        this.admin = new UpgradeAdmin(machine, host, effects);
    }

    /** Starts the node, unless an upgrade keeps it stopped, and continues that upgrade. */
    public void start() throws IOException {
        machine.pauseOrResume();
        thread.start();
    }

    private void run() {
        while (!effects.isEnding()) {
            LockSupport.parkNanos(machine.step().toNanos());
        }
    }

    /** Takes the requests of administrators. */
    public UpgradeAdmin admin() {
        return admin;
    }

    /** The member whose data begin the new log; empty without such a log. */
    public Optional<Long> firstLeader() {
        return machine.state().flatMap(MemberState::firstLeader);
    }

    /** The member to which this one should leave the primary now. */
    public Optional<NodeId> preferredLeader() {
        return machine.state().flatMap(MemberState::preferredLeader).map(NodeId::new);
    }

    /** One warning while the last conversion has left work to a person. Does not block. */
    public List<Warning> warnings() {
        return machine.leftovers().isEmpty()
                ? List.of()
                : List.of(new Warning(
                        "upgrade_incomplete",
                        "The major upgrade has left work to do. 'omnisql upgrade status' at this node lists it,"
                                + " until 'omnisql upgrade finish'"));
    }

    /** Ends a running check, and waits for that. Call it before the data folder is moved. */
    public void cancelCheck() throws IOException {
        ownCheck.cancel();
    }

    /** A handler that answers the questions about upgrades, and passes all other requests on. */
    public DiscoveryService.Handler answering(DiscoveryService.Handler others) {
        return new DiscoveryService.Handler() {
            @Override
            public byte[] answer(byte[] request) throws IOException {
                return Question.isOne(request)
                        ? Json.write(machine.answer(Json.read(request, Question.class)))
                        : others.answer(request);
            }

            @Override
            public CompletionStage<byte[]> answerLater(byte[] request) throws IOException {
                return DifferenceDownload.Request.isOne(request)
                        ? Json.read(request, DifferenceDownload.Request.class).answer(folder)
                        : CompletableFuture.completedFuture(answer(request));
            }
        };
    }

    /** Interrupts the current step and the check, and waits for them. The next start repeats the step. */
    @Override
    public void close() {
        effects.end();
        try {
            ownCheck.close();
        } catch (IOException e) {
            LOG.warnf("The check for a major upgrade may leave files behind: cause=%s", e.getMessage());
        }
        try {
            thread.join(STOP_MAX.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
