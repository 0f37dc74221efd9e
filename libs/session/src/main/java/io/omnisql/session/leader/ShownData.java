package io.omnisql.session.leader;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import java.util.Set;

/**
 * Knows whether PostgreSQL's answers tell something about the data or the locks, and so could be stale. The others need no lease: a client
 * of a leader without a majority can still set up its session, change its read level, cancel a statement and end its transaction.
 */
final class ShownData {
    /** Rows, the data of COPY and notices. */
    private static final String WITH_VALUES = "DdN";

    /** The tags of the commands that see no data. A COMMIT that has written is decided before it returns. */
    private static final Set<String> WITHOUT_DATA = Set.of(
            "SET",
            "RESET",
            "SHOW",
            "BEGIN",
            "START TRANSACTION",
            "SAVEPOINT",
            "RELEASE",
            "COMMIT",
            "ROLLBACK",
            "DEALLOCATE",
            "DEALLOCATE ALL",
            "DISCARD ALL",
            "DISCARD PLANS",
            "DISCARD SEQUENCES",
            "DISCARD TEMP");

    private boolean inCompletedCommands;
    private boolean inRunningCommand;

    void add(Frames answer) {
        if (answer.type() == 'C') {
            inCompletedCommands |= !WITHOUT_DATA.contains(Messages.text(answer.bytes(), Frames.HEADER_BYTES));
            inRunningCommand = false;
        } else if (answer.type() == 's' || answer.type() == 'V') {
            inCompletedCommands = true; // A suspended portal and a FunctionCall have no tag.
        } else {
            inRunningCommand |= WITH_VALUES.indexOf(answer.type()) >= 0 && !isAboutBlock(answer);
        }
    }

    /** The warning about a needless BEGIN, COMMIT or ROLLBACK (class 25). PostgreSQL sends it at once, before the command's tag. */
    private static boolean isAboutBlock(Frames answer) {
        return answer.type() == 'N'
                && answer.isFirst()
                && BackendMessage.sqlState(answer.bytes()).startsWith("25");
    }

    /** Whether the answers since the last call show data. */
    boolean take() {
        boolean isShown = inCompletedCommands || inRunningCommand;
        inCompletedCommands = false;
        inRunningCommand = false;
        return isShown;
    }
}
