package io.omnisql.node.api.admin;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.omnisql.base.health.Warning;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/** Collects the warnings of a node's parts for status and metrics. Thread-safe. */
public final class NodeWarnings {
    private static final int WARNINGS_PER_SOURCE_MAX = 50;
    private static final int MESSAGE_CHARS_MAX = 1000;

    private final MeterRegistry registry;
    private final Map<String, Supplier<List<Warning>>> sources = new ConcurrentSkipListMap<>();

    NodeWarnings(MeterRegistry registry) {
        this.registry = registry;
    }

    /**
     * Reports the warnings of a part until the result is closed, or until a part with the same name replaces it. Event loops call
     * {@code source}, so it must not block.
     */
    public AutoCloseable add(String part, Supplier<List<Warning>> source) {
        sources.put(part, source);
        return () -> sources.remove(part, source);
    }

    /** The warnings that hold now, each in one line. Never blocks. */
    public List<Warning> current() {
        return sources.values().stream()
                .flatMap(source -> source.get().stream().limit(WARNINGS_PER_SOURCE_MAX))
                .map(NodeWarnings::inOneLine)
                .distinct()
                .toList();
    }

    /** Adds a series to the gauge for each new kind. The series stays, with 0, after its warnings have ended. */
    public void publish() {
        current().stream()
                .map(Warning::kind)
                .distinct()
                .forEach(kind -> Gauge.builder("omnisql.warnings", () -> count(kind))
                        .description(
                                "Conditions that need a person, although the node serves; its status has the messages")
                        .tag("kind", kind)
                        .register(registry));
    }

    private long count(String kind) {
        return current().stream().filter(warning -> warning.kind().equals(kind)).count();
    }

    private static Warning inOneLine(Warning warning) {
        String line = warning.message().replaceAll("\\p{Cntrl}+", " ");
        return new Warning(
                warning.kind(),
                line.length() <= MESSAGE_CHARS_MAX ? line : line.substring(0, MESSAGE_CHARS_MAX) + "...");
    }
}
