package io.omnisql.node.replication.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.NodeId;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** When a node of three votes again on pages that one member has. */
class DisagreementTest {
    private static final Set<NodeId> WITNESS = Set.of(new NodeId(2));
    private static final Set<NodeId> BOTH = Set.of(new NodeId(2), new NodeId(3));
    private static final Map<Gap, Set<NodeId>> PAGES = Map.of(new Gap(new Blocks("base/5/16384", 10, 20), 1), WITNESS);

    @Test
    void openVoteIsTakenAgainWhenTheMissingMemberReturnsOrIsRemoved() {
        var open = new Disagreement(PAGES, BOTH, WITNESS, Disagreement.State.OPEN);

        assertThat(open.isRepeatedBy(PAGES, BOTH, WITNESS)).isTrue();
        assertThat(open.isRepeatedBy(PAGES, BOTH, BOTH)).as("it has returned").isFalse();
        assertThat(open.isRepeatedBy(PAGES, WITNESS, WITNESS))
                .as("it is removed")
                .isFalse();
    }

    @Test
    void majorityOutlastsTheRestartOfAVoter() {
        var withMajority = new Disagreement(PAGES, BOTH, BOTH, Disagreement.State.WITH_MAJORITY);

        assertThat(withMajority.isRepeatedBy(PAGES, BOTH, WITNESS)).isTrue();
    }
}
