package io.omnisql.router.code;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.catalog.Layout;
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
    private static final int ROUTER = 0;
    private static final int EARLIER_ROUTER = -1;
    private static final int TABLES_MAX = 10_000;

    /** For each raw name, the servers whose times it may have. */
    private final Map<String, Set<Integer>> servers = new HashMap<>();

    /** Until then, the times of all servers are less than an hour apart. */
    private final Deadline recent = Deadline.after(Duration.ofMinutes(30));

    private boolean hasPastTime;

    /** Notes a statement that has run in this group, or across groups with 0. Throws 0A000 if it may have compared two such times. */
    public void follow(Reach reach, int group) {
        if (reach.has(Feature.TIME) || reach.has(Feature.TIME_CONDITION) || reach.has(Feature.PAST_CONDITION)) {
            // Across groups, any group stands for those of the triggers.
            int ofTriggers = group == ROUTER ? Layout.FIRST_GROUP : group;
            check(reach.called(), group, reach.code());
            check(reach.triggered(), ofTriggers, reach.code());
            note(reach.called(), group, reach);
            note(reach.triggered(), ofTriggers, reach);
            hasPastTime |= reach.has(Feature.PAST_TIME) && reach.mayWrite();
        }
    }

    /** The router's PostgreSQL begins a transaction, which has a new time. It does so again after an error, DDL or CLOSE ALL. */
    public void beginInRouter() {
        for (Set<Integer> stored : servers.values()) {
            if (stored.remove(ROUTER)) {
                stored.add(EARLIER_ROUTER);
            }
        }
    }

    private void check(List<Definition> run, int server, SchemaCode code) {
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
    private boolean hasOtherTime(String table, int server, SchemaCode code) {
        return servers.getOrDefault(table, Set.of()).stream()
                .anyMatch(other ->
                        other != server && (other <= ROUTER || server == ROUTER || code.isReferenceTable(table)));
    }

    private static SqlFailure refusal(Definition definition, String table) {
        return Sql.unsupported(
                "%s compares with now(), but the transaction may have stored the now() of another server in table %s"
                        .formatted(definition.title(), Messages.utf8(table)),
                "Select now() once, and pass that value to all statements of the transaction.");
    }

    private void note(List<Definition> run, int server, Reach reach) {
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
