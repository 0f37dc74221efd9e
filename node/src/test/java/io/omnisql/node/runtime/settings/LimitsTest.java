package io.omnisql.node.runtime.settings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LimitsTest {
    /** A single queue could exceed the smallest supported heap. */
    @Test
    void queuesUseAtMostAnEighthOfTheHeap() {
        assertThat(Limits.shareOfHeap(256L << 20, 160L << 20)).isEqualTo(20L << 20);
        assertThat(Limits.shareOfHeap(64L << 20, 4L << 30)).isEqualTo(64L << 20);
    }
}
