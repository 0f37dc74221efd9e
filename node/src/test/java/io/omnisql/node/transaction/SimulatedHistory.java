package io.omnisql.node.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.changes.Change;
import io.omnisql.node.changes.TransactionChanges;
import io.omnisql.node.changes.Value;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.TransactionEntry.EpochChange;
import io.omnisql.node.transaction.TransactionEntry.Transaction;
import io.omnisql.node.transaction.TransactionSimulationTest.Rule;
import io.omnisql.omnipaxos.simulation.SimulatedLog;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The database after each decided entry, and what clients were answered. The database has some counters; each write adds 1 to one. */
final class SimulatedHistory {
    static final int ROWS = 3;

    private final SimulatedLog<Command> log;
    private final Set<Rule> rules;
    private final List<State> states = new ArrayList<>();
    private final Set<RequestId> seen = new HashSet<>();
    private final Set<RequestId> effective = new HashSet<>();
    private final List<RequestId> committed = new ArrayList<>();
    private final List<RequestId> aborted = new ArrayList<>();
    private long requests;

    /** The content of a log entry. */
    sealed interface Command {
        RequestId requestId();
    }

    /** A statement entry: every node adds 1 to its own value of the row. */
    record Increment(RequestId requestId, int row) implements Command {}

    /** An entry of a {@link TransactionCoordinator}. */
    record Transactional(RequestId requestId, TransactionEntry entry) implements Command {}

    /** The database at an applied index. {@code isChanged} is false if the last entry was void or a duplicate. */
    record State(TransactionEpoch epoch, List<Integer> rows, boolean isChanged) {}

    /** The change of a transaction: the value that its executor has computed for a row. */
    record Update(int row, int value) {
        static Update of(Transaction transaction) {
            var change = (Change.Update) transaction.changes().changes().getFirst();
            return new Update(
                    change.table(), Integer.parseInt(((Value.Text) change.row().getFirst()).text()));
        }

        TransactionChanges changes() {
            var change = new Change.Update(row, List.of(), List.of(new Value.Text(Integer.toString(value))));
            return new TransactionChanges(List.of(), List.of(change));
        }
    }

    SimulatedHistory(SimulatedLog<Command> log, Set<Rule> rules) {
        this.log = log;
        this.rules = rules;
        states.add(new State(TransactionEpoch.FIRST, Collections.nCopies(ROWS, 0), false));
    }

    boolean follows(Rule rule) {
        return rules.contains(rule);
    }

    RequestId nextRequestId() {
        requests++;
        return new RequestId(0, 0, requests);
    }

    /** The database after this number of decided entries. Fails if one of them loses or doubles a write. */
    State at(int index) {
        while (states.size() <= index) {
            states.add(next(states.getLast(), log.command(states.size() - 1)));
        }
        return states.get(index);
    }

    private State next(State before, @Nullable Command command) {
        var unchanged = new State(before.epoch, before.rows, false);
        if (command == null || (!seen.add(command.requestId()) && follows(Rule.R16))) {
            return unchanged;
        }
        return switch (command) {
            case Increment(var id, int row)
            when !before.epoch.isTransactional() || !follows(Rule.R18) ->
                written(before, id, new Update(row, before.rows.get(row) + 1));
            case Transactional(var id, Transaction entry)
            when before.epoch.accepts(entry) || !follows(Rule.R13) -> written(before, id, Update.of(entry));
            case Transactional(var _, EpochChange change)
            when before.epoch.accepts(change) -> new State(change.next(), before.rows, true);
            default -> unchanged;
        };
    }

    private State written(State before, RequestId id, Update update) {
        int slot = states.size() - 1;
        assertThat(effective.add(id)).as("T1 slot %d repeats a write", slot).isTrue();
        assertThat(update.value).as("T2 slot %d overwrites a write", slot).isEqualTo(before.rows.get(update.row) + 1);
        List<Integer> rows = new ArrayList<>(before.rows);
        rows.set(update.row, update.value);
        return new State(before.epoch, rows, true);
    }

    void answered(RequestId id, TransactionOutcome outcome) {
        if (outcome instanceof TransactionOutcome.Committed) {
            committed.add(id);
        } else if (outcome instanceof TransactionOutcome.Aborted) {
            aborted.add(id);
        }
    }

    /** Compares all answers with the decided log. */
    void checkAnswers() {
        at(log.decidedIndex());
        assertThat(committed).as("T3 an acknowledged commit has no effect").allMatch(effective::contains);
        assertThat(aborted).as("T4 an aborted transaction has an effect").noneMatch(effective::contains);
    }
}
