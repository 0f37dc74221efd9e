package io.omnisql.router.code;

/**
 * A text that runs as part of a statement.
 *
 * @param title its name in messages, such as "function total"
 * @param isOfShardedRows whether it runs for each row of a sharded table
 */
record Definition(Kind kind, String title, Usage usage, boolean isOfShardedRows) {
    enum Kind {
        STATEMENT,
        /** A function, a policy or a sequence. */
        EXPRESSION,
        VIEW,
        DEFAULT,
        /** A trigger that PostgreSQL runs at the end of the statement. */
        AFTER_TRIGGER,
        /** Any other trigger, a rule, or the action of a foreign key. */
        TRIGGER
    }

    /** Whether it runs in the group of the row, also in a statement across groups. */
    boolean isTrigger() {
        return kind == Kind.TRIGGER || kind == Kind.AFTER_TRIGGER;
    }

    /** Whether it would take the name of a range for that of its table. */
    boolean seesRangeName() {
        return isOfShardedRows && usage.has(Feature.TRIGGER_TABLE);
    }
}
