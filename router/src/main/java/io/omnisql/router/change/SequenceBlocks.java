package io.omnisql.router.change;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Keeps the groups from drawing ids that imported rows have. Any group can have rows with ids from the block of any other. */
public final class SequenceBlocks {
    /** The blocks of one sequence. That of group 1 follows the skipped ones. */
    private record Division(long size, long skipped, long blocksMax) {
        long firstGroupEnd() {
            return (skipped + 1) * size;
        }

        /** The highest of these ids, if they leave group 1 less than half of its block and a later block is free. */
        OptionalLong crowding(List<Long> ids) {
            boolean isCrowded = ids.stream().anyMatch(id -> id > firstGroupEnd() - size / 2 && id <= firstGroupEnd());
            return isCrowded && Collections.max(ids) <= (blocksMax - 1) * size
                    ? OptionalLong.of(Collections.max(ids))
                    : OptionalLong.empty();
        }
    }

    private final List<Backend> sessions;

    /** @param sessions one in each group from group 1 on, with the guards off, of a role that may read the tables and set their sequences */
    public SequenceBlocks(List<Backend> sessions) {
        this.sessions = sessions;
    }

    /** Divides the sequences of a table that has just been sharded, so that they continue past its rows. This reads the table. */
    void divide(String table) throws IOException {
        for (Row sequence : sessions.getFirst().execute("SELECT omnisql.sequences_beyond_block()")) {
            moveBlocksPast(sequence.text(0), 0);
        }
        for (Backend session : sessions) {
            session.execute("SELECT omnisql.protect()");
        }
        for (String sequence : sequencesOf(table)) {
            List<Long> used = highestIds(sequence, table);
            OptionalLong crowding = divisionOf(sequence).crowding(used);
            if (crowding.isPresent()) {
                moveBlocksPast(sequence, crowding.getAsLong());
                used = highestIds(sequence, null); // Other tables may have ids in the new blocks.
            }
            skip(sequence, used, sessions);
        }
    }

    /** Moves a new group past the highest id of its block, for all sequences of a sharded table. This reads the table. */
    void skipUsed(String table, Backend added) throws IOException {
        for (String sequence : sequencesOf(table)) {
            skip(sequence, highestIds(sequence, table), List.of(added));
        }
    }

    /**
     * Moves all groups past the highest ids of their blocks, for a setval outside the block of group 1.
     *
     * @return the value for {@link #moveBlocksPast} if that must follow: the client asks for more than its rows need, or they fill the block
     */
    public OptionalLong set(String sequence, long value) throws IOException {
        Division division = divisionOf(sequence);
        List<Long> used = highestIds(sequence, null);
        if (value >= division.firstGroupEnd() && used.stream().noneMatch(id -> id >= value - 1)) {
            return OptionalLong.of(value);
        }
        used.add(value);
        skip(sequence, used, sessions);
        return division.crowding(used);
    }

    /** Gives each group a block above this value and all that were drawn. The caller has the lock for changes. Throws 0A000 if none is left. */
    public void moveBlocksPast(String sequence, long value) throws IOException {
        long highest = value;
        for (Backend session : sessions) {
            highest = Math.max(
                    highest,
                    session.row("SELECT coalesce(omnisql.lock_sequence($1), 0)", sequence)
                            .number(0));
        }
        Division division = divisionOf(sequence);
        long skipped = Math.clamp(Math.ceilDiv(highest, division.size), division.skipped + 1, division.blocksMax);
        for (Backend session : sessions) {
            session.query("SELECT omnisql.skip_blocks($1, $2)", sequence, Long.toString(skipped));
        }
    }

    /** The divided sequences of type integer, for {@link #widen}. */
    public String narrowSequences() throws IOException {
        return sessions.getFirst().row("""
                SELECT ARRAY(SELECT seqrelid FROM omnisql.divided_sequence JOIN pg_catalog.pg_sequence ON seqrelid = sequence
                             WHERE seqtypid = 'integer'::pg_catalog.regtype)""").text(0);
    }

    /** Gives larger blocks to those of these sequences that DDL has since made bigint. */
    public void widen(String narrowSequences) throws IOException {
        String widened = """
                SELECT seqrelid::pg_catalog.regclass FROM pg_catalog.pg_sequence
                WHERE seqrelid = ANY ($1::pg_catalog.oid[]) AND seqtypid = 'bigint'::pg_catalog.regtype""";
        for (Row sequence : sessions.getFirst().query(widened, narrowSequences)) {
            for (Backend session : sessions) {
                session.query("SELECT omnisql.forget_blocks($1)", sequence.text(0));
            }
            if (findDivision(sequence.text(0)).isEmpty()) {
                throw Sql.unsupported(
                        "sequence " + sequence.text(0) + " cannot change its type and its use at once",
                        "Send two statements.");
            }
            moveBlocksPast(sequence.text(0), Integer.MAX_VALUE);
        }
    }

    /** The highest value that is drawn or in use beyond the block of group 1, if there is one. This reads the sequence's tables. */
    public OptionalLong highestBeyondFirstGroup(String sequence) throws IOException {
        Division division = findDivision(sequence).orElse(null);
        if (division == null) {
            return OptionalLong.empty();
        }
        List<Long> values = highestIds(sequence, null);
        for (Backend session : sessions) {
            values.add(session.row("SELECT coalesce(omnisql.highest_drawn($1), 0)", sequence)
                    .number(0));
        }
        return values.stream()
                .mapToLong(Long::longValue)
                .filter(value -> value > division.firstGroupEnd() && value <= division.blocksMax * division.size)
                .max();
    }

    private List<String> sequencesOf(String table) throws IOException {
        return sessions
                .getFirst()
                .query(
                        "SELECT DISTINCT sequence FROM omnisql.divided_column WHERE relation = $1::pg_catalog.regclass",
                        table)
                .stream()
                .map(row -> row.text(0))
                .toList();
    }

    private Division divisionOf(String sequence) throws IOException {
        return findDivision(sequence)
                .orElseThrow(() -> new SqlFailure(
                        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "no sharded table uses sequence " + sequence));
    }

    private Optional<Division> findDivision(String sequence) throws IOException {
        return sessions
                .getFirst()
                .query(
                        "SELECT size, skipped, blocks_max FROM omnisql.divided_sequence WHERE sequence = $1::pg_catalog.regclass",
                        sequence)
                .stream()
                .map(row -> new Division(row.number(0), row.number(1), row.number(2)))
                .findFirst();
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
