package io.omnisql.node.restore;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.WalWriter;
import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.StoreSettings;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.TestPostgres;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Receives from the sender as a standby does. The sender does not read the WAL, so that is random. */
@Timeout(60)
class ArchiveSenderTest {
    private static final int PAGE_BYTES = 8192;
    private static final long START = Lsn.SEGMENT_BYTES;

    /** The archive's objects end with records, so at any multiple of eight bytes. */
    private static final List<Long> OBJECT_ENDS = List.of(START + 0x38020, START + 0x3A128, START + 0x200008);

    @AutoClose
    static TestPostgres postgres;

    @TempDir
    Path folder;

    @BeforeAll
    static void startPostgres() throws IOException {
        postgres = TestPostgres.start();
    }

    @Test
    void messagesEndOnlyBetweenPagesOrWithAnObject() throws IOException {
        List<Long> ends = messageEnds(Map.of(), OBJECT_ENDS.getLast());

        assertThat(ends).filteredOn(end -> end % PAGE_BYTES != 0).isEqualTo(OBJECT_ENDS);
    }

    @Test
    void timelineThatEndsWithinAnObjectEndsItsLastMessage() throws IOException {
        long fork = START + 0x100108;

        List<Long> ends = messageEnds(Map.of(2, "1\t" + Lsn.text(fork) + "\treason\n"), fork);

        assertThat(ends)
                .filteredOn(end -> end % PAGE_BYTES != 0)
                .containsExactly(OBJECT_ENDS.get(0), OBJECT_ENDS.get(1), fork);
    }

    /** Streams the first timeline up to a position, and checks that the messages have the archive's bytes without a gap. */
    private List<Long> messageEnds(Map<Integer, String> histories, long until) throws IOException {
        var wal = new byte[(int) (OBJECT_ENDS.getLast() - START)];
        new Random(1).nextBytes(wal);
        try (ObjectStore store =
                ObjectStore.open(StoreSettings.of(folder.resolve("store").toString()))) {
            Archive archive = TestArchive.create(postgres.server(), store).archive();
            archive.wal().putHistories(histories);
            var writer = new WalWriter(archive.wal(), START, START, _ -> {});
            for (long end : OBJECT_ENDS) {
                writer.append(ByteBuffer.wrap(wal, (int) (writer.position() - START), (int) (end - writer.position())));
                writer.flush(1);
            }
            var tail = new ArchiveTail(TestPostgres.VERSION, archive, new StandbyState(folder));
            try (var _ = new ArchiveSender(postgres.server(), () -> tail);
                    SocketChannel channel = startReplication()) {
                return receive(new DataInputStream(Channels.newInputStream(channel)), ByteBuffer.wrap(wal), until);
            }
        }
    }

    private static SocketChannel startReplication() throws IOException {
        Path socket =
                postgres.server().socketAddress().getPath().resolveSibling(".s.PGSQL." + PostgresServer.SOURCE_PORT);
        SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        byte[] command = ("START_REPLICATION " + Lsn.text(START) + " TIMELINE 1\0").getBytes(US_ASCII);
        var out = new DataOutputStream(Channels.newOutputStream(channel));
        out.writeInt(Integer.BYTES); // An empty StartupMessage.
        out.writeByte('Q');
        out.writeInt(Integer.BYTES + command.length);
        out.write(command);
        return channel;
    }

    private static List<Long> receive(DataInputStream in, ByteBuffer wal, long until) throws IOException {
        List<Long> ends = new ArrayList<>();
        long position = START;
        while (position < until) {
            byte type = in.readByte();
            ByteBuffer body = ByteBuffer.wrap(in.readNBytes(in.readInt() - Integer.BYTES));
            if (type == 'd' && body.get() == 'w') {
                assertThat(body.getLong()).isEqualTo(position);
                body.position(body.position() + 2 * Long.BYTES);
                assertThat(body).isEqualTo(wal.slice((int) (position - START), body.remaining()));
                position += body.remaining();
                ends.add(position);
            }
        }
        return ends;
    }
}
