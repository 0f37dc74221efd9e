package io.omnisql.node.api.admin;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Pin;
import io.omnisql.session.execution.RequestListener;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** Counts and times clients' requests. */
final class RequestMetrics implements RequestListener {
    private static final Duration SHORTEST = Duration.ofNanos(100_000);
    private static final Duration LONGEST = Duration.ofSeconds(30);

    /** The classes of PostgreSQL's errors. A client can raise any other, so those share one label. */
    private static final String ERROR_CLASSES =
            "03 08 09 0A 0B 0F 0L 0P 0Z 10 20 21 22 23 24 25 26 27 28 2B 2D 2F 34 38 39 3B 3D 3F 40 42 44 53 54 55 57 58 F0 HV P0 XX";

    private static final String OTHER_CLASS = "other";

    private final Map<String, Counter> errors = new HashMap<>();
    private final Counter deadlocks;
    private final Counter continuedBlocks;
    private final Counter abandonedBlocks;
    private final Map<WriteOutcome, Counter> writes = new EnumMap<>(WriteOutcome.class);
    private final Map<ReadLevel, ReadMeters> reads = new EnumMap<>(ReadLevel.class);
    private final Map<Pin.Reason, LongAdder> pinned = new EnumMap<>(Pin.Reason.class);
    private final Timer writeLatency;
    private final Counter thinRequests;

    private record ReadMeters(Map<ReadPlace, Counter> places, Timer waited) {}

    RequestMetrics(MeterRegistry registry) {
        for (WriteOutcome outcome : WriteOutcome.values()) {
            Counter counter = Counter.builder("omnisql.writes")
                    .description("Writes of this node's clients; failed: PostgreSQL reported an error")
                    .tag("outcome", StatusReport.text(outcome))
                    .register(registry);
            writes.put(outcome, counter);
        }
        for (String errorClass : (ERROR_CLASSES + " " + OTHER_CLASS).split(" ", 0)) {
            Counter counter = Counter.builder("omnisql.errors")
                    .description(
                            "Errors that this node's clients have got, by the first two characters of the SQLSTATE")
                    .tag("class", errorClass)
                    .register(registry);
            errors.put(errorClass, counter);
        }
        deadlocks = Counter.builder("omnisql.deadlocks")
                .description("Statements of this node's clients that have failed because of a deadlock")
                .register(registry);
        continuedBlocks = replays(registry, "continued");
        abandonedBlocks = replays(registry, "abandoned");
        writeLatency = histogram("omnisql.write.latency", "From a write's arrival until its client gets the result")
                .register(registry);
        thinRequests = Counter.builder("omnisql.thin.requests")
                .description("Statements of this node's clients that it has only passed on")
                .register(registry);
        for (Pin.Reason reason : Pin.Reason.values()) {
            var sessions = new LongAdder();
            pinned.put(reason, sessions);
            Gauge.builder("omnisql.sessions.pinned", sessions::sum)
                    .description("Sessions of this node's clients that cannot move to another server")
                    .tag("reason", new Pin(reason).text())
                    .register(registry);
        }
        for (ReadLevel level : ReadLevel.values()) {
            reads.put(level, readMeters(registry, level));
        }
    }

    private static Counter replays(MeterRegistry registry, String outcome) {
        return Counter.builder("omnisql.replays")
                .description(
                        "Transaction blocks of this node's clients that it has tried to run again after a failover")
                .tag("outcome", outcome)
                .register(registry);
    }

    private static ReadMeters readMeters(MeterRegistry registry, ReadLevel level) {
        Map<ReadPlace, Counter> places = new EnumMap<>(ReadPlace.class);
        for (ReadPlace place : ReadPlace.values()) {
            Counter counter = Counter.builder("omnisql.reads")
                    .description("Reads of this node's clients by level and by where they were executed")
                    .tags("level", level.text(), "place", StatusReport.text(place))
                    .register(registry);
            places.put(place, counter);
        }
        Timer.Builder waited = histogram("omnisql.read.wait", "How long a read waits until it may be answered");
        return new ReadMeters(places, waited.tag("level", level.text()).register(registry));
    }

    private static Timer.Builder histogram(String name, String description) {
        return Timer.builder(name)
                .description(description)
                .publishPercentileHistogram()
                .minimumExpectedValue(SHORTEST)
                .maximumExpectedValue(LONGEST);
    }

    @Override
    public void writeEnded(WriteOutcome outcome, Duration taken) {
        Objects.requireNonNull(writes.get(outcome)).increment();
        writeLatency.record(taken);
    }

    @Override
    public void failed(String sqlState) {
        Counter ofClass = errors.get(sqlState.substring(0, Math.min(2, sqlState.length())));
        Objects.requireNonNullElse(ofClass, errors.get(OTHER_CLASS)).increment();
        if (sqlState.equals(SqlState.DEADLOCK_DETECTED)) {
            deadlocks.increment();
        }
    }

    @Override
    public void replayed(boolean hasContinued) {
        (hasContinued ? continuedBlocks : abandonedBlocks).increment();
    }

    @Override
    public Runnable pinned(Pin.Reason reason) {
        LongAdder sessions = Objects.requireNonNull(pinned.get(reason));
        sessions.increment();
        return sessions::decrement;
    }

    @Override
    public void readRouted(ReadLevel level, ReadPlace place, Duration waited) {
        ReadMeters meters = Objects.requireNonNull(reads.get(level));
        Objects.requireNonNull(meters.places.get(place)).increment();
        meters.waited.record(waited);
    }

    @Override
    public void passedThin() {
        thinRequests.increment();
    }
}
