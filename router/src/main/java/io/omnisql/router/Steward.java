package io.omnisql.router;

import io.micrometer.core.instrument.Gauge;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.catalog.Member;
import io.omnisql.router.change.ChangeLockAge;
import io.omnisql.router.change.Revision;
import io.omnisql.router.change.Sizes;
import io.omnisql.router.commit.Resolver;
import io.omnisql.router.state.Services;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/** The work of a router in the background. All routers do it; the lock for changes lets one act at a time. */
final class Steward {
    private static final Duration MOMENT = Duration.ofMillis(100);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration OFTEN = Duration.ofSeconds(5);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    /** A move that fails may have copied a lot. */
    private static final Duration AFTER_FAILED_MOVES = Duration.ofMinutes(10);

    private final Path file;
    private final Services services;
    private final Catalog catalog;
    private final Resolver resolver;
    private final Sizes sizes;
    private final Periodic periodic = new Periodic();
    private final Set<Integer> watched = ConcurrentHashMap.newKeySet();
    private volatile RouterSettings settings;

    Steward(Path file, RouterSettings settings, Services services, Resolver resolver, Sizes sizes) {
        this.file = file;
        this.settings = settings;
        this.services = services;
        this.catalog = services.catalog();
        this.resolver = resolver;
        this.sizes = sizes;
    }

    void start() {
        Gauge.builder("omnisql.shard.history.broken", () -> services.engine().isHistoryBroken() ? 1 : 0)
                .register(services.metrics());
        repeat("map", SECOND, SECOND, this::watch);
        repeat(
                "history",
                SECOND,
                MINUTE,
                () -> services.engine().follow(catalog.layout().version()));
        repeat("notifications", MOMENT, SECOND, services.notifications()::follow);
        repeat("settings", SECOND, SECOND, this::readGroups);
        repeat("groups", SECOND, OFTEN, this::changeGroups);
        repeat("sizes", OFTEN, OFTEN, sizes::measure);
        repeat("change-lock", OFTEN, OFTEN, new ChangeLockAge(catalog.groups(), services.metrics())::measure);
        repeat("decisions", MINUTE, MINUTE, resolver::forget);
        repeat("ranges", OFTEN, AFTER_FAILED_MOVES, () -> {
            services.ranges().tidyIfDue();
            while (services.ranges().stepIfDue(settings.isAutomatic())) {
                LockSupport.parkNanos(SECOND.toNanos()); // Changes of the schema that have waited go first.
            }
        });
    }

    /** It is no failure if another router has the lock for changes. */
    private void repeat(String name, Duration pause, Duration pauseMax, Periodic.Task task) {
        periodic.startWithBackoff(name, pause, pauseMax, () -> {
            try {
                task.run();
            } catch (SqlFailure e) {
                if (!e.error().message().startsWith("another change")) {
                    throw e;
                }
            }
        });
    }

    /** Each group has its own thread, so one that is down delays no other. */
    private void watch() {
        for (int group : catalog.groups().configured()) {
            if (watched.add(group)) {
                repeat("group-" + group, SECOND, SECOND, () -> {
                    if (isInUse(group)) {
                        resolver.resolve(group);
                        Revision.ensureCached(catalog.groups(), group);
                    }
                });
                repeat("cancel-" + group, SECOND, SECOND, () -> {
                    if (isInUse(group)) {
                        services.cancellations().listen(group, () -> isInUse(group));
                    }
                });
            }
        }
        catalog.refresh();
    }

    private boolean isInUse(int group) {
        return catalog.groups().configured().contains(group) && !isRemoved(group);
    }

    private boolean isRemoved(int group) {
        return settings.retired().contains(group) && !catalog.layout().groups().contains(group);
    }

    /** The groups and the choice of automatic rebalancing take effect without a restart. */
    private void readGroups() {
        settings = RouterSettings.read(file);
        catalog.groups().setAddresses(settings.groups());
    }

    /** Adds the configured groups, and removes the retired ones. */
    void changeGroups() throws IOException {
        RouterSettings current = settings;
        for (Member member : catalog.layout().members()) {
            int number = member.number();
            if (member.takesRanges() && current.retired().contains(number)) {
                services.membership().beginRemoval(number, Duration.ZERO);
            } else if (member.state() == Member.State.DRAINING
                    && catalog.layout().withoutUnused().ranges().stream().noneMatch(range -> range.group() == number)) {
                services.membership().completeRemoval(number, Duration.ZERO);
            }
        }
        SqlFailure failure = null;
        for (int number : catalog.groups().configured()) {
            try {
                if (!current.retired().contains(number)) {
                    services.membership().addIfNew(number);
                }
            } catch (SqlFailure e) { // One cluster that does not answer must not keep the next from being added.
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
