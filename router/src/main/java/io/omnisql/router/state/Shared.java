package io.omnisql.router.state;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.engine.Engine;
import io.omnisql.router.pushdown.Analyzer;
import io.omnisql.router.snapshot.CommitBarrier;
import io.omnisql.router.wire.Memory;

/** The services, and what the sessions of one port share. Thread-safe. */
public record Shared(
        Services services, Types types, Memory memory, CommitBarrier barrier, Analyzer analyzer, Counts counts) {

    /** Statements by the place where they ran, split queries, statements that a group refused, and commits in several groups. */
    public record Counts(Counter direct, Counter across, Counter split, Counter refused, Counter twoPhase) {
        /** Registers the counters. */
        public static Counts in(MeterRegistry metrics) {
            return new Counts(
                    metrics.counter("omnisql.router.statements", "route", "direct"),
                    metrics.counter("omnisql.router.statements", "route", "across"),
                    metrics.counter("omnisql.router.split.queries"),
                    metrics.counter("omnisql.router.refusals"),
                    metrics.counter("omnisql.router.two.phase.commits"));
        }
    }

    /** The map of ranges. */
    public Catalog catalog() {
        return services.catalog();
    }

    /** The connections to the groups. */
    public Groups groups() {
        return services.catalog().groups();
    }

    /** The router's own PostgreSQL. */
    public Engine engine() {
        return services.engine();
    }
}
