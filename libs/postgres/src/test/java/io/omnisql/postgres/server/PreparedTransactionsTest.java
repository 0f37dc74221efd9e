package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.client.PostgresSession;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One transaction is prepared before the checkpoint at which the recovery begins, and one after it. Both have a file. */
class PreparedTransactionsTest {
    private static final String PREPARED = "SELECT string_agg(gid, ' ' ORDER BY gid) FROM pg_prepared_xacts";

    @AutoClose
    private TestPostgres postgres;

    @AutoClose
    private PostgresSession session;

    @BeforeEach
    void prepareTheFirst() throws IOException {
        postgres = TestPostgres.start();
        session = postgres.session();
        session.execute("BEGIN; CREATE TABLE early (); PREPARE TRANSACTION 'early'");
    }

    @Test
    void crashBeforeTheEndOfACheckpointLosesNone() throws IOException {
        Path control = postgres.server().files().data().resolve("global/pg_control");
        session.execute("CHECKPOINT");
        byte[] beforeTheCheckpoint = Files.readAllBytes(control);
        prepareTheSecondAndCheckpoint();
        postgres.server().kill();
        Files.write(control, beforeTheCheckpoint);

        assertBothAreRecovered();
    }

    /** The replay of a checkpoint's record already puts its next transaction id into {@code pg_control}. */
    @Test
    void crashBeforeTheEndOfARestartpointLosesNone() throws IOException {
        DataFolder files = postgres.server().files();
        Path control = files.data().resolve("global/pg_control");
        session.execute("CHECKPOINT");
        byte[] beforeTheCheckpoint = Files.readAllBytes(control);
        prepareTheSecondAndCheckpoint();
        String id = session.single("SELECT transaction FROM pg_prepared_xacts WHERE gid = 'late'");
        Path file = files.data().resolve("pg_twophase/%016X".formatted(Long.parseLong(id)));
        byte[] contents = Files.readAllBytes(file);
        postgres.server().kill();
        Files.write(control, beforeTheCheckpoint);
        postgres.server().startStandby();
        postgres.server().awaitSessions(Duration.ofMinutes(1));
        postgres.server().kill();
        Files.write(file, contents);
        assertThat(files.control().nextTransaction()).isGreaterThan(Integer.parseInt(id));

        assertBothAreRecovered();
    }

    @Test
    void checkpointDuringABaseBackupLosesNone() throws IOException {
        session.execute("SELECT pg_backup_start('test', true)");
        prepareTheSecondAndCheckpoint();
        String label = session.single("SELECT labelfile FROM pg_backup_stop(false)");
        session.execute("SELECT pg_logical_emit_message(false, 'test', '', true)");
        postgres.server().kill();
        postgres.server().files().write("backup_label", label);

        assertBothAreRecovered();
    }

    @Test
    void checkpointIsFoundAcrossTheEndOfASegment() throws IOException {
        DataFolder files = postgres.server().files();
        files.write("backup_label", "START WAL LOCATION: 0/1000028\nCHECKPOINT LOCATION: 0/1FFFFF0\n");
        int inNextSegment = 40 + 26 - 16;
        int nextXid = Internals.of(TestPostgres.VERSION).control().nextXid() - 40;
        ByteBuffer first = ByteBuffer.allocate(WalSegments.BYTES);
        ByteBuffer second = ByteBuffer.allocate(8192)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(inNextSegment, 0x1000028)
                .putInt(inNextSegment + nextXid, 4711);

        assertThat(StartingCheckpoint.nextTransaction(files, segment -> segment == 1 ? first : second))
                .hasValue(4711);
        assertThat(StartingCheckpoint.nextTransaction(files, _ -> first)).isEmpty();
        assertThat(StartingCheckpoint.nextTransaction(files, _ -> ByteBuffer.allocate(0)))
                .isEmpty();
    }

    private void prepareTheSecondAndCheckpoint() throws IOException {
        session.execute("SELECT pg_current_xact_id()"); // PostgreSQL computes the right name for the very next id.
        session.execute("BEGIN; CREATE TABLE late (); PREPARE TRANSACTION 'late'");
        session.execute("CHECKPOINT");
    }

    private void assertBothAreRecovered() throws IOException {
        postgres.restart();
        try (PostgresSession recovered = postgres.session()) {
            assertThat(recovered.single(PREPARED)).isEqualTo("early late");
        }
    }
}
