package io.omnisql.node.pgwire;

import io.omnisql.node.sql.StatementEffect;
import org.jspecify.annotations.Nullable;

/**
 * Keeps DO and CALL inside transaction blocks of the client's read-only session. Outside one, PostgreSQL lets them commit, and their next
 * transaction could write. PostgreSQL reports the status only after Sync, so this class follows the statements of a unit. Event loop only.
 */
final class BlockWatch {
    /** Null until a statement of the unit begins or ends a block. */
    private @Nullable Boolean isOpen;

    /**
     * Whether PostgreSQL may execute the statement next. If it fails, PostgreSQL skips the rest of the unit, so its success can be assumed.
     *
     * @param wasOpen whether PostgreSQL's last report showed a block
     */
    boolean admits(@Nullable Classified statement, boolean wasOpen) {
        if (statement == null) {
            return true;
        }
        StatementEffect effect = statement.effect();
        if (effect.beginsTransaction()) {
            isOpen = true;
        } else if (effect.endsTransaction() && !effect.chains()) {
            isOpen = false;
        }
        return (isOpen == null ? wasOpen : isOpen)
                || !statement.statement().tokens().isAny(0, "do", "call");
    }

    /** PostgreSQL has answered a Sync, and with it reported the status. */
    void reset() {
        isOpen = null;
    }
}
