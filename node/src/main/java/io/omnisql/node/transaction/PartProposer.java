package io.omnisql.node.transaction;

import io.omnisql.node.changes.StoredChanges;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.TransactionEntry.Part;
import io.omnisql.node.transaction.TransactionEntry.Parts;
import io.omnisql.node.transaction.TransactionEntry.PartsAbandoned;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;

/**
 * Proposes the changes of large transactions in parts, before the transactions' own entries. Proposes a part only after this node has
 * applied the one before, so that other entries get between them. Thread-safe.
 */
final class PartProposer {
    private static final int PART_BYTES = 1 << 20;
    private static final Duration ABANDON_MAX = Duration.ofSeconds(5);

    private static final SqlError LATE = SqlError.withHint(
            "57P03",
            "the transaction was rolled back: no majority of nodes took up its changes in time",
            "Check that a majority of nodes is up.");

    private final TransactionCoordinator.EntryEncoder encoder;
    private final EntryProposer proposer;
    private final SecureRandom random = new SecureRandom();

    PartProposer(TransactionCoordinator.EntryEncoder encoder, EntryProposer proposer) {
        this.encoder = encoder;
        this.proposer = proposer;
    }

    /**
     * The transaction to which the changes belong.
     *
     * @param isOpen whether it can still commit
     * @param partMax maximum time for each part
     */
    record Owner(RequestId requestId, long epoch, BooleanSupplier isOpen, Duration partMax) {}

    /**
     * Proposes all parts, and closes the stored changes. Fails with {@link TransactionRefused} if a part is void or not applied in time.
     */
    CompletionStage<Parts> propose(StoredChanges stored, Owner owner) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (stored) {
                        return proposeAll(stored, owner);
                    } catch (IOException | ExecutionException | InterruptedException | TransactionRefused e) {
                        throw new CompletionException(e);
                    }
                },
                Thread::startVirtualThread);
    }

    private Parts proposeAll(StoredChanges stored, Owner owner)
            throws IOException, ExecutionException, InterruptedException, TransactionRefused {
        var checksum = new CRC32C();
        int count = 0;
        for (long position = 0; position < stored.bytes(); position += PART_BYTES) {
            if (!owner.isOpen().getAsBoolean()) {
                throw new TransactionRefused(TransactionCoordinator.EXECUTOR_CHANGED);
            }
            byte[] bytes = stored.read(position, PART_BYTES);
            checksum.update(bytes);
            var part = new Part(nextId(count), owner.epoch(), owner.requestId(), count, bytes);
            requireApplied(propose(part, owner.partMax()).toCompletableFuture().get());
            count++;
        }
        return new Parts(count, stored.hasDdl(), (int) checksum.getValue());
    }

    private static void requireApplied(WriteOutcome outcome) throws TransactionRefused {
        switch (outcome) {
            case WriteOutcome.Applied applied -> {
                if (applied.result().results().stream().anyMatch(StatementResult::isError)) {
                    throw new TransactionRefused(TransactionCoordinator.EXECUTOR_CHANGED);
                }
            }
            case WriteOutcome.NotDone(SqlError error) -> throw new TransactionRefused(error);
            case WriteOutcome.Unknown ignored -> throw new TransactionRefused(LATE);
        }
    }

    /**
     * Proposes that all nodes delete the parts of a transaction that was rolled back. If this fails, they delete the parts when the epoch
     * ends.
     */
    void abandon(RequestId transaction, long epoch) {
        var _ = propose(new PartsAbandoned(nextId(0), epoch, transaction), ABANDON_MAX);
    }

    private CompletionStage<WriteOutcome> propose(TransactionEntry entry, Duration timeout) {
        return proposer.propose(entry.requestId(), encoder.encode(entry), System.nanoTime() + timeout.toNanos());
    }

    private RequestId nextId(long sequence) {
        return new RequestId(random.nextLong(), random.nextLong(), sequence);
    }
}
