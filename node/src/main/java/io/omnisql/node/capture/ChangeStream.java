package io.omnisql.node.capture;

import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.pgclient.ReplicationConnection;
import io.omnisql.node.postgres.PostgresInstance;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the changes of transactions that are about to commit. It reads them from PostgreSQL's logical decoding. It connects when
 * PostgreSQL is ready, and reconnects after each failure until it is closed. Thread-safe.
 *
 * <p>The replication slot is temporary, so PostgreSQL keeps no WAL for a node that is down. Creating the slot waits until all open
 * transactions that have written have ended. Therefore no transaction is captured partially.
 */
public final class ChangeStream implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(ChangeStream.class);
    private static final Duration OPEN_MAX = Duration.ofSeconds(10);
    private static final long PAUSE_MILLIS_MIN = 50;
    private static final long PAUSE_MILLIS_MAX = 2_000;
    private static final Duration CLOSE_MAX = Duration.ofSeconds(10);
    private static final long CONFIRM_NANOS = Duration.ofSeconds(1).toNanos();
    private static final int SECRET_BYTES = 32;

    /**
     * These settings override the defaults of the database and the role, which could change the text form of values or end the connection.
     * {@code debug_logical_replication_streaming} makes PostgreSQL send changes before the transaction ends.
     */
    private static final Map<String, String> OPTIONS = Map.ofEntries(
            Map.entry("debug_logical_replication_streaming", "immediate"),
            Map.entry("replication", "database"),
            Map.entry("search_path", "pg_catalog"),
            Map.entry("datestyle", "ISO, MDY"),
            Map.entry("intervalstyle", "postgres"),
            Map.entry("timezone", "UTC"),
            Map.entry("extra_float_digits", "1"),
            Map.entry("bytea_output", "hex"),
            Map.entry("lc_monetary", "C"),
            Map.entry("quote_all_identifiers", "off"),
            Map.entry("statement_timeout", "0"),
            Map.entry("lock_timeout", "0"),
            Map.entry("transaction_timeout", "0"),
            Map.entry("idle_session_timeout", "0"),
            Map.entry("idle_in_transaction_session_timeout", "0"),
            Map.entry("wal_sender_timeout", "0"));

    private final PostgresInstance postgres;
    private final String database;
    private final Limits limits;
    private final SpillFolder folder;
    private final TransactionListener listener;
    private final Fences fences = new Fences();
    private final byte[] token = secret();
    private final Thread thread =
            Thread.ofPlatform().name("change-stream").daemon().unstarted(this::run);
    private final Object lifecycle = new Object();
    private boolean isClosed;
    private @Nullable AutoCloseable connection;

    private ChangeStream(
            PostgresInstance postgres,
            String database,
            Limits limits,
            SpillFolder folder,
            TransactionListener listener) {
        this.postgres = postgres;
        this.database = database;
        this.limits = limits;
        this.folder = folder;
        this.listener = listener;
    }

    /**
     * Limits for the estimated heap size of collected changes. Changes above the limits for transactions move to disk.
     *
     * @param changeBytesMax maximum size of one row change; a transaction with a larger one fails
     * @param transactionBytesMax maximum for one transaction; above it, the changes of the transaction move to disk
     * @param totalBytesMax maximum for all open transactions; above it, the changes of the largest ones move to disk
     */
    public record Limits(int changeBytesMax, int transactionBytesMax, long totalBytesMax) {}

    /** Starts the stream. It connects as soon as {@code capture.sql} has prepared the database. */
    public static ChangeStream start(
            PostgresInstance postgres,
            String database,
            Limits limits,
            SpillFolder folder,
            TransactionListener listener) {
        var stream = new ChangeStream(postgres, database, limits, folder, listener);
        stream.thread.start();
        return stream;
    }

    /**
     * Returns all changes of the transaction that wrote this fence through {@code omnisql.prepare_commit}. Call this once for each fence,
     * after that function has returned. The caller must close the result.
     *
     * @param fence greater than 0
     * @return a stage that the stream's thread completes, so dependent actions must not block; it fails with a {@link CaptureException}
     */
    public CompletionStage<CapturedTransaction> await(long fence) {
        return fences.await(fence);
    }

    /**
     * Returns a stage that completes when the stream has read all changes that PostgreSQL has made so far, or has lost its connection.
     * Dependent actions must not block.
     */
    public CompletionStage<Void> catchUp() {
        return fences.catchUp();
    }

    /**
     * The secret that the node passes to {@code omnisql.prepare_commit} and {@code omnisql.announce_definition} as a statement parameter.
     * Clients do not know it and so cannot call these functions. It is valid while the stream is ready.
     */
    public byte[] token() {
        return token.clone();
    }

    /** Whether changes can be captured now. */
    public boolean isReady() {
        return fences.isConnected();
    }

    /** Ends the stream. Pending {@link #await} calls fail. */
    @Override
    public void close() {
        AutoCloseable open;
        synchronized (lifecycle) {
            isClosed = true;
            open = connection;
            lifecycle.notifyAll();
        }
        closeQuietly(open);
        try {
            thread.join(CLOSE_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        long pauseMillis = PAUSE_MILLIS_MIN;
        while (!isClosed()) {
            boolean wasConnected = false;
            try {
                postgres.awaitReady(OPEN_MAX);
                capture();
            } catch (IOException | RuntimeException e) {
                wasConnected = fences.disconnected();
                if (!isClosed()) {
                    LOG.warnf("Change capture failed, reconnecting: cause=%s", e.getMessage());
                    LOG.debug("Change capture failed", e);
                }
            }
            if (wasConnected) {
                listener.lost();
            }
            pauseMillis = wasConnected ? PAUSE_MILLIS_MIN : Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX);
            pause(pauseMillis);
        }
    }

    /** Captures changes over one connection until it fails. */
    private void capture() throws IOException {
        String marker = "omnisql-" + HexFormat.of().formatHex(secret());
        try (PostgresSession flushing = open(WalFlusher.OPTIONS);
                PostgresSession session = open(OPTIONS)) {
            WalFlusher.prepare(flushing, marker);
            CaptureTables.accept(flushing, token);
            String slot = "omnisql_changes_" + session.pid();
            long started = System.nanoTime();
            session.execute("CREATE_REPLICATION_SLOT " + slot + " TEMPORARY LOGICAL pgoutput (SNAPSHOT 'nothing')");
            try (ReplicationConnection stream = session.startReplication(
                            "START_REPLICATION SLOT " + slot
                                    + " LOGICAL 0/0 (proto_version '4', publication_names 'omnisql',"
                                    + " streaming 'on', messages 'true', origin 'none', binary 'false')",
                            limits.changeBytesMax());
                    WalFlusher flusher = new WalFlusher(flushing, stream, fences, session.pid(), listener);
                    var decoder = new ChangeDecoder(new OpenTransactions(limits, folder), fences, listener, marker)) {
                register(stream);
                flusher.start();
                fences.connected();
                LOG.infof("Change capture is ready: after=%dms", (System.nanoTime() - started) / 1_000_000);
                receive(stream, flusher, decoder);
            }
        }
    }

    /** Receives messages until the connection fails. A message is a keepalive, or decoded data after a header of 25 bytes. */
    private static void receive(ReplicationConnection stream, WalFlusher flusher, ChangeDecoder decoder)
            throws IOException {
        var header = new MessageReader();
        long confirmed = System.nanoTime();
        while (true) {
            stream.next();
            header.reset(stream.array(), stream.start(), stream.end());
            boolean isData = header.int8() == 'w';
            long position = header.int64();
            flusher.received(position);
            header.int64(); // End of the WAL, or the send time of a keepalive.
            if (isData) {
                header.int64(); // Send time.
                decoder.decode(stream, header.position());
            }
            boolean isAnswerWanted = !isData && header.int8() != 0;
            long now = System.nanoTime();
            if (isAnswerWanted || now - confirmed > CONFIRM_NANOS) {
                stream.confirm(flusher.receivedPosition());
                confirmed = now;
            }
        }
    }

    private PostgresSession open(Map<String, String> options) throws IOException {
        PostgresSession session =
                PostgresSession.open(postgres.socketAddress(), postgres.superuser(), database, options, OPEN_MAX);
        register(session);
        return session;
    }

    /** Registers the connection that {@link #close} must close so that the stream's thread does not wait forever. */
    private void register(AutoCloseable opened) throws IOException {
        synchronized (lifecycle) {
            connection = opened;
            if (!isClosed) {
                return;
            }
        }
        closeQuietly(opened);
        throw new IOException("The change stream was closed");
    }

    private boolean isClosed() {
        synchronized (lifecycle) {
            return isClosed;
        }
    }

    private void pause(long millis) {
        long deadline = System.nanoTime() + Duration.ofMillis(millis).toNanos();
        synchronized (lifecycle) {
            try {
                while (!isClosed && deadline - System.nanoTime() > 0) {
                    lifecycle.wait(Math.max(1, (deadline - System.nanoTime()) / 1_000_000));
                }
            } catch (InterruptedException e) {
                isClosed = true; // Only a process that ends interrupts this thread.
            }
        }
    }

    private static byte[] secret() {
        byte[] bytes = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(bytes);
        return bytes;
    }

    private static void closeQuietly(@Nullable AutoCloseable closed) {
        if (closed != null) {
            try {
                closed.close();
            } catch (Exception e) {
                LOG.debug("Closing a connection failed", e);
            }
        }
    }
}
