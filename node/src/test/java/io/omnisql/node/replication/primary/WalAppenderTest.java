package io.omnisql.node.replication.primary;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.replication.wal.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WalAppenderTest {
    private final List<String> entries = new ArrayList<>();
    private final WalAppender appender = new WalAppender(
            1,
            100,
            wal -> entries.add(wal.start() + " " + US_ASCII.decode(wal.bytes().duplicate())));

    @Test
    void eachByteIsAppendedOnceByTheFirstThatHasIt() throws IOException {
        appender.fromStream(98, US_ASCII.encode("..ab"));
        assertThat(appender.fromFile(100, US_ASCII.encode("abcde"))).isEqualTo(3);
        assertThat(appender.fromFile(105, US_ASCII.encode("f"))).isOne();
        appender.fromStream(102, US_ASCII.encode("c"));
        appender.fromStream(103, US_ASCII.encode("defgh"));
        assertThat(appender.fromFile(106, US_ASCII.encode("g"))).isZero();

        assertThat(entries).containsExactly("100 ab", "102 cde", "105 f", "106 gh");
    }

    @Test
    void aByteThatTheStreamDoesNotConfirmEndsTheAppending() {
        int _ = appender.fromFile(100, US_ASCII.encode("abc"));

        assertThatThrownBy(() -> appender.fromStream(100, US_ASCII.encode("abXd")))
                .isInstanceOf(DivergedWal.class)
                .hasMessageEndingWith(Lsn.text(102));
        int _ = appender.fromFile(103, US_ASCII.encode("d"));
        assertThat(entries).containsExactly("100 abc");
    }

    @Test
    void theReaderStaysInTheSegmentOfTheStream() {
        assertThat(appender.takesFromFile(Lsn.SEGMENT_BYTES - 1)).isTrue();
        assertThat(appender.takesFromFile(Lsn.SEGMENT_BYTES)).isFalse();
    }

    @Test
    void theReaderWaitsForTheLogAndForTheStream() throws IOException {
        ByteBuffer many = ByteBuffer.allocate((int) WalAppender.PENDING_BYTES_MAX + 1);
        appender.fromStream(100, many);
        long next = appender.appended();
        assertThat(appender.takesFromFile(next)).as("undecided").isFalse();

        int _ = appender.fromFile(next, many);
        appender.decidedUntil(appender.appended());
        assertThat(appender.takesFromFile(next)).as("unconfirmed").isFalse();

        appender.fromStream(next, many);
        assertThat(appender.takesFromFile(next)).isTrue();
    }
}
