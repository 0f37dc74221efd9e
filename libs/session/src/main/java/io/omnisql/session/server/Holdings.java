package io.omnisql.session.server;

import io.omnisql.postgres.sql.Pin;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What ties a session to its backend. Advisory locks and channels can be taken up again at the next primary; the other kinds end with it.
 *
 * @param locks one entry for each key and mode, in the form {@code key pair shared count}; empty unless they were counted
 */
public record Holdings(Set<Pin.Reason> kinds, List<String> locks, List<String> channels) {
    /** Those of a session that can move freely. */
    public static final Holdings NONE = new Holdings(Set.of(), List.of(), List.of());

    /** Counting costs time after each change of the session, so a session beyond these limits ends with its server. */
    static final int LOCKS_MAX = 100;

    static final int COUNT_MAX = 1_000;
    static final int CHANNELS_MAX = 1_000;

    /** Each row is one text, whose first word is a {@link Pin.Reason}. */
    static final String FIND = Script.resource(Holdings.class, "find-holdings.sql")
            .replace("$CHANNELS_MAX", Integer.toString(CHANNELS_MAX));

    static final String COUNT_LOCKS = Script.resource(Holdings.class, "count-locks.sql")
            .replace("$LOCKS_MAX", Integer.toString(LOCKS_MAX))
            .replace("$COUNT_MAX", Integer.toString(COUNT_MAX));

    /** Lasts for the transaction, and returns no row. */
    static final String BUILT_IN_NAMES =
            "SELECT WHERE pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true) IS NULL";

    private static final String TAKE_LOCKS = Script.resource(Holdings.class, "take-locks.sql");

    /** The workers of a subscription are no sessions, so their triggers may notify between two terms. */
    private static final String FIND_SUBSCRIPTION = """
            SELECT true FROM pg_catalog.pg_subscription JOIN pg_catalog.pg_database ON subdbid OPERATOR(pg_catalog.=) pg_database.oid
            WHERE subenabled AND datname OPERATOR(pg_catalog.=) pg_catalog.current_database()""";

    private static final Set<Pin.Reason> LASTING = EnumSet.of(Pin.Reason.ADVISORY_LOCKS, Pin.Reason.LISTENER);
    private static final int ENTRY_BYTES = 192;

    /** From the rows of {@link #FIND} and {@link #COUNT_LOCKS}. */
    static Holdings of(List<String> rows) {
        Set<Pin.Reason> kinds = EnumSet.noneOf(Pin.Reason.class);
        List<String> locks = new ArrayList<>();
        List<String> channels = new ArrayList<>();
        for (String row : rows) {
            String[] parts = row.split(" ", 2);
            Pin.Reason kind = Pin.Reason.valueOf(parts[0].toUpperCase(Locale.ROOT));
            kinds.add(kind);
            if (parts.length > 1) {
                (kind == Pin.Reason.LISTENER ? channels : locks).add(parts[1]);
            }
        }
        return new Holdings(kinds, locks, channels);
    }

    /** The kind that ties the session most; null for {@link #NONE}. */
    public Pin.@Nullable Reason reason() {
        return kinds.stream().min(Comparator.naturalOrder()).orElse(null);
    }

    /** Whether the session has advisory locks. */
    public boolean hasLocks() {
        return kinds.contains(Pin.Reason.ADVISORY_LOCKS);
    }

    /** Whether there are some, and {@link #script} restores them all. */
    public boolean canBeReclaimed() {
        return !kinds.isEmpty()
                && LASTING.containsAll(kinds)
                && hasLocks() == !locks.isEmpty()
                && locks.stream().noneMatch(lock -> lock.endsWith(" " + COUNT_MAX))
                && channels.size() <= CHANNELS_MAX;
    }

    /** Takes the locks and listens at an idle backend. That has succeeded if the answer has no row. */
    public Script script() {
        Script script = Script.readCommitted();
        if (!locks.isEmpty()) {
            script.add(BUILT_IN_NAMES).add(TAKE_LOCKS, String.join(",", locks).getBytes(StandardCharsets.US_ASCII));
        }
        if (!channels.isEmpty()) {
            script.add(FIND_SUBSCRIPTION);
        }
        channels.forEach(channel -> script.add("LISTEN " + escaped(channel)));
        return script;
    }

    /** About their memory. */
    public long heapBytes() {
        return (long) ENTRY_BYTES * (locks.size() + channels.size());
    }

    /** An identifier that means the same in every encoding of the client. */
    private static String escaped(String name) {
        return name.codePoints().mapToObj("\\+%06X"::formatted).collect(Collectors.joining("", "U&\"", "\""));
    }
}
