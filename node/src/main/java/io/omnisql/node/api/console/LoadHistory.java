package io.omnisql.node.api.console;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.omnisql.node.cluster.membership.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Throughput and latency of this node's clients in the last five minutes, from the node's metrics. Thread-safe. */
final class LoadHistory {
    static final long STEP_MILLIS = 2_000;
    static final int SAMPLES_MAX = 150;

    private final MeterRegistry registry;
    private final Deque<Sample> samples = new ArrayDeque<>();
    private @Nullable Totals before;
    private @Nullable String json;

    /** The samples as JSON, oldest first. Times are multiples of the step, so that the page can add the samples of all nodes. */
    record Columns(
            List<Long> time,
            List<Double> writesPerSecond,
            List<Double> readsPerSecond,
            List<Double> errorsPerSecond,
            List<@Nullable Double> writeMillisP50,
            List<@Nullable Double> writeMillisP99,
            List<@Nullable Double> readWaitMillisP99) {}

    private record Sample(
            long time,
            double writes,
            double reads,
            double errors,
            @Nullable Double writeP50,
            @Nullable Double writeP99,
            @Nullable Double readWaitP99) {}

    /** The metrics at one time. They count from the start of the node. */
    private record Totals(
            long millis, double writes, double reads, double errors, Histogram write, Histogram readWait) {}

    /** How many durations were at most so many milliseconds. Those beyond the last bucket are left out. */
    private record Histogram(SortedMap<Double, Double> atMost) {
        double count() {
            return atMost.isEmpty() ? 0 : atMost.lastEntry().getValue();
        }

        /** Of the durations since the earlier histogram, interpolated within a bucket. Null if there was none. */
        @Nullable
        Double percentileSince(Histogram earlier, double share) {
            double rank = share * (count() - earlier.count());
            double lowerMillis = 0;
            double below = 0;
            for (Map.Entry<Double, Double> bucket : atMost.entrySet()) {
                double upToHere = bucket.getValue() - earlier.atMost.getOrDefault(bucket.getKey(), 0.0);
                if (rank > 0 && upToHere >= rank) {
                    return rounded(lowerMillis + (bucket.getKey() - lowerMillis) * (rank - below) / (upToHere - below));
                }
                lowerMillis = bucket.getKey();
                below = upToHere;
            }
            return null;
        }
    }

    LoadHistory(MeterRegistry registry) {
        this.registry = registry;
    }

    /** Adds a sample if a new step has begun at this time of day. Must be called several times in each step. */
    synchronized void measure(long epochMillis) {
        Totals last = before;
        if (last != null && last.millis / STEP_MILLIS == epochMillis / STEP_MILLIS) {
            return;
        }
        Totals now = totals(epochMillis);
        before = now;
        json = null;
        if (last == null || now.millis < last.millis) { // The clock may have been set back.
            samples.clear();
            return;
        }
        double seconds = (now.millis - last.millis) / 1e3;
        samples.addLast(new Sample(
                epochMillis - epochMillis % STEP_MILLIS,
                rounded((now.writes - last.writes) / seconds),
                rounded((now.reads - last.reads) / seconds),
                rounded((now.errors - last.errors) / seconds),
                now.write.percentileSince(last.write, 0.5),
                now.write.percentileSince(last.write, 0.99),
                now.readWait.percentileSince(last.readWait, 0.99)));
        if (samples.size() > SAMPLES_MAX) {
            samples.removeFirst();
        }
    }

    /** The {@link Columns} as JSON. They are encoded once for each sample, however many nodes and pages ask. */
    synchronized String json() {
        if (json == null) {
            json = new String(Json.write(columns()), StandardCharsets.UTF_8);
        }
        return json;
    }

    private Columns columns() {
        return new Columns(
                column(Sample::time),
                column(Sample::writes),
                column(Sample::reads),
                column(Sample::errors),
                this.<@Nullable Double>column(Sample::writeP50),
                this.<@Nullable Double>column(Sample::writeP99),
                this.<@Nullable Double>column(Sample::readWaitP99));
    }

    private <T extends @Nullable Object> List<T> column(Function<Sample, T> value) {
        List<T> column = new ArrayList<>(samples.size());
        samples.forEach(sample -> column.add(value.apply(sample)));
        return column;
    }

    private Totals totals(long epochMillis) {
        double writes = 0;
        double reads = 0;
        double errors = 0;
        for (Counter counter : registry.find("omnisql.writes").counters()) {
            boolean isDone = "done".equals(counter.getId().getTag("outcome"));
            writes += isDone ? counter.count() : 0;
        }
        for (Counter counter : registry.find("omnisql.reads").counters()) {
            boolean isRefused = "refused".equals(counter.getId().getTag("place"));
            reads += isRefused ? 0 : counter.count();
        }
        for (Counter counter : registry.find("omnisql.errors").counters()) {
            errors += counter.count();
        }
        return new Totals(
                epochMillis, writes, reads, errors, histogram("omnisql.write.latency"), histogram("omnisql.read.wait"));
    }

    private Histogram histogram(String name) {
        SortedMap<Double, Double> atMost = new TreeMap<>();
        for (Timer timer : registry.find(name).timers()) {
            for (CountAtBucket bucket : timer.takeSnapshot().histogramCounts()) {
                atMost.merge(bucket.bucket(TimeUnit.MILLISECONDS), bucket.count(), Double::sum);
            }
        }
        return new Histogram(atMost);
    }

    private static double rounded(double value) {
        return Math.round(value * 100) / 100.0;
    }
}
