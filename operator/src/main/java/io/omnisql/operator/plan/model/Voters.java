package io.omnisql.operator.plan.model;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The voters of the newest configuration and their health. */
public record Voters(Configuration configuration, ClusterView view) {
    /** Number of voters. */
    public int count() {
        return configuration.members().size();
    }

    /** The voter that belongs to the pod with this ordinal. */
    public Optional<Member> at(int ordinal) {
        return configuration.members().stream()
                .filter(member -> member.ordinal() == ordinal)
                .findFirst();
    }

    /** The pod in which this voter runs. A node with an emptied disk in the same pod is not this voter. */
    public Optional<PodView> podOf(Member member) {
        return view.pod(member.ordinal()).filter(pod -> isSameNode(member, pod));
    }

    private static boolean isSameNode(Member member, PodView pod) {
        var answer = pod.answer();
        return answer != null
                && answer.memberId() != null
                && answer.memberId() == member.memberId()
                && answer.incarnation().equals(member.incarnation());
    }

    /**
     * Whether the voter is healthy: it votes in the newest configuration, has caught up, has a leader, and its pod is ready and not terminating. A
     * voter without a usable PostgreSQL is not healthy: it helps to decide entries, but it cannot become the leader.
     */
    public boolean isHealthy(Member member) {
        return keepsUp(member) && podOf(member).filter(PodView::takesClients).isPresent();
    }

    /** Like {@link #isHealthy}, but the voter's pod need not be ready. */
    private boolean keepsUp(Member member) {
        return podOf(member)
                .filter(pod -> !pod.terminating() && !pod.lacksLeader() && pod.is(MemberAnswer.State.VOTING))
                .filter(this::knowsThisConfiguration)
                .flatMap(pod -> Optional.ofNullable(pod.answer()))
                .filter(MemberAnswer::caughtUp)
                .isPresent();
    }

    /** The healthy voters. */
    public List<Member> healthy() {
        return configuration.members().stream().filter(this::isHealthy).toList();
    }

    /** Whether all voters are healthy. */
    public boolean allHealthy() {
        return healthy().size() == count();
    }

    /** Whether the other healthy voters are a quorum without this member. */
    public boolean haveQuorumWithout(Member member) {
        return healthy().stream().filter(other -> !other.equals(member)).count() >= configuration.majority();
    }

    /**
     * Whether the others can replace this lost voter: a quorum of them keeps up with the log, and one is healthy and can provide the data.
     * The rest need not be ready, because a node whose copy differs from another's becomes ready only when a third copy exists.
     */
    public boolean canReplace(Member lost) {
        List<Member> others = configuration.members().stream()
                .filter(other -> !other.equals(lost) && keepsUp(other))
                .filter(other -> podOf(other).filter(PodView::isDraining).isEmpty())
                .toList();
        return others.size() >= configuration.majority() && others.stream().anyMatch(this::isHealthy);
    }

    /** Whether a quorum of voters answers and reports this configuration as the newest. */
    public boolean agree() {
        return answering(true) >= configuration.majority();
    }

    /**
     * Whether this is certainly the newest configuration and all voters that answer use it. A quorum of its voters is not enough for
     * that: after a restart they may not know yet that a later configuration was decided. Their leader knows.
     */
    public boolean areInNewestConfiguration() {
        return agree() && answering(false) == 0 && leaderConfirms();
    }

    private boolean leaderConfirms() {
        return leader().flatMap(this::podOf)
                .flatMap(pod -> Optional.ofNullable(pod.answer()))
                .filter(MemberAnswer::configurationConfirmed)
                .isPresent();
    }

    private long answering(boolean inThisConfiguration) {
        return configuration.members().stream()
                .flatMap(member -> podOf(member).stream())
                .filter(pod -> inThisConfiguration == knowsThisConfiguration(pod))
                .count();
    }

    private boolean knowsThisConfiguration(PodView pod) {
        var answer = pod.answer();
        return answer != null
                && answer.configuration() != null
                && answer.configuration().id() == configuration.id();
    }

    /** The voter that a quorum of voters regards as the leader, if it answers. */
    public Optional<Member> leader() {
        return configuration.members().stream()
                .filter(member -> podOf(member).isPresent())
                .filter(member -> followersOf(member) >= configuration.majority())
                .findFirst();
    }

    private long followersOf(Member leader) {
        return configuration.members().stream()
                .flatMap(member -> podOf(member).stream())
                .filter(pod -> {
                    var answer = pod.answer();
                    return answer != null && answer.leader() != null && answer.leader() == leader.memberId();
                })
                .count();
    }

    /** The healthy candidate with the highest decided index. */
    public Optional<Member> mostAdvanced(List<Member> candidates) {
        return candidates.stream().filter(this::isHealthy).max(Comparator.comparingLong(this::decided));
    }

    private long decided(Member member) {
        return podOf(member)
                .flatMap(pod -> Optional.ofNullable(pod.answer()))
                .map(MemberAnswer::decidedIndex)
                .orElse(-1L);
    }

    /** The pod that receives requests to the cluster: the leader's if it is healthy, else that of any healthy voter. */
    public Optional<PodView> contactPod() {
        return leader().filter(this::isHealthy)
                .or(() -> healthy().stream().findFirst())
                .flatMap(this::podOf);
    }
}
