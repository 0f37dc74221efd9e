package io.omnisql.router.across;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The tickets for which the groups have drawn ids in one statement. The router's PostgreSQL numbers them from 1, in the order in which one
 * PostgreSQL would have drawn. They arrive in another order, because postgres_fdw collects the rows of each range.
 */
final class Tickets {
    private static final Pattern SAVEPOINT = Pattern.compile("(ROLLBACK TO )?SAVEPOINT (s\\d+)");

    private record Savepoint(int group, String name) {}

    /** The highest ticket so far, and whether its group has drawn for a lower one since. */
    private record Newest(long number, int group, boolean isOvertaken) {
        static Newest after(@Nullable Newest before, long number, int group) {
            if (before == null || number > before.number) {
                return new Newest(number, group, false);
            }
            return new Newest(before.number, before.group, before.isOvertaken || group == before.group);
        }

        boolean isLastIn(int candidate) {
            return group == candidate && !isOvertaken;
        }
    }

    private final Map<Integer, Long> counts = new HashMap<>();
    private final Map<Savepoint, Long> countsAtSavepoints = new HashMap<>();
    private final Map<String, Newest> ofSequences = new HashMap<>();
    private @Nullable Newest ofAll;
    private boolean hasLostOrder;

    /** This group draws from the sequence for the ticket with this number. */
    void redeem(int group, String sequence, long number) {
        counts.merge(group, 1L, Long::sum);
        ofSequences.compute(sequence, (_, before) -> Newest.after(before, number, group));
        ofAll = Newest.after(ofAll, number, group);
    }

    /** Takes any statement of postgres_fdw for this group. After a rollback, the numbers of its tickets are issued again. */
    void follow(int group, String sql) {
        Matcher command = SAVEPOINT.matcher(sql);
        if (command.lookingAt()) {
            var savepoint = new Savepoint(group, command.group(2));
            long count = counts.getOrDefault(group, 0L);
            if (command.group(1) == null) {
                countsAtSavepoints.put(savepoint, count);
            } else if (count > countsAtSavepoints.getOrDefault(savepoint, 0L)) {
                counts.put(group, countsAtSavepoints.getOrDefault(savepoint, 0L));
                hasLostOrder = true;
            }
        }
    }

    /** How many were redeemed and not rolled back. */
    long count() {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    /** The groups that have drawn. */
    Set<Integer> groups() {
        return new HashSet<>(counts.keySet());
    }

    /** The group in which lastval, and currval of each sequence, give the answers of one PostgreSQL, if there is one. */
    OptionalInt groupOfLastValues() {
        if (ofAll == null || ofAll.isOvertaken || hasLostOrder) {
            return OptionalInt.empty();
        }
        int group = ofAll.group;
        return ofSequences.values().stream().allMatch(newest -> newest.isLastIn(group))
                ? OptionalInt.of(group)
                : OptionalInt.empty();
    }
}
