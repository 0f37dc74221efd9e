package io.omnisql.router.change;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.catalog.Layout;
import java.util.concurrent.atomic.AtomicLong;

/** Measures how long the lock for changes has been held, through any router. Thread-safe. */
public final class ChangeLockAge {
    /** Only the primary has the lock. */
    private static final String AGE = """
            /* omnisql: read_level=leader */ SELECT coalesce(extract(epoch FROM now() - min(xact_start)), 0)::bigint
            FROM pg_locks JOIN pg_stat_activity USING (pid)
            WHERE relation = 'omnisql.change_lock'::regclass AND datname = current_database() AND granted AND mode <> 'AccessShareLock'""";

    private final Groups groups;
    private final AtomicLong seconds = new AtomicLong();

    /** Registers the metric. It measures only when it is called. */
    public ChangeLockAge(Groups groups, MeterRegistry metrics) {
        this.groups = groups;
        Gauge.builder("omnisql.shard.change.lock.seconds", seconds::get).register(metrics);
    }

    /** The age is 0 while group 1 is down, which ends the lock. */
    public void measure() {
        seconds.set(
                groups.isUp(Layout.FIRST_GROUP)
                        ? groups.ask(Layout.FIRST_GROUP, system -> system.row(AGE))
                                .number(0)
                        : 0);
    }
}
