package io.omnisql.router;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.server.PostgresBinaries;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.router.adoption.Adoption;
import io.omnisql.router.cancel.Cancellations;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.change.Membership;
import io.omnisql.router.change.Ranges;
import io.omnisql.router.change.Sizes;
import io.omnisql.router.commit.Resolver;
import io.omnisql.router.engine.Engine;
import io.omnisql.router.notify.Notifications;
import io.omnisql.router.session.SqlPort;
import io.omnisql.router.state.Services;
import io.omnisql.router.wire.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jboss.logging.Logger;

/** Starts the parts of a router, and runs as long as its PostgreSQL does. */
final class Router {
    private static final Logger LOG = Logger.getLogger(Router.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration START_MAX = Duration.ofMinutes(10);
    private static final Duration STOP_MAX = Duration.ofSeconds(5);

    /** In the router's PostgreSQL a client has two sessions, and at times one for an analysis and one for cursors WITH HOLD. */
    private static final int SESSIONS_PER_CLIENT = 4;

    /** For the history, dumps, idle sessions of analyses, and those that are just ending. */
    private static final int OWN_SESSIONS = 50;

    private Router() {}

    /** Returns only by an exception. */
    static void run(Path file, RouterSettings settings) throws IOException {
        var monitoring = new Monitoring(settings.admin(), settings.access().secret());
        var groups = new Groups(settings.groups(), settings.access().secret(), settings.groupTls())
                .requiring(settings.postgres().version());
        PostgresServer server = postgres(settings.postgres(), settings.access().clientsMax());
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server)));
        Catalog catalog = awaitCatalog(groups, server);
        var resolver = new Resolver(catalog);
        var sizes = new Sizes(catalog, resolver);
        var ranges = new Ranges(catalog, sizes, settings.balancer(), monitoring.metrics());
        var services = new Services(
                catalog,
                new Engine(server, catalog),
                ranges,
                new Membership(catalog, ranges, resolver),
                new Cancellations(
                        catalog, settings.access().secret(), settings.access().clientsMax()),
                new Notifications(catalog),
                monitoring.metrics());
        var steward = new Steward(file, settings, services, resolver, sizes);
        try { // Before the first client, so that its tables are spread over all groups.
            steward.changeGroups();
        } catch (IOException | SqlFailure e) {
            LOG.warnf("Not all groups are added yet: cause=%s", e.getMessage());
        }
        steward.start();
        try (var _ = new SqlPort(services, settings.access())) {
            monitoring.ready(catalog, resolver, sizes);
            while (server.isRunning()) {
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
        throw new IOException("The router's PostgreSQL has ended: " + server.lastFailure());
    }

    /** Waits for any group. Meanwhile the router is not ready, and logs why. */
    private static Catalog awaitCatalog(Groups groups, PostgresServer server) throws IOException {
        Deadline deadline = Deadline.after(START_MAX);
        String problem = "";
        while (true) {
            try {
                return catalog(groups, server);
            } catch (IOException | SqlFailure e) {
                if (deadline.isOver()) {
                    throw new IOException("No group has answered within " + START_MAX.toMinutes() + " minutes", e);
                }
                if (!problem.equals(e.toString())) {
                    LOG.warnf("The router waits for a group: cause=%s", e.getMessage());
                }
                problem = e.toString();
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private static Catalog catalog(Groups groups, PostgresServer server) throws IOException {
        try {
            return catalogAfterUpgrade(groups, server);
        } catch (SqlFailure noGroupYet) {
            Adoption.run(groups, server);
            return catalogAfterUpgrade(groups, server);
        }
    }

    private static Catalog catalogAfterUpgrade(Groups groups, PostgresServer server) throws IOException {
        MajorUpgrade.await(groups, server);
        return new Catalog(groups);
    }

    private static PostgresServer postgres(RouterSettings.Postgres chosen, int clientsMax) throws IOException {
        Path sockets = chosen.sockets().isPresent()
                ? chosen.sockets().get()
                : PostgresServer.defaultSocketFolder(chosen.folder());
        var settings = new PostgresServer.Settings(
                chosen.folder(),
                sockets,
                SESSIONS_PER_CLIENT * clientsMax + OWN_SESSIONS + Engine.SPARE_SESSIONS,
                Engine.PARAMETERS);
        if (chosen.control().isPresent()) {
            return PostgresServer.sidecar(settings, chosen.control().get(), chosen.version());
        }
        return PostgresServer.embedded(
                settings,
                chosen.programs().isPresent()
                        ? new PostgresBinaries(chosen.programs().get().toAbsolutePath(), chosen.version())
                        : PostgresBinaries.unpackedIn(
                                chosen.binaries().isPresent()
                                        ? chosen.binaries().get()
                                        : PostgresBinaries.defaultCache()));
    }

    private static void stop(PostgresServer server) {
        try (server) {
            if (!server.shutDown(STOP_MAX)) {
                server.kill();
            }
        } catch (IOException e) {
            LOG.warnf("The router's PostgreSQL did not stop: cause=%s", e.getMessage());
        }
    }
}
