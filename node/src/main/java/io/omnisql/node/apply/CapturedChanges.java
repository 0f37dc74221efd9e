package io.omnisql.node.apply;

import io.omnisql.node.capture.CaptureException;
import io.omnisql.node.capture.ChangeStream;
import io.omnisql.node.capture.SpillFolder;
import io.omnisql.node.capture.TransactionListener;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.settings.Limits;
import io.omnisql.node.sql.StatementSplitter;
import io.omnisql.node.sql.TableAsQuery;
import io.omnisql.node.transaction.ChangeCapture;
import io.omnisql.node.transaction.CollectedChanges;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.omnisql.node.transaction.TransactionRefused;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Connects the stream of captured changes with the transactions that need it. */
public final class CapturedChanges implements ChangeCapture, TransactionListener, AutoCloseable {
    private static final Logger LOG = Logger.getLogger(CapturedChanges.class);
    private static final String FOLDER = "open-transactions";

    private final ChangeStream stream;
    private volatile @Nullable TransactionCoordinator coordinator;

    private CapturedChanges(PostgresInstance postgres, Path dataFolder) {
        this.stream = ChangeStream.start(
                postgres,
                DatabaseBootstrap.DATABASE,
                new ChangeStream.Limits(
                        Limits.valueBytesMax(), Limits.capturedTransactionBytesMax(), Limits.capturedBytesMax()),
                new SpillFolder(dataFolder.resolve(FOLDER), Limits.STORED_CHANGES_BYTES_MAX),
                this);
    }

    /** Starts the stream, which connects as soon as PostgreSQL is ready. Large transactions are stored in the node's data folder. */
    public static CapturedChanges start(PostgresInstance postgres, Path dataFolder) {
        return new CapturedChanges(postgres, dataFolder);
    }

    /** Sets the coordinator, which is notified of rollbacks and of a broken stream. */
    public void serve(TransactionCoordinator transactions) {
        coordinator = transactions;
    }

    @Override
    public byte[] token() {
        return stream.token();
    }

    @Override
    public boolean isReady() {
        return stream.isReady();
    }

    @Override
    public CompletionStage<CollectedChanges> await(long fence) {
        return stream.await(fence)
                .thenApply(captured -> new CollectedChanges(captured.changes(), captured.stored()))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(refusal(failure)));
    }

    @Override
    public CompletionStage<Void> catchUp() {
        return stream.catchUp();
    }

    private static Throwable refusal(Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        return cause instanceof CaptureException capture
                ? new TransactionRefused(SqlError.of(capture.sqlState(), String.valueOf(capture.getMessage())))
                : cause;
    }

    @Override
    public void ended(EndedTransaction transaction) {
        if (transaction.isCommitted() && transaction.hasUncapturedChanges()) {
            LOG.errorf(
                    "A transaction changed this node's PostgreSQL without the log; replace the node: xid=%d",
                    transaction.xid());
        }
        TransactionCoordinator served = coordinator;
        if (served != null && !transaction.isCommitted()) {
            served.rolledBack(transaction.xid());
        }
    }

    @Override
    public boolean isRepeatable(String sql) {
        return StatementSplitter.split(sql).size() == 1 && TableAsQuery.obstacle(sql) == null;
    }

    @Override
    public void lost() {
        TransactionCoordinator served = coordinator;
        if (served != null) {
            served.captureLost();
        }
    }

    @Override
    public void blocksStream(int pid, long xid) {
        TransactionCoordinator served = coordinator;
        if (served != null) {
            served.blocksCapture(pid, xid);
        }
    }

    @Override
    public void close() {
        stream.close();
    }
}
