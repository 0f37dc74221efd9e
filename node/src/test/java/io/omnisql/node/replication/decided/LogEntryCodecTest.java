package io.omnisql.node.replication.decided;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.Term;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The bytes here are on the disks of existing clusters, so they must never change. */
class LogEntryCodecTest {
    private static final long EPOCH = 0x0102030405060708L;

    static Stream<Arguments> entries() {
        return Stream.of(
                arguments(new LogEntry.Epoch(EPOCH, new NodeId(3)), "40 01 0102030405060708 0000000000000003"),
                arguments(
                        new LogEntry.NewTimeline(EPOCH, new Timeline(2, 0x15d68c0, new UUID(0xa, 0xb), -2)),
                        "40 02 0102030405060708 00000002 00000000015d68c0 000000000000000a000000000000000b fffffffffffffffe"),
                arguments(
                        new LogEntry.Wal(EPOCH, 0x15d68c0, 0x99, ByteBuffer.wrap(new byte[] {0, 0, 7})),
                        "40 03 0102030405060708 00000000015d68c0 0000000000000099 000007"),
                arguments(
                        new LogEntry.Open(EPOCH, new Term(new NodeId(3), -1)),
                        "40 04 0102030405060708 0000000000000003 ffffffffffffffff"),
                arguments(
                        new LogEntry.Wal(EPOCH, 0x15d68c0, 0x99, ByteBuffer.allocate(128 << 10)),
                        "40 05 0102030405060708 00000000015d68c0 0000000000000099 00020000"));
    }

    private static Entry.Command command(String hex) {
        return new Entry.Command(HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    @ParameterizedTest
    @MethodSource("entries")
    void everyKindOfEntryHasFixedBytes(LogEntry entry, String hex) {
        assertThat(LogEntryCodec.encode(entry).bytes()).isEqualTo(command(hex).bytes());
        assertThat(LogEntryCodec.decode(command(hex))).isEqualTo(entry);
    }

    @Test
    void encodingCopiesOnlyTheRemainingWalAndDoesNotConsumeIt() {
        ByteBuffer message = ByteBuffer.wrap(new byte[] {9, 1, 2}).position(1);

        Entry.Command command = LogEntryCodec.encode(new LogEntry.Wal(EPOCH, 8, 0, message));
        message.put(1, (byte) 5);

        assertThat(message.remaining()).isEqualTo(2);
        assertThat(LogEntryCodec.decode(command))
                .isEqualTo(new LogEntry.Wal(EPOCH, 8, 0, ByteBuffer.wrap(new byte[] {1, 2})));
    }

    @Test
    void moreZerosThanPaddingHoldsSurviveToo() {
        var zeros = new LogEntry.Wal(EPOCH, 8, 0, ByteBuffer.allocate((128 << 10) + 1));

        assertThat(LogEntryCodec.decode(LogEntryCodec.encode(zeros))).isEqualTo(zeros);
    }

    @Test
    void entriesOfOtherReleasesAreRefused() {
        assertThatIllegalStateException()
                .isThrownBy(() -> LogEntryCodec.decode(command("03 01")))
                .withMessageContaining("older release");
        assertThatIllegalStateException()
                .isThrownBy(() -> LogEntryCodec.decode(command("41 01")))
                .withMessageContaining("newer release");
        assertThatIllegalStateException()
                .isThrownBy(() -> LogEntryCodec.decode(command("40 7f 0102030405060708")))
                .withMessageContaining("newer release");
    }
}
