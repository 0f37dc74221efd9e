package io.omnisql.node.cluster.random;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The statements of one client. They depend on the seed and on the results of earlier statements, so that the caller
 * must report each result.
 */
public final class RandomClient {
    private static final int STATEMENTS_MAX = 12;

    private final Choice choice;
    private final Alterations alterations;
    private final Changes changes;
    private final SessionStatements sessions;
    private final int definitionsPerTen;
    private final Deque<Step> planned = new ArrayDeque<>();

    private final @Nullable RandomClient definer;

    private Schema schema = Schema.EMPTY;
    private volatile Schema committed = Schema.EMPTY;
    private final Deque<Savepoint> savepoints = new ArrayDeque<>();
    private int left;
    private boolean isInTransaction;
    private boolean isAborted;

    private record Savepoint(String name, Schema schema) {}

    /**
     * Creates the first client of an empty schema.
     *
     * @param definitionsPerTen how many of ten statements create or change tables
     */
    public RandomClient(long seed, int definitionsPerTen) {
        this(seed, definitionsPerTen, null);
        var definitions = new Creations(choice);
        for (int i = 0; i < 4; i++) {
            planned.addAll(definitions.table(
                    planned.isEmpty() ? schema : planned.getLast().after()));
        }
    }

    /** Creates a client that changes the rows of another client's tables, which may be in use by another thread. */
    public RandomClient(long seed, RandomClient definer) {
        this(seed, 0, definer);
    }

    private RandomClient(long seed, int definitionsPerTen, @Nullable RandomClient definer) {
        this.choice = new Choice(seed);
        this.definitionsPerTen = definitionsPerTen;
        this.definer = definer;
        this.changes = new Changes(choice);
        this.sessions = new SessionStatements(choice, changes);
        this.alterations = new Alterations(choice, new Creations(choice));
    }

    /** Statements that every schema needs before the first client. */
    public static List<String> common() {
        return Creations.common();
    }

    /** The next statement. */
    public Step next() {
        if (isAborted) {
            return recover();
        }
        if (!planned.isEmpty()) {
            return planned.getFirst();
        }
        if (!isInTransaction && definer != null) {
            schema = definer.committed.withoutTemporary();
            committed = schema;
        }
        if (!isInTransaction && !choice.oneIn(3)) {
            left = choice.between(1, STATEMENTS_MAX);
            return plan(choice.of(
                    "BEGIN",
                    "BEGIN",
                    "BEGIN",
                    "START TRANSACTION ISOLATION LEVEL REPEATABLE READ",
                    "BEGIN ISOLATION LEVEL SERIALIZABLE"));
        }
        if (isInTransaction) {
            if (left-- <= 0) {
                return plan(choice.of("COMMIT", "COMMIT", "COMMIT", "END", "ROLLBACK"));
            }
            if (choice.oneIn(5)) {
                return plan("SAVEPOINT s" + choice.below(3));
            }
            if (!savepoints.isEmpty() && choice.oneIn(5)) {
                return plan(choice.of("ROLLBACK TO ", "RELEASE ")
                        + choice.of(List.copyOf(savepoints)).name());
            }
        }
        if (schema.tables().isEmpty() || choice.below(10) < definitionsPerTen) {
            planned.addAll(alterations.next(schema));
        } else if (choice.oneIn(8)) {
            planned.addAll(sessions.next(schema));
        } else {
            planned.add(choice.oneIn(12) ? together(changes.next(schema), changes.next(schema)) : changes.next(schema));
        }
        if (choice.oneIn(15)) {
            planned.addFirst(commented(planned.removeFirst()));
        }
        return planned.getFirst();
    }

    /** Two statements in one message, which is a transaction. */
    private static Step together(Step first, Step second) {
        return first.copied() != null || second.copied() != null
                ? first
                : new Step(
                        first.sql() + "; " + second.sql(),
                        null,
                        first.isComparable() && second.isComparable(),
                        second.after());
    }

    private Step commented(Step step) {
        String sql = choice.of(
                "/* it's; */ " + step.sql() + " ", "-- it's;\n " + step.sql() + " -- end", "\n\t" + step.sql() + ";");
        return new Step(sql, step.copied(), step.isComparable(), step.after());
    }

    private Step plan(String sql) {
        planned.addFirst(Step.of(sql, schema));
        return planned.getFirst();
    }

    private Step recover() {
        if (!savepoints.isEmpty() && choice.oneIn(2)) {
            return plan("ROLLBACK TO " + choice.of(List.copyOf(savepoints)).name());
        }
        return plan(choice.of("ROLLBACK", "COMMIT"));
    }

    /** The statement that {@link #next} returned last has succeeded. */
    public void succeeded() {
        Step step = planned.removeFirst();
        String[] words = step.sql().split(" ", -1);
        switch (words[0]) {
            case "BEGIN", "START" -> isInTransaction = true;
            case "SAVEPOINT" -> savepoints.addFirst(new Savepoint(words[1], schema));
            case "RELEASE" -> returnTo(words[1]).removeFirst();
            case "ROLLBACK" -> {
                if (words.length > 1) {
                    schema = returnTo(words[2]).getFirst().schema();
                    isAborted = false;
                } else {
                    ended(committed);
                }
            }
            case "COMMIT", "END" -> ended(isAborted ? committed : schema);
            default -> schema = step.after();
        }
        if (!isInTransaction) {
            committed = schema;
        }
    }

    private Deque<Savepoint> returnTo(String name) {
        while (!savepoints.getFirst().name().equals(name)) {
            savepoints.removeFirst();
        }
        return savepoints;
    }

    private void ended(Schema known) {
        schema = known;
        isInTransaction = false;
        isAborted = false;
        savepoints.clear();
    }

    /** The statement that {@link #next} returned last has failed. */
    public void failed() {
        String sql = planned.removeFirst().sql();
        planned.clear();
        isAborted = isInTransaction;
        if (isInTransaction && (sql.equals("COMMIT") || sql.equals("END"))) {
            rolledBack();
        }
    }

    /** The client's transaction is over without effect. */
    public void rolledBack() {
        planned.clear();
        ended(committed);
    }

    /** Whether the client may connect to another node. */
    public boolean isIdle() {
        return !isInTransaction && planned.isEmpty();
    }

    /** The client has a new connection. */
    public void connected() {
        committed = committed.withoutTemporary();
        rolledBack();
    }

    /** Returns a query for each table whose result is the same on every PostgreSQL after the same statements. */
    public List<String> comparableRows() {
        return committed.tables().stream()
                .filter(each -> !each.comparable().isEmpty())
                .map(each -> "SELECT " + Creations.names(each.comparable()) + " FROM " + each.name())
                .toList();
    }
}
