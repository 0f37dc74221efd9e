package io.omnisql.node.replication.prewarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.replication.prewarm.Sweep.Read;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class SweepTest {
    private static final Sweep.Cache COLD = _ -> new BitSet();

    private static Sweep.Cache cached(int from, int to, int step) {
        return _ -> {
            var blocks = new BitSet();
            for (int block = from; block < to; block += step) {
                blocks.set(block);
            }
            return blocks;
        };
    }

    @Test
    void readsWhatOnlyTheLeaderHasCached() throws IOException {
        var sweep = new Sweep(List.of(new Sweep.File("a", 300)));

        assertThat(sweep.next(cached(20, 30, 1), cached(10, 400, 1), 1_000))
                .containsExactly(
                        new Read("a", 10, 10), new Read("a", 30, 128), new Read("a", 158, 128), new Read("a", 286, 14));
        assertThat(sweep.hasEnded()).isTrue();
    }

    @Test
    void goesOnWithinItsBudgetAlthoughNothingStaysCached() throws IOException {
        var sweep = new Sweep(List.of(new Sweep.File("a", 15), new Sweep.File("b", 5)));

        assertThat(sweep.next(COLD, cached(0, 15, 1), 10)).containsExactly(new Read("a", 0, 10));
        assertThat(sweep.next(COLD, cached(0, 15, 1), 10)).containsExactly(new Read("a", 10, 5), new Read("b", 0, 5));
        assertThat(sweep.hasEnded()).isTrue();
    }

    @Test
    void boundsTheNumberOfScatteredReads() throws IOException {
        var sweep = new Sweep(List.of(new Sweep.File("a", 100_000)));

        assertThat(sweep.next(COLD, cached(0, 100_000, 2), 100_000)).hasSize(Sweep.READS_MAX);
    }

    @Test
    void asksTheLeaderAboutFewFilesAndNoneThatIsCachedWhole() throws IOException {
        List<String> asked = new ArrayList<>();
        Sweep.Cache leader = file -> {
            asked.add(file);
            return new BitSet();
        };

        new Sweep(List.of(new Sweep.File("warm", 200))).next(cached(0, 200, 1), leader, 10);
        new Sweep(Collections.nCopies(100, new Sweep.File("small", 200))).next(COLD, leader, 10);
        new Sweep(Collections.nCopies(100, new Sweep.File("large", 1 << 17))).next(COLD, leader, 10);

        assertThat(asked).doesNotContain("warm").hasSize(Sweep.FILES_PER_ROUND_MAX + 2);
    }
}
