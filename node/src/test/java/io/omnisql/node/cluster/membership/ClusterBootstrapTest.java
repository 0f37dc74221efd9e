package io.omnisql.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.admin.ClusterMembership;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Initial members without a network. Existing members answer requests immediately. */
class ClusterBootstrapTest {
    private static final SortedMap<Long, String> THREE = new TreeMap<>(Map.of(1L, "a:1", 2L, "b:1", 3L, "c:1"));

    @TempDir
    Path folder;

    private final Map<String, Candidate> reachable = new TreeMap<>();

    /** A node and its disk. */
    private final class Candidate {
        final ClusterBootstrap bootstrap;
        final IdentityFile file;

        Candidate(long id, String disk, String nonce, SortedMap<Long, String> members) throws IOException {
            this(id, disk, nonce, members, FirstData.EMPTY);
        }

        Candidate(long id, String disk, String nonce, SortedMap<Long, String> members, FirstData data)
                throws IOException {
            var plan = new ClusterBootstrap.Plan(ClusterUid.of(nonce), id, members, null, null);
            file = IdentityFile.open(folder.resolve(disk));
            bootstrap = new ClusterBootstrap(plan, file, ClusterBootstrapTest.this::ask, data);
            reachable.put(plan.address(id), this);
        }

        ClusterMembership configuration() {
            return file.get().belonging().beginning().configuration();
        }
    }

    private byte[] ask(String address, byte[] request) throws IOException {
        Candidate asked = reachable.get(address);
        if (asked == null) {
            throw new IOException("not there");
        }
        return asked.bootstrap.answer(request);
    }

    private Candidate start(long id, String disk) throws IOException {
        return new Candidate(id, disk, "test", THREE);
    }

    @Test
    void allInitialMembersTogetherBootstrap() throws IOException {
        Candidate one = start(1, "1");
        Candidate two = start(2, "2");
        Candidate three = start(3, "3");

        assertThat(two.bootstrap.step())
                .as("the first member of the list creates the cluster")
                .isEmpty();
        Optional<ClusterMembership> created = one.bootstrap.step();
        two.bootstrap.step();
        three.bootstrap.step();

        assertThat(created).isPresent();
        assertThat(two.configuration()).isEqualTo(created.get());
        assertThat(three.configuration()).isEqualTo(created.get());
        assertThat(created.get().id()).isEqualTo(1);
        assertThat(created.get().nextMemberId()).isEqualTo(4);
        assertThat(created.get().names(3, three.file.get().incarnation())).isTrue();
    }

    /** A backup whose restore succeeds once it is allowed to. */
    private static final class Backup implements FirstData {
        final List<String> calls = new ArrayList<>();
        boolean isIntact = true;
        private boolean isPrepared;

        @Override
        public boolean isRestored() {
            return true;
        }

        @Override
        public boolean isPrepared() {
            return isPrepared;
        }

        @Override
        public void prepare() {
            calls.add("prepare");
            isPrepared = isIntact;
        }

        @Override
        public void adopt() {
            calls.add("adopt");
        }

        @Override
        public void abandon() {
            calls.add("abandon");
        }
    }

    @Test
    void clusterExistsOnlyAfterItsFirstMemberHasRestored() throws IOException {
        var first = new Backup();
        var second = new Backup();
        first.isIntact = false;
        Candidate one = new Candidate(1, "1", "test", THREE, first);
        Candidate two = new Candidate(2, "2", "test", THREE, second);
        one.bootstrap.step();
        assertThat(first.calls).as("a member is absent").isEmpty();

        var _ = new Candidate(3, "3", "test", THREE, new Backup());
        one.bootstrap.step();
        assertThat(one.bootstrap.step()).as("the restore fails").isEmpty();

        first.isIntact = true;
        one.bootstrap.step();
        assertThat(one.bootstrap.step()).isPresent();
        two.bootstrap.step();
        assertThat(first.calls).containsExactly("prepare", "prepare", "prepare", "adopt");
        assertThat(second.calls).containsExactly("adopt");
    }

    @Test
    void noClusterBeginsIfOnlySomeMembersExpectARestore() throws IOException {
        Candidate one = start(1, "1");
        start(2, "2");
        var _ = new Candidate(3, "3", "test", THREE, new Backup());

        assertThat(one.bootstrap.step()).isEmpty();
    }

    @Test
    void emptiedMemberOfAnExistingClusterDoesNotRestore() throws IOException {
        Candidate one = start(1, "1");
        Candidate two = start(2, "2");
        start(3, "3");
        one.bootstrap.step();
        two.bootstrap.step();

        var backup = new Backup();
        new Candidate(1, "1 emptied", "test", THREE, backup).bootstrap.step();

        assertThat(backup.calls).containsExactly("abandon");
    }

    @Test
    void answerWithoutARestoreIsThatOfEarlierReleases() throws IOException {
        var request = new DiscoveryMessage(ClusterUid.of("test"), 2, UUID.randomUUID(), null);

        assertThat(start(1, "1").bootstrap.answer(Json.write(request)))
                .asString(StandardCharsets.UTF_8)
                .doesNotContain("restores");
    }

    @Test
    void oneNodeAloneBootstrapsACluster() throws IOException {
        var alone = new Candidate(1, "1", "test", new TreeMap<>(Map.of(1L, "a:1")));

        assertThat(alone.bootstrap.step()).isPresent();
        assertThat(alone.file.get().belongs()).isTrue();
    }

    @Test
    void majorityCannotBootstrap() throws IOException {
        Candidate one = start(1, "1");
        Candidate two = start(2, "2");

        one.bootstrap.step();
        two.bootstrap.step();

        assertThat(one.file.get().belongs()).isFalse();
        assertThat(two.file.get().belongs()).isFalse();
    }

    @Test
    void emptiedDisksDoNotBootstrapAgain() throws IOException {
        Candidate one = start(1, "1");
        start(2, "2");
        Candidate three = start(3, "3");
        one.bootstrap.step();
        three.bootstrap.step();
        assertThat(three.file.get().belongs()).isTrue();

        Candidate emptiedOne = start(1, "1 emptied");
        Candidate emptiedTwo = start(2, "2 emptied");
        for (int i = 0; i < 3; i++) {
            emptiedOne.bootstrap.step();
            emptiedTwo.bootstrap.step();
        }

        assertThat(emptiedOne.file.get().belongs()).isFalse();
        assertThat(emptiedTwo.file.get().belongs()).isFalse();
    }

    @Test
    void memberThatMissedTheBootstrapJoins() throws IOException {
        Candidate one = start(1, "1");
        start(2, "2");
        start(3, "3");
        one.bootstrap.step();

        Candidate restarted = start(2, "2");
        restarted.bootstrap.step();

        assertThat(restarted.configuration()).isEqualTo(one.configuration());
    }

    @Test
    void differentNonceOrListPreventsTheBootstrap() throws IOException {
        Candidate one = start(1, "1");
        start(2, "2");
        Candidate other = new Candidate(3, "3", "other", THREE);

        one.bootstrap.step();
        other.bootstrap.step();
        assertThat(one.file.get().belongs()).isFalse();

        Candidate misled = new Candidate(3, "4", "test", new TreeMap<>(Map.of(1L, "a:1", 2L, "x:1", 3L, "c:1")));
        Optional<ClusterMembership> created = one.bootstrap.step();
        assertThat(created).as("the first member cannot know").isPresent();
        misled.bootstrap.answer(Json.write(
                new DiscoveryMessage(ClusterUid.of("test"), 1, one.file.get().incarnation(), created.get())));
        assertThat(misled.file.get().belongs())
                .as("it refuses a different list")
                .isFalse();
    }

    @Test
    void staleMessageOfAnEmptiedMemberIsIgnored() throws IOException {
        Candidate early = start(1, "1");
        Candidate two = start(2, "2");
        Candidate three = start(3, "3");
        early.bootstrap.step();
        ClusterMembership lost = early.configuration();
        UUID earlier = early.file.get().incarnation();
        Candidate emptied = start(1, "1 emptied");
        ClusterMembership created = emptied.bootstrap.step().orElseThrow();

        byte[] late = Json.write(new DiscoveryMessage(ClusterUid.of("test"), 1, earlier, lost));
        two.bootstrap.answer(late);
        three.bootstrap.answer(late);
        two.bootstrap.step();
        three.bootstrap.step();

        assertThat(two.configuration()).isEqualTo(created);
        assertThat(three.configuration()).isEqualTo(created);
    }

    @Test
    void listWithoutThisNodeOrWithAWrongAddressIsRefused() {
        assertThatThrownBy(() -> new ClusterBootstrap.Plan(ClusterUid.of("test"), 4, THREE, null, null))
                .hasMessageContaining("is not among");
        assertThatThrownBy(() -> new ClusterBootstrap.Plan(
                        ClusterUid.of("test"), 1, new TreeMap<>(Map.of(1L, "nowhere")), null, null))
                .hasMessageContaining("is not host:port");
    }
}
