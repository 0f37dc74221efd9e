package io.omnisql.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.admin.ReconfigureRequest;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ChangeTest {
    private static final ClusterMembership CURRENT = Memberships.of(3, 6, 1, 2, 5);

    private static ReconfigureRequest request(long expected, Member... members) {
        return new ReconfigureRequest(expected, List.of(members), null, null);
    }

    private static String refusal(Change change) {
        return change instanceof Change.Refused(String reason) ? reason : String.valueOf(change);
    }

    @Test
    void replacesAMemberInOneStep() {
        Change change =
                Change.of(CURRENT, request(3, Memberships.member(1), Memberships.member(2), Memberships.member(6)));

        assertThat(change).isEqualTo(new Change.Propose(Memberships.of(4, 7, 1, 2, 6)));
    }

    @Test
    void idsAreNotReused() {
        Change back = Change.of(CURRENT, request(3, Memberships.member(1), Memberships.member(4)));

        assertThat(refusal(back)).isEqualTo("memberId 4 was used before: the next free one is 6");
    }

    @Test
    void skippedIdCountsAsUsed() {
        Change change = Change.of(CURRENT, request(3, Memberships.member(1), Memberships.member(9)));

        assertThat(change).isEqualTo(new Change.Propose(Memberships.of(4, 10, 1, 9)));
    }

    @Test
    void newDataFolderNeedsANewId() {
        var wiped = new Member(2, UUID.randomUUID(), "node-2.example:7000", 0);

        assertThat(refusal(Change.of(CURRENT, request(3, Memberships.member(1), wiped))))
                .contains("another data folder needs an id of its own");
    }

    @Test
    void readReplicaNeverGetsAVote() {
        Member reader = Memberships.member(ReaderId.FIRST);

        assertThat(refusal(Change.of(CURRENT, request(3, Memberships.member(1), reader))))
                .isEqualTo(
                        "memberId 4294967296 is a read replica's, as all are from 4294967296 on: it never gets a vote");
        assertThat(Change.of(CURRENT, request(3, Memberships.member(1), Memberships.member(ReaderId.FIRST - 1))))
                .isInstanceOf(Change.Propose.class);
    }

    @Test
    void repeatedRequestSucceeds() {
        ReconfigureRequest request = request(3, Memberships.member(1), Memberships.member(2), Memberships.member(6));
        ClusterMembership afterwards = Memberships.of(4, 7, 1, 2, 6);

        assertThat(Change.of(afterwards, request)).isEqualTo(new Change.Done(afterwards));
        assertThat(Change.of(afterwards, request(3, Memberships.member(1)))).isEqualTo(new Change.Conflict(afterwards));
        ClusterMembership later = Memberships.of(5, 7, 1, 2, 6);
        assertThat(Change.of(later, request)).isEqualTo(new Change.Conflict(later));
    }

    @Test
    void waitsWhileThisNodeLags() {
        assertThat(Change.of(CURRENT, request(4, Memberships.member(1)))).isEqualTo(new Change.TooEarly(CURRENT));
    }

    @Test
    void refusesInvalidQuorumsAndNoMembers() {
        var disjoint = new ReconfigureRequest(3, Memberships.members(1, 2, 5), 1, 1);

        assertThat(refusal(Change.of(CURRENT, disjoint))).contains("Quorum sizes");
        assertThat(refusal(Change.of(CURRENT, request(3)))).contains("at least one");
    }
}
