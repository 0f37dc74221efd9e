package io.omnisql.node.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.node.cluster.membership.Configurations;
import io.omnisql.node.cluster.membership.NodeIdentity;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.ConfigurationState;
import io.omnisql.omnipaxos.DurableState;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The choice of the node whose data the cluster continues with. */
class OldStateTest {
    private static final ClusterMembership FIRST = members(1, 2);
    private static final Entry WRITE = new Entry.Command(new byte[] {1});
    private static final Entry NEW_EXECUTOR = new Entry.Command(new byte[] {4});

    private static ClusterMembership members(long id, int prepareQuorum) {
        List<Member> members = LongStream.rangeClosed(1, 3)
                .mapToObj(member -> new Member(member, new UUID(0, member), "node:" + member, 0))
                .toList();
        return new ClusterMembership(id, 4, members, prepareQuorum, 2);
    }

    /** The log of a member in a round that member 2 leads. No entry is known to be decided. */
    private static OldLog log(long self, ClusterMembership members, Entry... entries) {
        var identity = new NodeIdentity.Belonging(
                new UUID(0, 0), new NodeId(self), new UUID(0, self), new NodeIdentity.Beginning(true, FIRST));
        var round = new Ballot(members.id(), 1, 0, 2);
        var state = ConfigurationState.initial(Configurations.forLog(members));
        return new OldLog(identity, new DurableState(state, round, round, 0, 0, 0, List.of(entries)));
    }

    private static OldState node(long self, long appliedIndex, Entry... entries) {
        return log(self, FIRST, entries).with(appliedIndex, null);
    }

    private static Optional<Long> source(OldState... nodes) {
        return OldState.source(List.of(nodes)).map(OldState::memberId);
    }

    @Test
    void lastLeaderIsPreferredUnlessItIsBehind() {
        assertThat(source(node(1, 1, WRITE), node(2, 1, WRITE), node(3, 1, WRITE)))
                .contains(2L);
        assertThat(source(node(1, 1, WRITE), node(2, 0, WRITE), node(3, 1, WRITE)))
                .contains(1L);
    }

    @Test
    void nodeThatIsBehindCountsForTheQuorum() {
        assertThat(source(node(1, 0), node(3, 1, WRITE))).contains(3L);
    }

    @Test
    void fewerNodesThanAPrepareQuorumProveNothing() {
        ClusterMembership all = members(1, 3);

        assertThat(source(node(2, 1, WRITE))).isEmpty();
        assertThat(source(log(1, all).with(0, null), log(2, all).with(0, null))).isEmpty();
    }

    @Test
    void acceptedEntryMayBeDecidedUntilAQuorumLacksIt() {
        assertThat(source(node(1, 0), node(2, 0, WRITE))).isEmpty();
        assertThat(source(node(1, 0), node(2, 0, WRITE), node(3, 0, WRITE))).isEmpty();
        assertThat(source(node(1, 0), node(2, 0, WRITE), node(3, 0))).contains(2L);
    }

    @Test
    void entriesWithoutEffectNeedNotBeApplied() {
        assertThat(source(node(1, 1, WRITE, NEW_EXECUTOR), node(3, 1, WRITE, NEW_EXECUTOR)))
                .contains(1L);
        assertThat(source(node(1, 1, NEW_EXECUTOR, WRITE), node(3, 1, NEW_EXECUTOR, WRITE)))
                .isEmpty();
    }

    @Test
    void nodesOfAConfigurationThatMayHaveEndedProveNothing() {
        ClusterMembership next = members(2, 2);
        var stopSign = new Entry.StopSign(Configurations.forLog(next));

        assertThat(source(node(1, 1, stopSign), node(3, 0))).isEmpty();
        assertThat(source(node(1, 0), log(3, next, stopSign).with(1, null))).isEmpty();
        assertThat(source(
                        log(1, next, stopSign).with(0, null),
                        log(3, next, stopSign).with(0, null)))
                .contains(1L);
    }

    @Test
    void nodeWithAnObstacleOnlyCountsForTheQuorum() {
        assertThat(source(node(1, 1, WRITE), log(2, FIRST, WRITE).with(1, "diverged")))
                .contains(1L);
    }
}
