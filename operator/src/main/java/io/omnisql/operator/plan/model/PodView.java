package io.omnisql.operator.plan.model;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An observed pod.
 *
 * @param uid its Kubernetes UID: a recreated pod has the same name but another UID
 * @param revision revision of the template from which it was created
 * @param ready Kubernetes reports it as ready, or it lacks only a leader, which no repair of this pod would bring; or it is
 *     outdated and lacks only a sidecar. See also {@link NodeReadiness#isUnfit}
 * @param placed it is scheduled on a machine
 * @param since when it was deleted; else when its readiness last changed; else when it was created
 * @param answer the state that its node reported; null if the node did not answer
 * @param lacksLeader its node reaches no leader with a majority, and answers only reads at level local
 * @param missesRestart its node has ended, and the kubelet should have restarted it by now
 */
public record PodView(
        int ordinal,
        String name,
        String uid,
        String revision,
        boolean ready,
        boolean terminating,
        boolean placed,
        Instant since,
        @Nullable MemberAnswer answer,
        boolean lacksLeader,
        boolean missesRestart) {

    /** A pod whose node neither reports a missing leader nor misses a restart. */
    public PodView(
            int ordinal,
            String name,
            String uid,
            String revision,
            boolean ready,
            boolean terminating,
            boolean placed,
            Instant since,
            @Nullable MemberAnswer answer) {
        this(ordinal, name, uid, revision, ready, terminating, placed, since, answer, false, false);
    }

    /** Whether Services should send clients to it. */
    public boolean takesClients() {
        return ready && !terminating && !lacksLeader;
    }
    /** Whether the node ends its client sessions and refuses new ones. */
    public boolean isDraining() {
        return answer != null && answer.draining();
    }

    /** Whether the node answered and is in the given state. */
    public boolean is(MemberAnswer.State state) {
        return answer != null && answer.state() == state;
    }
}
