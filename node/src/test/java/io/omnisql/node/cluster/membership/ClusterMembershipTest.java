package io.omnisql.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.admin.MembershipView.State;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ClusterMembershipTest {

    @Test
    void survivesEncodingAsMetadata() {
        ClusterMembership membership = new ClusterMembership(
                7,
                12,
                List.of(
                        new Member(9, UUID.randomUUID(), "b.example:1", -3),
                        Memberships.member(2),
                        Memberships.member(11)),
                2,
                2);

        assertThat(Configurations.membership(Configurations.forLog(membership))).isEqualTo(membership);
    }

    @Test
    void nineMembersWithTheLongestNamesOfKubernetesFit() {
        List<Member> members = new ArrayList<>();
        for (long id = 1; id <= 9; id++) {
            String name = ("c".repeat(51) + "-" + id + ".").repeat(1) + "c".repeat(57) + "-peers." + "n".repeat(63)
                    + ".svc:17001";
            members.add(new Member(id * 1_000_000, UUID.randomUUID(), name, Integer.MIN_VALUE));
        }

        Configuration configuration =
                Configurations.forLog(Configurations.withQuorums(1_000_000, 9_000_001, members, null, null));

        assertThat(configuration.metadata().length()).isLessThan(Configuration.METADATA_CHARS_MAX);
    }

    @Test
    void refusesAConfigurationWithoutMetadata() {
        Configuration older = Configuration.ofMajorities(1, List.of(new NodeId(1), new NodeId(3)));

        assertThatThrownBy(() -> Configurations.membership(older)).hasMessageContaining("does not know");
    }

    @Test
    void refusesDuplicateAddressesAndUnknownMetadata() {
        Member twin = new Member(4, UUID.randomUUID(), Memberships.member(1).address(), 0);
        assertThatThrownBy(() -> Configurations.forLog(
                        Configurations.withQuorums(2, 5, List.of(Memberships.member(1), twin), null, null)))
                .hasMessageContaining("there twice");

        Configuration one = Configurations.forLog(Memberships.of(1, 2, 1));
        var later = new Configuration(1, one.replicas(), one.quorum(), "2 whatever");
        assertThatThrownBy(() -> Configurations.membership(later)).hasMessageContaining("does not know");
    }

    @Test
    void derivesTheStateOfAMember() {
        ClusterMembership membership = Memberships.of(4, 7, 1, 2, 5);

        assertThat(Configurations.stateOf(membership, 5, true)).isEqualTo(State.Voting);
        assertThat(Configurations.stateOf(membership, 5, false))
                .as("it lost its promises")
                .isEqualTo(State.Learner);
        assertThat(Configurations.stateOf(membership, 3, false)).as("removed").isEqualTo(State.Retired);
        assertThat(Configurations.stateOf(membership, 6, false))
                .as("passed over")
                .isEqualTo(State.Retired);
        assertThat(Configurations.stateOf(membership, 7, false)).isEqualTo(State.Learner);
        assertThat(Configurations.stateOf(membership, ReaderId.FIRST, false)).isEqualTo(State.Reading);
    }

    @Test
    void survivesConversionToJson() throws IOException {
        var request = new DiscoveryMessage(UUID.randomUUID(), 3, UUID.randomUUID(), Memberships.of(1, 4, 1, 2, 3));

        assertThat(Json.read(Json.write(request), DiscoveryMessage.class)).isEqualTo(request);
        assertThat(new String(Json.write(Memberships.of(1, 2, 1)), StandardCharsets.UTF_8))
                .isEqualTo("{\"id\":1,\"nextMemberId\":2,\"members\":[{\"memberId\":1,"
                        + "\"incarnation\":\"00000000-0000-0005-0000-000000000001\","
                        + "\"address\":\"node-1.example:7000\",\"priority\":0}],"
                        + "\"prepareQuorum\":1,\"acceptQuorum\":1}");
    }

    @Test
    void refusesInvalidAddresses() {
        for (String wrong : List.of("", "host", ":1", "host:", "host:0", "host:65536", "ho st:1", "hö:1", "h\n:1")) {
            assertThatThrownBy(() -> Member.checkAddress(wrong)).hasMessageContaining("is not host:port");
        }
    }
}
