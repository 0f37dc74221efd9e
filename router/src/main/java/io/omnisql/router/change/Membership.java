package io.omnisql.router.change;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.catalog.HistoryEntry;
import io.omnisql.router.catalog.Json;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Member;
import io.omnisql.router.catalog.Scripts;
import io.omnisql.router.catalog.ShardedTable;
import io.omnisql.router.commit.Participant;
import io.omnisql.router.commit.Resolver;
import io.omnisql.router.commit.TwoPhaseCommit;
import io.omnisql.router.reference.NewCopies;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Deadline;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/** Makes empty clusters groups of the database, and removes groups. Every step can be repeated after a failure. Thread-safe. */
public final class Membership {
    private static final Logger LOG = Logger.getLogger(Membership.class);

    private static final String OBJECTS = """
            SELECT pg_describe_object(classid, objid, 0) FROM pg_depend
            WHERE refclassid = 'pg_namespace'::regclass AND objid >= 16384 AND refobjid::regnamespace::text !~ '^pg_(omnisql|temp|toast)'
            UNION ALL SELECT 'schema ' || nspname FROM pg_namespace WHERE oid >= 16384 AND nspname !~ '^pg_' LIMIT 1""";

    private final Catalog catalog;
    private final Groups groups;
    private final Ranges ranges;
    private final Resolver resolver;

    /** It works only when it is called. */
    public Membership(Catalog catalog, Ranges ranges, Resolver resolver) {
        this.catalog = catalog;
        this.groups = catalog.groups();
        this.ranges = ranges;
        this.resolver = resolver;
    }

    /** Makes this session's cluster group 1 of a new database, unless it is a group. The history must describe its schema. */
    public static void found(Backend system, List<HistoryEntry> history) throws IOException {
        if (install(system, UUID.randomUUID().toString(), Layout.FIRST_GROUP, 1, history.isEmpty())) {
            system.execute("INSERT INTO omnisql.member VALUES (1, 'ACTIVE', 1); UPDATE omnisql.identity SET version = "
                    + history.size());
            for (int i = 0; i < history.size(); i++) {
                history.get(i).store(system, i + 1L);
            }
        }
        system.execute("COMMIT");
    }

    /** The description of a client's object in this session's cluster; none if that is empty. */
    public static Optional<String> anyObject(Backend system) throws IOException {
        return system.execute(OBJECTS).stream().map(row -> row.text(0)).findFirst();
    }

    /** Leaves the transaction open. Of two routers that install at once, the second fails on the schema's name. */
    private static boolean install(Backend system, String database, int number, int block, boolean mustBeEmpty)
            throws IOException {
        system.execute("BEGIN");
        if (isInstalled(system)) {
            return false;
        }
        Optional<String> object = anyObject(system);
        if (mustBeEmpty && object.isPresent()) {
            throw new SqlFailure(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "the cluster for group %d must be empty, but it has %s".formatted(number, object.get()));
        }
        system.execute(Scripts.ofNewGroup());
        Revision.install(system);
        system.query(
                "INSERT INTO omnisql.identity VALUES ($1, $2, $3, $4, 0, 1)",
                Integer.toString(Groups.formatOf(system)),
                database,
                Integer.toString(number),
                Integer.toString(block));
        return true;
    }

    /** Whether a router has installed its schema. One that a client has made does not count: the superuser would run its code. */
    public static boolean isInstalled(Backend system) throws IOException {
        return !system.execute(
                        "SELECT FROM pg_namespace WHERE nspname = 'omnisql' AND nspowner = current_user::regrole")
                .isEmpty();
    }

    /** Adds the cluster with this number, unless it is or was a group. */
    public void addIfNew(int number) throws IOException {
        Optional<Member> known = catalog.layout().member(number);
        if (known.filter(member -> member.state() != Member.State.REMOVED).isPresent()) {
            return;
        }
        try (Backend system = groups.openUnchecked(number)) {
            if (isInstalled(system) && !system.execute("TABLE omnisql.member").isEmpty()) {
                if (catalog.refresh().member(number).isEmpty()) {
                    throw Groups.unavailable(number, "its address leads to another group or database");
                }
                return;
            }
            try (Change change = Change.begin(catalog, Change.WAIT)) {
                if (!change.layout().groups().contains(number)) {
                    add(change, number, system);
                }
            }
            catalog.refresh();
        }
    }

    private void add(Change change, int number, Backend unchecked) throws IOException {
        Layout layout = change.layout();
        int block = 1
                + layout.members().stream()
                        .mapToInt(Member::sequenceBlock)
                        .max()
                        .orElseThrow();
        String database = groups.ask(
                Layout.FIRST_GROUP,
                first -> first.row("SELECT database FROM omnisql.identity").text(0));
        boolean _ = install(unchecked, database, number, block, true);
        unchecked.execute("COMMIT");
        try (Backend system = groups.openSystem(number)) {
            system.query("UPDATE omnisql.identity SET sequence_block = $1", Integer.toString(block));
            Revision.ensure(groups, number);
            NewCopies.reset(groups, new Participant(number, system));
            replayHistory(number, system, layout.version());
            system.query("SELECT omnisql.copy_roles($1, false)", change.roles());
            copyPasswords(system);
            copyLoginLimits(system);
            for (long distribution : layout.distributions()) {
                try (Backend owner = groups.openAs(
                        number, layout.tablesOf(distribution).getFirst().owner())) {
                    owner.query(
                            "SELECT omnisql.arrange($1, $2, NULL)",
                            Long.toString(distribution),
                            Json.write(layout.rangesOf(distribution)));
                }
            }
            copySequenceOffsets(system);
            system.execute("SELECT omnisql.protect()");
        }
        for (long distribution : layout.distributions()) {
            skipUsedIds(layout, layout.tablesOf(distribution), number);
        }
        var state = layout.tables().isEmpty() ? Member.State.ACTIVE : Member.State.FILLING;
        try (var copies = new NewCopies(groups, number)) {
            change.commit(layout.with(new Member(number, state, block)), null, copies.fill());
        }
        LOG.infof("Group added: group=%d", number);
    }

    /** The history has no setval. */
    private void copySequenceOffsets(Backend system) throws IOException {
        for (Row offset : groups.ask(Layout.FIRST_GROUP, first -> first.execute("TABLE omnisql.sequence_offset"))) {
            system.query(
                    "INSERT INTO omnisql.sequence_offset VALUES ($1, $2) ON CONFLICT (sequence) DO UPDATE SET blocks = $2",
                    offset.text(0),
                    offset.text(1));
        }
    }

    /** Imported rows may have ids from the block of the new group. */
    private void skipUsedIds(Layout layout, List<ShardedTable> tables, int added) throws IOException {
        List<Backend> sessions = new ArrayList<>();
        try {
            for (int group :
                    Stream.concat(layout.groups().stream(), Stream.of(added)).toList()) {
                sessions.add(groups.openAs(group, tables.getFirst().owner()));
            }
            for (ShardedTable table : tables) {
                new SequenceBlocks(sessions).skipUsed(table.qualifiedName(), sessions.getLast());
            }
        } finally {
            sessions.forEach(Backend::close);
        }
    }

    /** An entry is stored together with its effect, so a later attempt continues after it. */
    private void replayHistory(int number, Backend system, long upTo) throws IOException {
        while (true) {
            long done = system.row("SELECT coalesce(max(version), 0) FROM omnisql.history")
                    .number(0);
            SortedMap<Long, HistoryEntry> page =
                    groups.ask(Layout.FIRST_GROUP, first -> HistoryEntry.read(first, done, upTo));
            if (page.isEmpty()) {
                return;
            }
            for (Map.Entry<Long, HistoryEntry> entry : page.entrySet()) {
                system.query(
                        "SELECT omnisql.copy_roles($1, true)", entry.getValue().roles());
                try (Backend session = groups.openAs(number, entry.getValue().login())) {
                    session.execute("BEGIN");
                    entry.getValue().replay(session);
                    system.execute("BEGIN");
                    entry.getValue().store(system, entry.getKey());
                    TwoPhaseCommit.run(
                            groups, List.of(new Participant(number, system), new Participant(number, session)));
                }
            }
        }
    }

    /** The history has no passwords. */
    private void copyPasswords(Backend system) throws IOException {
        String verifiers = groups.ask(
                Layout.FIRST_GROUP,
                first -> first.row(
                                "SELECT coalesce(jsonb_object_agg(rolname, rolpassword), '{}') FROM pg_authid WHERE NOT rolsuper AND rolpassword IS NOT NULL")
                        .text(0));
        system.query("""
                SELECT omnisql.run_all(ARRAY(SELECT format('ALTER ROLE %I PASSWORD %L', key, value)
                  FROM jsonb_each_text($1) JOIN pg_authid ON rolname = key WHERE rolpassword IS NULL AND NOT rolsuper))""", verifiers);
    }

    /** The history lacks those of the roles that are older than it. */
    private void copyLoginLimits(Backend system) throws IOException {
        Row statements = groups.ask(Layout.FIRST_GROUP, first -> first.row("""
                SELECT ARRAY(SELECT format('ALTER ROLE %I CONNECTION LIMIT %s %s', rolname, rolconnlimit, 'VALID UNTIL ' || quote_literal(rolvaliduntil))
                    FROM pg_roles WHERE NOT rolsuper AND (rolconnlimit >= 0 OR rolvaliduntil IS NOT NULL))"""));
        system.query("SELECT omnisql.run_all($1)", statements.text(0));
    }

    /** Moves all ranges of a group away, and removes it. */
    public void remove(int number) throws IOException {
        beginRemoval(number, Change.WAIT);
        ranges.drain();
        Deadline deadline = Deadline.after(Change.WAIT);
        while (!completeRemoval(number, Change.WAIT)) {
            if (!deadline.pause()) {
                throw new SqlFailure("55006", "a prepared transaction still needs group " + number);
            }
        }
    }

    /** Marks a group as draining. Throws {@link SqlFailure} if it cannot be removed. */
    public void beginRemoval(int number, Duration wait) throws IOException {
        if (number == Layout.FIRST_GROUP) {
            throw Sql.unsupported("group 1 cannot be removed", "It has the tables that are not sharded.");
        }
        try (Change change = Change.begin(catalog, wait)) {
            Member member = change.layout()
                    .member(number)
                    .orElseThrow(() -> new SqlFailure(SqlState.INVALID_PARAMETER_VALUE, "there is no group " + number));
            if (member.takesRanges()) {
                change.commit(
                        change.layout().with(new Member(number, Member.State.DRAINING, member.sequenceBlock())),
                        null,
                        List.of());
            }
        }
        catalog.refresh();
    }

    /** Removes a draining group; false while it has ranges, or the decision of a prepared transaction. */
    @CanIgnoreReturnValue
    public boolean completeRemoval(int number, Duration wait) throws IOException {
        try (Change change = Change.begin(catalog, wait)) {
            Layout layout = change.layout();
            Member member = layout.member(number).orElseThrow();
            if (member.state() == Member.State.DRAINING) {
                if (layout.ranges().stream().anyMatch(range -> range.group() == number) || resolver.needs(number)) {
                    return false;
                }
                change.commit(
                        layout.with(new Member(number, Member.State.REMOVED, member.sequenceBlock())), null, List.of());
                LOG.infof("Group removed: group=%d", number);
            }
        }
        catalog.refresh();
        return true;
    }
}
