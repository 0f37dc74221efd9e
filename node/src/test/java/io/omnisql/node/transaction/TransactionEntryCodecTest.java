package io.omnisql.node.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.changes.TransactionChanges;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.TransactionEntry.EpochChange;
import io.omnisql.node.transaction.TransactionEntry.Finish;
import io.omnisql.node.transaction.TransactionEntry.Part;
import io.omnisql.node.transaction.TransactionEntry.Parts;
import io.omnisql.node.transaction.TransactionEntry.PartsAbandoned;
import io.omnisql.node.transaction.TransactionEntry.Prepare;
import io.omnisql.node.transaction.TransactionEntry.Transaction;
import io.omnisql.omnipaxos.NodeId;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TransactionEntryCodecTest {
    private static final RequestId ID = new RequestId(1, -2, 3);
    private static final RequestId TRANSACTION = new RequestId(4, 5, -6);
    private static final int BYTES_MAX = 1_000;

    static Stream<TransactionEntry> entries() {
        var nothing = new TransactionChanges(List.of(), List.of());
        return Stream.of(
                new Transaction(ID, 7, "app", 8, true, List.of(), Parts.NONE, nothing),
                new Transaction(ID, 7, "app", 8, false, List.of(), new Parts(4_096, true, -9), nothing),
                new PartsAbandoned(ID, 7, TRANSACTION),
                new Finish(ID, "gid", "app", true),
                new Prepare(
                        new Transaction(
                                ID,
                                7,
                                "app",
                                1,
                                false,
                                List.of(),
                                Parts.NONE,
                                new TransactionChanges(List.of(), List.of())),
                        "gid",
                        new PreparedState(
                                "omnisql_1", "owner", 9, List.of(new PreparedState.Lock("public", "t", "ShareLock")))),
                new EpochChange(ID, 7, new NodeId(3)),
                new EpochChange(ID, 7, null));
    }

    @ParameterizedTest
    @MethodSource("entries")
    void decodesEntriesAndRefusesTruncatedOnes(TransactionEntry entry) {
        byte[] bytes = new TransactionEntryCodec(BYTES_MAX).encode(entry);

        assertThat(TransactionEntryCodec.isTransactional(bytes)).isTrue();
        assertThat(TransactionEntryCodec.decode(bytes)).isEqualTo(entry);
        for (int length = 1; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            assertThatThrownBy(() -> TransactionEntryCodec.decode(cut)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void decodesAPartWithItsBytes() {
        byte[] bytes =
                new TransactionEntryCodec(BYTES_MAX).encode(new Part(ID, 7, TRANSACTION, 300, new byte[] {3, 2, 1}));

        assertThat(TransactionEntryCodec.decode(bytes)).isInstanceOfSatisfying(Part.class, part -> {
            assertThat(List.of(part.requestId(), part.epoch(), part.transaction(), part.number()))
                    .isEqualTo(List.of(ID, 7L, TRANSACTION, 300));
            assertThat(part.bytes()).containsExactly(3, 2, 1);
        });
    }
}
