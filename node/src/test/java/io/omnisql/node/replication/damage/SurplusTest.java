package io.omnisql.node.replication.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.omnisql.node.replication.damage.Question.Opinion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** For how long a member withholds a copy with pages that a majority lacks. */
class SurplusTest {
    private static final List<Blocks> PAGES = List.of(new Blocks("base/5/16384", 10, 20));
    private static final Opinion OPEN = new Opinion(Opinion.Kind.LACKS_PAGES, List.of());

    @TempDir
    Path folder;

    @Test
    void endsWhenAMajorityHasTheSamePagesAndNoMemberObjects() {
        assertThat(Surplus.hasEnded(List.of(Opinion.SAME), 2)).isTrue();
        assertThat(Surplus.hasEnded(List.of(Opinion.SAME), 4)).isFalse();
        assertThat(Surplus.hasEnded(List.of(Opinion.SAME, OPEN), 2)).isFalse();
        assertThat(Surplus.hasEnded(List.of(), 2)).isFalse();
    }

    @Test
    void endsWhenNoOtherMemberHasData() {
        assertThat(Surplus.hasEnded(List.of(Opinion.NO_DATA), 2)).isFalse();
        assertThat(Surplus.hasEnded(List.of(Opinion.NO_DATA, Opinion.NO_DATA), 2))
                .isTrue();
        assertThat(Surplus.hasEnded(List.of(), 0)).isTrue();
    }

    @Test
    void outlastsARestartAndIsNoReasonToReplaceTheCopy() {
        Path file = folder.resolve("damage.json");
        new DamageMark(file).addSurplus(PAGES);

        var mark = new DamageMark(file);

        assertThat(mark.isWithheld()).isTrue();
        assertThat(mark.needsReplacement()).isFalse();
        assertThatIOException().isThrownBy(mark::requireIntact).withMessageContaining("base/5/16384");
        mark.clearSurplus(PAGES);
        assertThat(file).doesNotExist();
    }

    @Test
    void recordWithoutItsFieldsCountsAsUnreadable() throws IOException {
        Path file = Files.writeString(folder.resolve("damage.json"), "{}");

        assertThat(new DamageMark(file).findings()).extracting(Finding::kind).containsExactly(Finding.Kind.UNREADABLE);
    }

    @Test
    void outlastsTheRepairOfOtherDamageWhoseRecordKeepsItsFormat() throws IOException {
        Path file = folder.resolve("damage.json");
        var mark = new DamageMark(file);
        mark.add(List.of(new Finding(Finding.Kind.INVALID_PAGE, "base/5/16390", "block 1")));
        assertThat(file).content().doesNotContain("surplus");
        assertThat(new DamageMark(file).isSet()).isTrue();

        mark.addSurplus(PAGES);
        mark.clearFindings();

        assertThat(new DamageMark(file).surplus()).isEqualTo(PAGES);
    }
}
