package io.omnisql.node.cluster.membership;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.ReconfigureRequest;
import io.omnisql.node.log.replica.ReplicaLoop;
import io.omnisql.omnipaxos.ProposeResult;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jboss.logging.Logger;

/**
 * Changes the configuration through the log, as a compare-and-set on the configuration's id. Proposes the stop sign again if it may
 * have been lost. Only the configuration in force shows whether the change succeeded.
 */
public final class Reconfiguration {
    private static final Logger LOG = Logger.getLogger(Reconfiguration.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration ATTEMPT = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final ReplicaLoop loop;
    private final StatusWatch watch;
    private final SecureRandom ids = new SecureRandom();

    /** Changes the configuration of this replica. */
    public Reconfiguration(ReplicaLoop loop, StatusWatch watch) {
        this.loop = loop;
        this.watch = watch;
    }

    /** Returns when this node has seen the decision, after a refusal, or after 20 seconds. Checks new members once, at first. */
    public Reply order(ReconfigureRequest asked, NewMemberCheck newMemberCheck) throws InterruptedException {
        boolean isChecked = false;
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        String problem = "it was not proposed";
        while (System.nanoTime() - deadline < 0) {

            ClusterMembership inForce =
                    Configurations.membership(watch.current().configuration());
            switch (Change.of(inForce, asked)) {
                case Change.Done(ClusterMembership current) -> {
                    return new Reply.Done(Map.of("configuration", current));
                }
                case Change.Conflict(ClusterMembership current) -> {
                    return Reply.conflict(
                            "other_configuration",
                            "configuration " + current.id() + " is in force, expected was "
                                    + asked.expectedConfigurationId(),
                            current);
                }
                case Change.Refused(String reason) -> {
                    return Reply.badRequest(reason);
                }
                case Change.TooEarly(ClusterMembership current) -> {
                    problem = "this node only knows configuration " + current.id();
                    awaitLaterThan(current.id(), ATTEMPT);
                }
                case Change.Propose(ClusterMembership next) -> {
                    Optional<String> objection = isChecked ? Optional.empty() : newMemberCheck.objection(inForce, next);
                    if (objection.isPresent()) {
                        return Reply.conflict("learner_not_ready", objection.get(), inForce);
                    }
                    isChecked = true;
                    problem = propose(next);
                }
            }
        }
        return Reply.unavailable("not_decided", "the change was not decided in time, it may still be: " + problem);
    }

    private void awaitLaterThan(long configurationId, Duration timeout) throws InterruptedException {
        var _ = watch.await(status -> status.configuration().id() > configurationId, timeout);
    }

    /** Proposes once. Returns the reason why the change may not be decided yet. */
    private String propose(ClusterMembership next) throws InterruptedException {
        LOG.infof("Proposing a configuration: id=%d members=%s", next.id(), next.members());
        ProposeResult result;
        try {
            result = loop.reconfigure(ids.nextLong(), Configurations.forLog(next))
                    .get(ATTEMPT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return "the replica is too busy";
        }
        awaitLaterThan(next.id() - 1, result instanceof ProposeResult.Accepted ? ATTEMPT : PAUSE);
        return switch (result) {
            case ProposeResult.Accepted ignored -> "a quorum has not decided it";
            case ProposeResult.NoLeader ignored -> "no leader is known here, or this node does not vote";
            case ProposeResult.Outdated ignored -> "another change is under way";
            case ProposeResult.Overloaded ignored -> "too many proposals are under way";
        };
    }
}
