package io.omnisql.router.adoption;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.router.catalog.HistoryEntry;
import io.omnisql.router.catalog.Modes;
import io.omnisql.router.catalog.Scripts;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Channel;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tries a history in the router's PostgreSQL. Once it is stored, every router and every new group must be able to replay it. */
final class Rehearsal {
    private static final Duration START_MAX = Duration.ofMinutes(2);

    private final PostgresServer server;

    /** Starts the server without data. {@link Engine} does that again later. */
    Rehearsal(PostgresServer server) throws IOException {
        this.server = server;
        server.kill();
        server.files().deleteAll();
        server.initialise();
        server.startPrimary();
        server.awaitSessions(START_MAX);
        try (Backend system = open(server, Names.SUPERUSER, Names.MAINTENANCE_DATABASE)) {
            system.execute("CREATE DATABASE " + Names.DATABASE);
        }
    }

    /** Throws {@link NotAdoptable} with the first statement that fails. */
    void replay(List<HistoryEntry> history) throws IOException {
        try (Backend system = open(server, Names.SUPERUSER, Names.DATABASE)) {
            system.execute(Scripts.ofReplay());
            for (HistoryEntry entry : history) {
                system.query("SELECT omnisql.copy_roles($1, true)", entry.roles());
                try (Backend session = open(server, entry.login(), Names.DATABASE)) {
                    session.execute("BEGIN");
                    for (HistoryEntry.Step step : entry.steps()) {
                        replay(entry, step, session);
                    }
                    session.execute("COMMIT");
                }
            }
        } catch (SqlFailure e) {
            throw new NotAdoptable("its roles cannot be copied: " + e.error().message());
        }
    }

    private static void replay(HistoryEntry entry, HistoryEntry.Step step, Backend session) throws IOException {
        try {
            new HistoryEntry(entry.login(), entry.roles(), List.of(step)).replay(session);
        } catch (SqlFailure e) {
            throw new NotAdoptable("role %s cannot repeat \"%s\" in other groups: %s"
                    .formatted(
                            entry.login(),
                            InitialHistory.excerpt(step.sql()),
                            e.error().message()));
        }
    }

    static Backend open(PostgresServer server, String role, String database) throws IOException {
        var startup = new HashMap<>(role.equals(Names.SUPERUSER) ? Modes.system() : Modes.OWN);
        startup.putAll(Map.of("user", role, "database", database));
        return Backend.open(() -> Channel.overUnix(SocketChannel.open(server.socketAddress())), startup, null);
    }
}
