package io.omnisql.node.replication.snapshot;

import io.omnisql.node.replication.damage.RunningCheck;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.omnipaxos.SnapshotMark;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** What a node needs to take a snapshot. The rate in KiB/s limits the taking, and the sending to each peer, unless it is urgent. */
public record SnapshotSource(
        PostgresServer server,
        Applied applied,
        Supplier<Optional<RunningCheck>> verification,
        LongFunction<CompletableFuture<Optional<SnapshotMark>>> mark,
        int rateKib,
        BooleanSupplier isUrgent) {
    /** The rate that sets no limit. */
    static final int UNLIMITED = 0;

    /** How far PostgreSQL has applied the log. */
    @FunctionalInterface
    public interface Applied {
        /** Throws {@link IOException} while PostgreSQL cannot provide a snapshot. */
        LogPoint point() throws IOException;
    }

    int currentRateKib() {
        return isUrgent.getAsBoolean() ? UNLIMITED : rateKib;
    }

    /** Returns the rate. Throws {@link IllegalArgumentException} with the key's name if PostgreSQL would refuse it. */
    public static int checkedRate(int rateKib) {
        if (rateKib != UNLIMITED
                && (rateKib < BaseBackupReader.RATE_KIB_MIN || rateKib > BaseBackupReader.RATE_KIB_MAX)) {
            throw new IllegalArgumentException(
                    "omnisql.snapshot.rate-kib: " + rateKib + " is neither 0 (no limit) nor between "
                            + BaseBackupReader.RATE_KIB_MIN + " and " + BaseBackupReader.RATE_KIB_MAX);
        }
        return rateKib;
    }
}
