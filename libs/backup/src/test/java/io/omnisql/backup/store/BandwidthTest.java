package io.omnisql.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BandwidthTest {
    private final Bandwidth bandwidth = new Bandwidth();

    @Test
    void transferGetsTimeForThoseThatJoinIt() {
        Bandwidth.Share first = bandwidth.share(1 << 20);
        assertThat(first.time()).hasSeconds(8);

        bandwidth.share(1 << 20).close();
        assertThat(bandwidth.share(100).time()).isZero();
        assertThat(first.time()).hasSeconds(16);

        first.close();
        assertThat(bandwidth.share(1 << 20).time()).hasSeconds(8);
    }
}
