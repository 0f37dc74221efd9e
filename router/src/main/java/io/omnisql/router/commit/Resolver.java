package io.omnisql.router.commit;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import org.jboss.logging.Logger;

/** Ends the prepared transactions of routers that are gone, and deletes decisions that nobody needs. Every router does this. */
public final class Resolver {
    private static final Logger LOG = Logger.getLogger(Resolver.class);
    private static final int DELETED_MAX = 100_000;

    /** A failover can reuse transaction ids, and a clock can be wrong. So both must call a decision old, unless its date cannot be true. */
    private static final String FORGET = """
            DELETE FROM omnisql.decision WHERE ctid = ANY (ARRAY(
              SELECT ctid FROM omnisql.decision
              WHERE age(xmin) > age($1::xid8::xid) AND decided_at NOT BETWEEN $2::timestamptz - $3::interval AND $2::timestamptz + $3::interval
                AND encode(id, 'hex') <> ALL ($4) LIMIT %d))""".formatted(DELETED_MAX);

    private final Catalog catalog;
    private final Groups groups;
    private final Map<Integer, Instant> oldest = new ConcurrentHashMap<>();
    private final Map<Integer, AgedTransactions> transactions = new ConcurrentHashMap<>();

    private record Limit(String transaction, String now) {}

    /** It works only when it is called. */
    public Resolver(Catalog catalog) {
        this.catalog = catalog;
        this.groups = catalog.groups();
    }

    /** Ends the transactions that have been prepared in this group for more than a second, or at a date in the future, as far as their homes answer. */
    public void resolve(int group) {
        List<Row> prepared = groups.ask(group, system -> system.execute("""
                SELECT gid, extract(epoch FROM prepared)::bigint FROM pg_prepared_xacts
                WHERE database = current_database() AND abs(extract(epoch FROM clock_timestamp() - prepared)) > 1 ORDER BY prepared"""));
        if (prepared.isEmpty()) {
            oldest.remove(group);
        } else {
            oldest.put(group, Instant.ofEpochSecond(prepared.getFirst().number(1)));
        }
        for (Row row : prepared) {
            Decision.of(row.text(0))
                    .filter(decision -> groups.isUp(decision.home()))
                    .ifPresent(decision -> end(group, row.text(0), decision));
        }
    }

    private void end(int group, String name, Decision decision) {
        try {
            boolean isCommitted = decision.resolve(groups, group, name);
            LOG.infof("Prepared transaction resolved: group=%d name=%s committed=%s", group, name, isCommitted);
        } catch (SqlFailure e) {
            LOG.debugf("A prepared transaction stays: group=%d name=%s cause=%s", group, name, e.getMessage());
        }
    }

    /** Since when the group's oldest transaction was prepared at the last {@link #resolve}, if that was more than a second. */
    public Optional<Instant> oldestPrepared(int group) {
        return Optional.ofNullable(oldest.get(group));
    }

    /** Deletes old decisions, if all groups answer. A decision is inserted before its participants are prepared. */
    public void forget() {
        List<Integer> all = catalog.refresh().groups();
        transactions.keySet().retainAll(all);
        Map<Integer, Limit> limits = new HashMap<>();
        for (int group : all) { // Before the question, so that what is prepared after it is younger.
            Row state =
                    groups.ask(group, system -> system.row("SELECT pg_snapshot_xmin(pg_current_snapshot()), now()"));
            OptionalLong before = transactions
                    .computeIfAbsent(group, _ -> new AgedTransactions())
                    .before(state.number(0), System.nanoTime());
            before.ifPresent(id -> limits.put(group, new Limit(Long.toString(id), state.text(1))));
        }
        String needed = Sql.array(pending(all).stream().map(Decision::id).toList());
        limits.forEach((group, limit) -> groups.ask(
                group, system -> system.query(FORGET, limit.transaction, limit.now, Decision.KEPT.toString(), needed)));
    }

    /** Whether a transaction is prepared whose decision is in this group. */
    public boolean needs(int home) {
        return pending(catalog.layout().groups()).stream().anyMatch(decision -> decision.home() == home);
    }

    private List<Decision> pending(List<Integer> all) {
        return all.stream()
                .flatMap(group ->
                        groups.ask(group, system -> system.execute("SELECT gid FROM pg_prepared_xacts")).stream())
                .flatMap(row -> Decision.of(row.text(0)).stream())
                .toList();
    }
}
