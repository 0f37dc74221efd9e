package io.omnisql.router.change;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.catalog.Range;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.RowCopy;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Copies a group's idempotency keys to the groups that get some of its rows, so that a retry finds its result there. A key does not say which
 * rows it has written, so all are copied. The copies do no harm if the rows stay after all.
 */
final class IdempotencyKeyCopy implements AutoCloseable {
    /**
     * The condition for the keys that are not committed yet. A key expires a day after the start of its transaction, which lets an index find
     * them. The margin is for the clock of another leader. The condition takes the seconds that have passed since, in case this clock is ahead.
     */
    private static final String UNCOMMITTED = """
            SELECT format('expires > least(%L, now() + interval ''23:50:00'' - interval ''%%d seconds'')'
                ' AND (age(k.xmin) <= age(%L::xid) OR k.xmin = ANY (%L::xid[]))',
                (SELECT least(min(xact_start), now()) + interval '24 hours' - interval '10 minutes' FROM pg_stat_activity),
                pg_snapshot_xmax(snapshot)::xid, ARRAY(SELECT pg_snapshot_xip(snapshot)::xid))
            FROM pg_current_snapshot() AS snapshot""";

    /** Expired keys are included, because the group's clock may be ahead. Only a forged result is larger than this, and too large for COPY. */
    private static final String KEYS = """
            SELECT rolname, key, expires, result FROM pg_omnisql.idempotency_keys k JOIN pg_roles r ON r.oid = role
            WHERE octet_length(result) < 64 << 20 AND\s""";

    /** A node creates its table at the first use of a key. It stores none for a function that writes nothing. */
    private static final String CREATE_STORE = "/* omnisql: idempotency_key=copy */ SELECT omnisql.layout() IS NULL";

    private final Groups groups;
    private final int from;
    private final List<Integer> receivers;
    private final Map<Integer, Backend> sessions = new HashMap<>();
    private String uncopied = "true";
    private long uncopiedNanos = System.nanoTime();

    IdempotencyKeyCopy(Groups groups, int from, List<Range> newRanges) {
        this.groups = groups;
        this.from = from;
        this.receivers = newRanges.stream()
                .map(Range::group)
                .filter(group -> group != from)
                .distinct()
                .toList();
    }

    /** Commits the keys that earlier calls have not copied. During the last call the rows must be locked. */
    void catchUp() throws IOException {
        if (receivers.isEmpty()) {
            return;
        }
        Backend source = sessions.computeIfAbsent(from, groups::openSystem);
        source.execute("BEGIN"); // A block runs at the leader, which has the open transactions.
        try {
            long now = System.nanoTime();
            String later = source.row(UNCOMMITTED).text(0);
            String keys = KEYS + uncopied.formatted(TimeUnit.NANOSECONDS.toSeconds(now - uncopiedNanos));
            if (hasAny(source, keys)) {
                String types = source.row("SELECT omnisql.type_names()").text(0);
                for (int group : receivers) {
                    Backend receiver = receiver(group);
                    RowCopy.run(source, keys, receiver, "pg_temp.copied_key");
                    receiver.query("SELECT omnisql.import_keys($1)", types);
                }
            }
            uncopied = later;
            uncopiedNanos = now;
            source.execute("COMMIT");
        } catch (SqlFailure e) { // A further call must not find the rows of this one.
            close();
            throw e;
        }
    }

    private static boolean hasAny(Backend source, String keys) throws IOException {
        return source.row("SELECT to_regclass('pg_omnisql.idempotency_keys') IS NOT NULL")
                        .flag(0)
                && source.row("SELECT EXISTS (" + keys + ")").flag(0);
    }

    private Backend receiver(int group) throws IOException {
        Backend session = sessions.get(group);
        if (session == null) {
            session = groups.openSystem(group);
            sessions.put(group, session);
            session.execute(CREATE_STORE);
            session.execute(
                    "CREATE TEMPORARY TABLE copied_key (rolname name, key bytea, expires timestamptz, result bytea)");
        }
        return session;
    }

    @Override
    public void close() {
        sessions.values().forEach(Backend::close);
        sessions.clear();
    }
}
