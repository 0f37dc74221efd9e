package io.omnisql.router.transaction;

import org.jspecify.annotations.Nullable;

/** What a client does after a savepoint, or outside all savepoints. It tells later whether a ROLLBACK TO has undone that. */
public final class Subtransaction {
    static final Subtransaction TOP = new Subtransaction(null);

    private final @Nullable Subtransaction parent;
    private boolean isRolledBack;

    Subtransaction(@Nullable Subtransaction parent) {
        this.parent = parent;
    }

    void rollBack() {
        isRolledBack = true;
    }

    /** Whether it or one around it was rolled back. */
    public boolean isRolledBack() {
        for (Subtransaction each = this; each != null; each = each.parent) {
            if (each.isRolledBack) {
                return true;
            }
        }
        return false;
    }
}
