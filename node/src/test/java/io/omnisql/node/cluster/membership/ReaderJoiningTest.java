package io.omnisql.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.ClusterMembership;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReaderJoiningTest {
    private static final UUID CLUSTER = new UUID(1, 1);
    private static final UUID OTHER = new UUID(2, 2);
    private static final List<String> ADDRESSES =
            List.of(Memberships.member(1).address(), Memberships.member(2).address());

    private final FakePeers nodes = new FakePeers();

    @TempDir
    Path folder;

    private IdentityFile file;
    private ReaderJoining joining;

    @BeforeEach
    void format() throws IOException {
        file = IdentityFile.open(folder);
        joining = new ReaderJoining(ADDRESSES, file, nodes);
    }

    private void answers(long memberId, UUID cluster, UUID incarnation, @Nullable ClusterMembership configuration) {
        String address = Memberships.member(memberId).address();
        nodes.answers(new DiscoveryMessage.Answer(cluster, memberId, incarnation, address, null, configuration, null));
    }

    private void answers(long memberId, UUID cluster, @Nullable ClusterMembership configuration) {
        answers(memberId, cluster, Memberships.incarnation(memberId), configuration);
    }

    @Test
    void waitsUntilAMemberAnswers() throws IOException {
        assertThat(joining.step()).as("no member answers").isFalse();

        answers(1, CLUSTER, null);
        assertThat(joining.step()).as("the cluster does not exist yet").isFalse();

        ClusterMembership configuration = Memberships.of(3, 6, 1, 2, 5);
        answers(1, CLUSTER, configuration);
        assertThat(joining.step()).isTrue();

        NodeIdentity identity = file.get();
        assertThat(identity.clusterUid()).isEqualTo(CLUSTER);
        assertThat(identity.memberId()).isEqualTo(ReaderId.of(identity.incarnation()));
        assertThat(identity.beginning()).isEqualTo(new NodeIdentity.Beginning(false, configuration));
        assertThat(joining.step()).as("it belongs to one already").isTrue();
    }

    @Test
    void ignoresAnswersOfNonMembers() throws IOException {
        answers(1, CLUSTER, UUID.randomUUID(), Memberships.of(3, 6, 1, 2, 5));
        answers(2, CLUSTER, Memberships.of(3, 6, 1, 5));

        assertThat(joining.step()).isFalse();
        assertThat(file.get().belongs()).isFalse();
    }

    @Test
    void joinsTheNewerOfTwoClusters() throws IOException {
        answers(1, CLUSTER, Memberships.of(7, 6, 1, 2, 5));
        answers(2, OTHER, Memberships.of(1007, 6, 2));

        assertThat(joining.step()).isTrue();

        assertThat(file.get().clusterUid()).isEqualTo(OTHER);
    }
}
