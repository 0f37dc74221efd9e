package io.omnisql.router.change;

import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps the groups from drawing ids that imported rows have. Any group can have rows with ids from the block of any other. */
public final class SequenceBlocks {
    private final List<Backend> sessions;

    /** @param sessions one in each group, with the guards off, of a role that may read the tables and set their sequences */
    public SequenceBlocks(List<Backend> sessions) {
        this.sessions = sessions;
    }

    /** Moves the groups of these sessions past the highest id of their block, for all sequences of a sharded table. This reads the table. */
    void skipUsed(String table, Collection<Backend> moved) throws IOException {
        for (Row sequence : sessions.getFirst()
                .query(
                        "SELECT DISTINCT sequence FROM omnisql.divided_column WHERE relation = $1::pg_catalog.regclass",
                        table)) {
            skip(sequence.text(0), highestIds(sequence.text(0), table), moved);
        }
    }

    /** The same for a setval. Throws 0A000 if the value is beyond the id after the highest: it would not keep other groups from lower ones. */
    public void set(String sequence, long value) throws IOException {
        List<Long> used = highestIds(sequence, null);
        if (used.stream().noneMatch(id -> id >= value - 1)) {
            throw Sql.unsupported(
                    "sequence %s cannot continue at %d, because each group has its own block of values"
                            .formatted(sequence, value),
                    "Load the rows first, and then set the sequence to their highest id.");
        }
        used.add(value);
        skip(sequence, used, sessions);
    }

    private List<Long> highestIds(String sequence, @Nullable String table) throws IOException {
        List<Long> ids = new ArrayList<>();
        for (Backend session : sessions) {
            session.query("SELECT omnisql.highest_ids($1, $2)", sequence, table).forEach(row -> ids.add(row.number(0)));
        }
        return ids;
    }

    private static void skip(String sequence, List<Long> ids, Collection<Backend> moved) throws IOException {
        for (Backend session : moved) {
            session.query(
                    "SELECT omnisql.skip_ids($1, $2)",
                    sequence,
                    Sql.array(ids.stream().map(String::valueOf).toList()));
        }
    }
}
