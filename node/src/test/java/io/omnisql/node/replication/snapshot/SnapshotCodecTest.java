package io.omnisql.node.replication.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.Timeline;
import io.omnisql.node.replication.snapshot.SnapshotCodec.ReadAnswer;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Quorum;
import io.omnisql.omnipaxos.SnapshotMark;
import io.omnisql.session.cluster.Term;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SnapshotCodecTest {
    private static final SnapshotContents CONTENTS = new SnapshotContents(
            1L << 40,
            "0123abcd",
            new SnapshotMark(
                    77,
                    new Configuration(3, List.of(new NodeId(1), new NodeId(9)), new Quorum(2, 2), "who is where"),
                    new Ballot(3, 12, 1, 9)),
            new LogPoint(
                    77, 5, new Term(new NodeId(9), -3), List.of(new Timeline(1, 40, UUID.randomUUID(), -8)), 900, 800));

    @Test
    void decodesWhatItEncoded() throws IOException {
        var request = new SnapshotCodec.ReadRequest(-5, 1L << 50);
        var open = new SnapshotCodec.OpenRequest(7);
        var opened = new SnapshotCodec.Opened(-7);

        assertThat(SnapshotCodec.decodeOpenRequest(SnapshotCodec.encode(open))).isEqualTo(open);
        assertThat(SnapshotCodec.decodeOpened(SnapshotCodec.encode(opened))).isEqualTo(opened);
        assertThat(SnapshotCodec.decodeRequest(SnapshotCodec.encode(request))).isEqualTo(request);

        for (ReadAnswer answer : List.of(
                new ReadAnswer.Part(ByteBuffer.wrap(new byte[] {1, 2, 3})),
                new ReadAnswer.NotYet(),
                new ReadAnswer.End(CONTENTS))) {
            assertThat(SnapshotCodec.decodeAnswer(ByteBuffer.wrap(SnapshotCodec.encode(answer))))
                    .isEqualTo(answer);
        }
    }

    @Test
    void changedBytesAreDetected() {
        byte[] bytes = SnapshotCodec.encode(new ReadAnswer.End(CONTENTS));
        for (int i = 0; i < bytes.length; i++) {
            byte[] changed = bytes.clone();
            changed[i] ^= 4;
            assertThatThrownBy(() -> SnapshotCodec.decodeAnswer(ByteBuffer.wrap(changed)))
                    .as("byte %d", i)
                    .isInstanceOf(IOException.class);
        }
        assertThatThrownBy(() -> SnapshotCodec.decodeAnswer(ByteBuffer.wrap(new byte[3])))
                .isInstanceOf(IOException.class);
    }
}
