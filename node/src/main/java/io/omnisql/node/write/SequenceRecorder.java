package io.omnisql.node.write;

import io.omnisql.node.apply.DatabaseBootstrap;
import io.omnisql.node.gateway.ClientFacts;
import io.omnisql.node.gateway.WriteCommand.WriteStatement;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.CommitRequest;
import io.omnisql.node.transaction.OpenTransaction;
import io.omnisql.node.transaction.SequenceLog;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.omnisql.node.transaction.TransactionOutcome;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.UnaryOperator;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Records sequences by a transaction of the node itself that only reads them: every commit contains the positions of the sequences that
 * its transaction has read. Requests that wait at the same time share one transaction. Thread-safe.
 */
public final class SequenceRecorder implements SequenceLog, AutoCloseable {
    private static final Logger LOG = Logger.getLogger(SequenceRecorder.class);
    private static final int WAITING_MAX = 4_096;
    private static final int RESULT_BYTES_MAX = 1 << 16;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** These settings override the defaults of the database, which clients can change. */
    private static final Map<String, String> OPTIONS = Map.of(
            "application_name", "omnisql sequences",
            "search_path", "pg_catalog",
            "default_transaction_isolation", "read committed",
            "statement_timeout", "0",
            "transaction_timeout", "0",
            "idle_session_timeout", "0",
            "idle_in_transaction_session_timeout", "0");

    private final PostgresInstance postgres;
    private final TransactionCoordinator coordinator;
    private final SecureRandom random = new SecureRandom();
    private final BlockingQueue<Request> waiting = new ArrayBlockingQueue<>(WAITING_MAX);
    private final Thread thread = Thread.ofPlatform().name("sequences").daemon().unstarted(this::run);
    private @Nullable WriteSession session;

    private record Request(int backendPid, CompletableFuture<Boolean> isRecorded) {}

    private SequenceRecorder(PostgresInstance postgres, TransactionCoordinator coordinator) {
        this.postgres = postgres;
        this.coordinator = coordinator;
    }

    /** Starts the recorder's thread. It opens a session of the superuser at the first request. */
    public static SequenceRecorder start(PostgresInstance postgres, TransactionCoordinator coordinator) {
        var recorder = new SequenceRecorder(postgres, coordinator);
        recorder.thread.start();
        return recorder;
    }

    @Override
    public CompletionStage<Boolean> record(int backendPid) {
        var request = new Request(backendPid, new CompletableFuture<>());
        return waiting.offer(request) ? request.isRecorded : CompletableFuture.completedFuture(false);
    }

    private void run() {
        try {
            while (true) {
                List<Request> batch = new ArrayList<>(List.of(waiting.take()));
                waiting.drainTo(batch);
                List<Integer> pids = batch.stream().map(Request::backendPid).toList();
                // The first attempt fails if PostgreSQL has restarted since the session was opened.
                boolean hasOldSession = session != null;
                boolean isRecorded = attempt(pids) || (hasOldSession && attempt(pids));
                batch.forEach(request -> request.isRecorded.complete(isRecorded));
            }
        } catch (InterruptedException closed) {
            discardSession();
        }
    }

    private boolean attempt(List<Integer> pids) throws InterruptedException {
        OpenTransaction transaction = null;
        try {
            WriteSession own = begin();
            transaction = coordinator.admitIfExecutor(own);
            if (transaction == null) {
                own.rollBack();
                return false;
            }
            return readAndCommit(own, transaction, pids);
        } catch (IOException | ExecutionException | RuntimeException e) {
            LOG.warnf("The positions of sequences were not recorded: cause=%s", e.getMessage());
            discardSession();
            if (transaction != null) {
                coordinator.sessionLost(transaction);
            }
            return false;
        }
    }

    private WriteSession begin() throws IOException {
        String user = postgres.superuser();
        if (session == null || !session.isReusable()) {
            discardSession();
            session = new WriteSession(
                    PostgresSession.open(postgres.socketAddress(), user, DatabaseBootstrap.DATABASE, OPTIONS, TIMEOUT),
                    UnaryOperator.identity());
        }
        session.session().deadline(TIMEOUT);
        session.begin(new ClientFacts(user, user, new TreeMap<>()));
        return session;
    }

    private boolean readAndCommit(WriteSession own, OpenTransaction transaction, List<Integer> pids)
            throws IOException, ExecutionException, InterruptedException {
        String sql = "SELECT omnisql.read_sequences(" + (pids.contains(ALL_SESSIONS) ? "NULL" : "ARRAY" + pids) + ")";
        var read = own.execute(
                        List.of(new WriteStatement(sql, List.of(), List.of())),
                        coordinator.captureToken(),
                        RESULT_BYTES_MAX)
                .getLast();
        if (read.isError()) {
            throw new IOException("reading them failed with SQLSTATE " + read.sqlState());
        }
        var id = new RequestId(random.nextLong(), random.nextLong(), 1);
        var request = new CommitRequest(id, false, postgres.superuser(), List.of(), TIMEOUT);
        TransactionOutcome outcome =
                coordinator.commit(transaction, request).toCompletableFuture().get();
        if (outcome instanceof TransactionOutcome.Unknown) {
            own.leave();
            return false;
        }
        own.rollBack(); // Has no effect after a commit.
        return !(outcome instanceof TransactionOutcome.Aborted);
    }

    private void discardSession() {
        if (session != null) {
            session.discard();
            session = null;
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
