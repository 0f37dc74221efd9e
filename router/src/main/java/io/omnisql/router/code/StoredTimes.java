package io.omnisql.router.code;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Site;
import io.omnisql.router.wire.Deadline;
import io.omnisql.router.wire.Sql;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The tables in which one transaction may have stored {@code now()}. Each server begins its part at another time, so a condition with one
 * server's time would take the rows with another's for older or newer.
 */
public final class StoredTimes {
    private static final int TABLES_MAX = 10_000;

    /** The transaction of a server, which has one time. */
    private sealed interface Part {}

    private record InGroup(int number) implements Part {}

    private enum InRouter implements Part {
        CURRENT,
        EARLIER
    }

    /** For each raw name, the servers whose times it may have. */
    private final Map<String, Set<Part>> servers = new HashMap<>();

    /** Until then, the times of all servers are less than an hour apart. */
    private final Deadline recent = Deadline.after(Duration.ofMinutes(30));

    private boolean hasPastTime;

    /** Notes a statement that has run at this site. Throws 0A000 if it may have compared two such times. */
    public void follow(Reach reach, Site site) {
        if (reach.has(Feature.TIME) || reach.has(Feature.TIME_CONDITION) || reach.has(Feature.PAST_CONDITION)) {
            Part own = site instanceof Site.Group(int number) ? new InGroup(number) : InRouter.CURRENT;
            // Across groups, any group stands for those of the triggers.
            Part ofTriggers = own instanceof InRouter ? new InGroup(Layout.FIRST_GROUP) : own;
            check(reach.called(), own, reach.code());
            check(reach.triggered(), ofTriggers, reach.code());
            note(reach.called(), own, reach);
            note(reach.triggered(), ofTriggers, reach);
            hasPastTime |= reach.has(Feature.PAST_TIME) && reach.mayWrite();
        }
    }

    /** The router's PostgreSQL begins a transaction, which has a new time. It does so again after an error, DDL or CLOSE ALL. */
    public void beginInRouter() {
        for (Set<Part> stored : servers.values()) {
            if (stored.remove(InRouter.CURRENT)) {
                stored.add(InRouter.EARLIER);
            }
        }
    }

    private void check(List<Definition> run, Part server, SchemaCode code) {
        boolean mayHaveOldTimes = hasPastTime || recent.isOver();
        for (Definition definition : run) {
            Usage usage = definition.usage();
            if (usage.has(Feature.TIME_CONDITION) || (mayHaveOldTimes && usage.has(Feature.PAST_CONDITION))) {
                code.closure(definition, each -> !each.isTrigger()).stream()
                        .flatMap(each -> each.usage().references().stream())
                        .filter(use -> use.use() == Reference.Use.READ && hasOtherTime(use.name(), server, code))
                        .findAny()
                        .ifPresent(table -> {
                            throw refusal(definition, table.name());
                        });
            }
        }
    }

    /** A group sees the rows that another has written only in a reference table. */
    private boolean hasOtherTime(String table, Part server, SchemaCode code) {
        return servers.getOrDefault(table, Set.of()).stream()
                .anyMatch(other -> !other.equals(server)
                        && (other instanceof InRouter || server instanceof InRouter || code.isReferenceTable(table)));
    }

    private static SqlFailure refusal(Definition definition, String table) {
        return Sql.unsupported(
                "%s compares with now(), but the transaction may have stored the now() of another server in table %s"
                        .formatted(definition.title(), Messages.utf8(table)),
                "Select now() once, and pass that value to all statements of the transaction.");
    }

    private void note(List<Definition> run, Part server, Reach reach) {
        if (run.stream().anyMatch(each -> each.usage().has(Feature.TIME))) {
            for (Reference write : reach.code().writes(reach.all())) {
                servers.computeIfAbsent(write.name(), _ -> new HashSet<>()).add(server);
            }
        }
        if (servers.size() > TABLES_MAX) {
            throw new SqlFailure(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a transaction can store now() in at most " + TABLES_MAX + " tables");
        }
    }
}
