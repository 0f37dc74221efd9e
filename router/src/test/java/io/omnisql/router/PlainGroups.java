package io.omnisql.router;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.postgres.server.TestPostgres;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.catalog.Json;
import io.omnisql.router.catalog.Range;
import io.omnisql.router.change.Balancer;
import io.omnisql.router.change.Change;
import io.omnisql.router.change.Membership;
import io.omnisql.router.change.Ranges;
import io.omnisql.router.change.Sizes;
import io.omnisql.router.commit.Participant;
import io.omnisql.router.commit.Resolver;
import io.omnisql.router.wire.Backend;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Two groups without nodes or a router's process. Each is a database of one plain PostgreSQL, with the routers' schema. */
public final class PlainGroups implements AutoCloseable {
    private static final String OWNER = "app";

    private final TestPostgres postgres;
    private final List<GroupRelay> relays = new ArrayList<>();
    private final Groups groups;
    private final Catalog catalog;
    private final Ranges ranges;

    private PlainGroups(TestPostgres postgres) throws IOException {
        this.postgres = postgres;
        try (PostgresSession session = postgres.session()) {
            session.execute("CREATE ROLE " + OWNER + " LOGIN");
            for (String database : List.of("group1", "group2")) {
                session.execute("CREATE DATABASE " + database + " OWNER " + OWNER);
                relays.add(new GroupRelay(postgres.server().socketAddress(), database));
            }
        }
        Path secret = Files.writeString(postgres.folder().resolve("secret"), "s".repeat(32));
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        this.groups = new Groups(
                Map.of(1, List.of(relay(1).address()), 2, List.of(relay(2).address())),
                RouterSecret.read(secret, "secret"),
                null);
        try (Backend system = groups.openUnchecked(1)) {
            Membership.found(system, List.of());
        }
        this.catalog = new Catalog(groups);
        var resolver = new Resolver(catalog);
        this.ranges = new Ranges(
                catalog, new Sizes(catalog, resolver), new Balancer(1 << 30, 1 << 30), new SimpleMeterRegistry());
        new Membership(catalog, ranges, resolver).addIfNew(2);
    }

    /** Founds the database in group 1, and adds group 2. */
    public static PlainGroups start() throws IOException {
        TestPostgres postgres = TestPostgres.start();
        try {
            return new PlainGroups(postgres);
        } catch (IOException | RuntimeException e) {
            postgres.close();
            throw e;
        }
    }

    /** The layout, and the sessions in the groups. */
    public Catalog catalog() {
        return catalog;
    }

    /** Splits and moves ranges. */
    public Ranges ranges() {
        return ranges;
    }

    /** All sessions in this group pass through it. */
    public GroupRelay relay(int group) {
        return relays.get(group - 1);
    }

    /** Creates a table with the columns id and value, whose ids from 100 on are in group 2. Returns its distribution. */
    public long createTable(String name) throws IOException {
        try (Change change = Change.begin(catalog, Change.WAIT);
                Backend first = groups.openAs(1, OWNER);
                Backend second = groups.openAs(2, OWNER)) {
            long id = change.layout().nextId();
            String idText = Long.toString(id);
            var both = List.of(new Range(id + 1, id, null, "100", 1), new Range(id + 2, id, "100", null, 2));
            for (Backend session : List.of(first, second)) {
                session.execute("BEGIN; CREATE TABLE public." + name + " (id int PRIMARY KEY, value int)");
                String lastSteps = session.row(
                                "SELECT omnisql.partition_table($1, 'id', $2, $2)", "public." + name, idText)
                        .text(0);
                session.query("SELECT omnisql.arrange($1, $2, NULL)", idText, Json.write(both));
                session.query("SELECT omnisql.run_all($1), omnisql.protect()", lastSteps);
            }
            change.commit(
                    change.layout().replacing(null, both),
                    null,
                    List.of(new Participant(1, first), new Participant(2, second)));
            catalog.refresh();
            return id;
        }
    }

    /** A client's session in which these statements have run, in a transaction that is still open. */
    public Participant begin(int group, String sql) throws IOException {
        Backend session = groups.openForClient(group, OWNER);
        session.execute("BEGIN; " + sql);
        return new Participant(group, session);
    }

    /** Runs statements as a client, and returns the first column. */
    public List<String> query(int group, String sql) throws IOException {
        try (Backend session = groups.openForClient(group, OWNER)) {
            return session.execute(sql).stream().map(row -> row.text(0)).toList();
        }
    }

    @Override
    public void close() throws IOException {
        for (GroupRelay relay : relays) {
            relay.close();
        }
        postgres.close();
    }
}
