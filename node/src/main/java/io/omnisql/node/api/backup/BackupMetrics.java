package io.omnisql.node.api.backup;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.omnisql.backup.leader.Problem;
import io.omnisql.backup.leader.Report.Summary;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The gauges of backups. Every node reports the leader's values, and NaN while it does not know them. */
record BackupMetrics(MeterRegistry registry, Supplier<Optional<Summary>> summary) {

    void bind() {
        time(
                "omnisql.backup.last.success.timestamp.seconds",
                "End of the newest base backup; 0 if there is none",
                Summary::lastBackupAt);
        time(
                "omnisql.backup.next.timestamp.seconds",
                "When the next base backup is due; 0 if there is none",
                Summary::nextBackupAt);
        time(
                "omnisql.backup.last.verification.timestamp.seconds",
                "End of the last successful verification; 0 if there is none",
                Summary::lastVerifiedAt);
        time(
                "omnisql.backup.next.verification.timestamp.seconds",
                "When the next verification is due; 0 if there is none",
                Summary::nextVerificationAt);
        listed("omnisql.backup.last.size.bytes", "Stored size of the newest base backup", Summary::lastStoredBytes);
        gauge("omnisql.backup.archive.lag.seconds", known -> known.wal().lagSeconds())
                .description("Time since all decided WAL was last in the store")
                .register(registry);
        gauge("omnisql.backup.archive.lag.bytes", known -> known.wal().lagBytes())
                .description("Decided WAL that is not in the store")
                .register(registry);
        for (Problem.Code code : Problem.Code.values()) {
            gauge(
                            "omnisql.backup.problem",
                            known -> known.problem() != null && known.problem().code() == code ? 1 : 0)
                    .description("1 for the current problem of backups")
                    .tag("code", code.toString())
                    .register(registry);
        }
    }

    private void time(String name, String description, Function<Summary, @Nullable Instant> time) {
        listed(name, description, known -> {
            Instant at = time.apply(known);
            return at == null ? 0 : at.getEpochSecond();
        });
    }

    private void listed(String name, String description, Function<Summary, Number> value) {
        gauge(name, known -> known.listed() ? value.apply(known) : null)
                .description(description)
                .register(registry);
    }

    private Gauge.Builder<Supplier<Number>> gauge(String name, Function<Summary, @Nullable Number> value) {
        return Gauge.builder(name, () -> summary.get().<Number>map(value).orElse(Double.NaN));
    }
}
