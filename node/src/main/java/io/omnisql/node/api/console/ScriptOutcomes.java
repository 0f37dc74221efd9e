package io.omnisql.node.api.console;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/** Follows the transactions of a script, to tell what has become of each statement. Statements count from 0. Not thread-safe. */
final class ScriptOutcomes {
    private static final Set<String> SAVEPOINT_TAGS = Set.of("SAVEPOINT", "RELEASE", "ROLLBACK");

    private final List<Outcome> outcomes;
    /** The statements of the open transaction that no rollback has undone. */
    private final List<Integer> open = new ArrayList<>();

    private final List<Savepoint> savepoints = new ArrayList<>();
    private boolean hasEscapedName;

    /** What has become of a statement when its script is over. */
    enum Outcome {
        COMMITTED,
        /** It waits for COMMIT PREPARED or ROLLBACK PREPARED. */
        PREPARED,
        UNDONE,
        FAILED,
        UNKNOWN,
        NOT_RUN
    }

    private record Savepoint(String name, int statement) {}

    ScriptOutcomes(int statements) {
        this.outcomes = new ArrayList<>(Collections.nCopies(statements, Outcome.NOT_RUN));
    }

    /** The tag and the status are PostgreSQL's answer. Only the name of a savepoint comes from {@code head}, the statement's first tokens. */
    void succeeded(int statement, List<String> head, String tag, boolean isInBlock) {
        outcomes.set(statement, Outcome.UNDONE); // The end of the script rolls an open block back.
        open.add(statement);
        hasEscapedName |= SAVEPOINT_TAGS.contains(tag)
                && (head.contains("uescape") || head.getLast().contains("\\"));
        switch (tag) {
            case "SAVEPOINT" -> savepoints.add(new Savepoint(head.getLast(), statement));
            case "RELEASE" -> forgetFrom(indexOf(head.getLast()));
            case "ROLLBACK" -> {
                if (head.contains("to")) {
                    rollBackTo(indexOf(head.getLast()));
                } else {
                    end(Outcome.UNDONE);
                }
            }
            case "PREPARE TRANSACTION" -> end(Outcome.PREPARED);
            default -> {
                if (tag.equals("COMMIT") || !isInBlock) {
                    end(Outcome.COMMITTED);
                }
            }
        }
    }

    /** The statement has ended the script with an error. */
    void failed(int statement) {
        outcomes.set(statement, Outcome.FAILED);
    }

    /** The statement has ended the script, and its transaction may have committed. */
    void lost(int statement) {
        open.add(statement);
        end(Outcome.UNKNOWN);
    }

    /** The outcome of each statement if the script ends now. */
    List<Outcome> all() {
        return List.copyOf(outcomes);
    }

    /** Negative if that cannot be known, because a name may have Unicode escapes. */
    private int indexOf(String name) {
        return hasEscapedName
                ? -1
                : savepoints.stream().map(Savepoint::name).toList().lastIndexOf(name);
    }

    private void forgetFrom(int index) {
        savepoints.subList(Math.max(index, 0), savepoints.size()).clear();
    }

    private void rollBackTo(int index) {
        if (index < 0) {
            end(Outcome.UNKNOWN);
            return;
        }
        int first = savepoints.get(index).statement();
        open.subList(0, open.size() - 1).removeIf(statement -> statement > first);
        forgetFrom(index + 1);
    }

    private void end(Outcome outcome) {
        open.forEach(statement -> outcomes.set(statement, outcome));
        open.clear();
        savepoints.clear();
    }
}
