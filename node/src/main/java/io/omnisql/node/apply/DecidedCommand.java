package io.omnisql.node.apply;

import io.omnisql.node.sql.CommandCodec;
import io.omnisql.node.sql.CommandEnvelope;
import io.omnisql.node.sql.MalformedCommand;
import io.omnisql.node.sql.ReplicatedCommand;
import io.omnisql.node.sql.ReplicatedStatement;
import io.omnisql.node.sql.ReplicatedStatement.Grouping;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.TransactionEntryCodec;
import io.omnisql.omnipaxos.Entry;
import java.util.ArrayList;
import java.util.List;

/** A command with its slot and its size in the log. */
record DecidedCommand(long slot, ReplicatedCommand command, int bytes) {
    /** Functions whose effect lasts longer than their statement, so that it could change other commands of the transaction. */
    private static final String[] LEAVING_TRACES = {"set_config", "setval"};

    /** Decodes the commands before the first entry that is not one: for example a stop sign or a transaction entry. */
    static List<DecidedCommand> decode(long from, List<Entry> entries) throws LocalFailureException {
        var commands = new ArrayList<DecidedCommand>(entries.size());
        long slot = from;
        for (Entry entry : entries) {
            if (!(entry instanceof Entry.Command(byte[] bytes))
                    || Resolution.of(bytes) != null
                    || ComparisonEntry.is(entry)
                    || TransactionEntryCodec.isTransactional(bytes)) {
                break;
            }
            try {
                commands.add(new DecidedCommand(slot, CommandCodec.decode(bytes), bytes.length));
            } catch (MalformedCommand e) {
                if (commands.isEmpty()) {
                    throw new LocalFailureException(
                            "The entry at slot " + slot + " cannot be decoded: " + e.getMessage());
                }
                break;
            }
            slot++;
        }
        return commands;
    }

    CommandEnvelope envelope() {
        return command.envelope();
    }

    RequestId requestId() {
        return command.envelope().requestId();
    }

    /**
     * Whether the command was planned before a DDL statement that precedes it in the log. The plan ensures that the command has the same
     * effect on all replicas; the DDL statement may have changed that.
     */
    boolean isPlannedBefore(long ddlIndex) {
        return envelope().plannedAtIndex() < ddlIndex;
    }

    /** Whether it may change the catalog. Everything that was read from the catalog must then be read again. */
    boolean changesCatalog() {
        for (ReplicatedStatement statement : command.statements()) {
            if (statement.group() == Grouping.ALONE) {
                return true;
            }
        }
        return false;
    }

    /** Whether it needs a transaction of its own. */
    boolean isAlone() {
        return changesCatalog() || leavesTraces();
    }

    private boolean leavesTraces() {
        for (ReplicatedStatement statement : command.statements()) {
            for (String name : LEAVING_TRACES) {
                if (mentions(statement.sql(), name)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean mentions(String sql, String name) {
        for (int at = 0; at <= sql.length() - name.length(); at++) {
            if (sql.regionMatches(true, at, name, 0, name.length())) {
                return true;
            }
        }
        return false;
    }
}
