package io.omnisql.router;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.change.Revision;
import io.omnisql.router.commit.Resolver;
import io.omnisql.router.engine.Engine;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.jboss.logging.Logger;

/**
 * Holds back a router at its start until all groups have its version of PostgreSQL. Meanwhile it does what their upgrades need: it proves
 * that the history can be replayed on that version, and ends prepared transactions, whose home can have either version. Apart from such a
 * decision it writes nothing to an upgraded group, which can therefore still go back.
 */
final class MajorUpgrade {
    private static final Logger LOG = Logger.getLogger(MajorUpgrade.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration WAIT_MAX = Duration.ofDays(1);

    private final Catalog catalog;
    private final Groups groups;
    private final Resolver resolver;
    private final Engine engine;
    private final int version;

    private MajorUpgrade(Catalog catalog, PostgresServer server) throws IOException {
        this.catalog = catalog;
        this.groups = catalog.groups();
        this.resolver = new Resolver(catalog);
        this.engine = new Engine(server, catalog);
        this.version = server.version().major();
    }

    /**
     * Returns when no upgrade to the server's version is under way. Throws {@link SqlFailure} if no group answers at first.
     *
     * @param server the router's PostgreSQL, which is not in use yet
     */
    static void await(Groups ofRouter, PostgresServer server) throws IOException {
        if (server.version() == PostgresVersion.V17) { // The oldest one.
            return;
        }
        Groups groups = ofRouter.requiring(null);
        try {
            var catalog = new Catalog(groups);
            if (catalog.ask(system -> isUnderWay(system, server.version().major()))) {
                new MajorUpgrade(catalog, server).run();
            }
        } finally {
            groups.closeSessions();
        }
    }

    /** Any one group can tell, because each keeps its note until all are upgraded. */
    private static boolean isUnderWay(Backend system, int version) throws IOException {
        return system.majorVersion() < version
                || !system.query("SELECT FROM omnisql.upgrade WHERE postgresql = $1", Integer.toString(version))
                        .isEmpty();
    }

    private void run() throws IOException {
        Deadline deadline = Deadline.after(WAIT_MAX);
        String logged = "";
        for (Optional<String> obstacle = step(); obstacle.isPresent(); obstacle = step()) {
            if (!logged.equals(obstacle.get())) {
                logged = obstacle.get();
                LOG.warnf("The router waits for a major upgrade: version=%d cause=%s", version, logged);
            }
            if (deadline.isOver()) {
                throw new IOException("The upgrade to PostgreSQL " + version + " has not ended within a day");
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        LOG.infof("All groups are upgraded: version=%d", version);
    }

    /** Returns what the router still waits for. */
    private Optional<String> step() {
        try {
            Layout layout = catalog.refresh();
            Optional<String> failure = replay(layout);
            List<String> pending = new ArrayList<>();
            for (int group : groups.configured()) { // Also one that is being added.
                attend(group, layout, failure.isEmpty())
                        .filter(_ -> layout.groups().contains(group))
                        .ifPresent(pending::add);
            }
            if (failure.isEmpty() && pending.isEmpty()) {
                end(layout);
                return Optional.empty();
            }
            return failure.or(() -> Optional.of(String.join("; ", pending)));
        } catch (SqlFailure e) {
            return Optional.of(e.error().message());
        }
    }

    /** Returns why statements across groups could not run on this version. */
    private Optional<String> replay(Layout layout) {
        try {
            var _ = engine.copyFor(layout);
            return Optional.empty();
        } catch (IOException | SqlFailure e) {
            return Optional.of("the history cannot be replayed on the new version, so repair it: " + e.getMessage());
        }
    }

    /** Does the work in one group. Returns its state, unless it is upgraded. */
    private Optional<String> attend(int group, Layout layout, boolean isReplayed) {
        try {
            resolver.resolve(group);
            if (groups.ask(group, Backend::majorVersion) == version) {
                return Optional.empty();
            }
            if (isReplayed) {
                Revision.ensure(groups, group);
                groups.ask(
                        group,
                        system -> system.query(
                                "SELECT omnisql.allow_upgrade($1, $2)",
                                Integer.toString(version),
                                Long.toString(layout.version())));
            }
            return Optional.of("group " + group + " can be upgraded");
        } catch (SqlFailure e) {
            return Optional.of(e.error().message());
        }
    }

    /** The first write of the new version. Group 1 comes last, because the next router asks it first. */
    private void end(Layout layout) {
        for (int group : layout.groups().reversed()) {
            groups.ask(group, system -> system.execute("DELETE FROM omnisql.upgrade"));
        }
    }
}
