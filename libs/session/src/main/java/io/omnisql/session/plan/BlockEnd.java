package io.omnisql.session.plan;

import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import io.omnisql.session.request.Request;

/** The requests that end a transaction block. */
public final class BlockEnd {
    private BlockEnd() {}

    /** Whether the request is one COMMIT that leaves neither a block nor a prepared transaction. It has a {@link FixedAnswer}. */
    public static boolean isCommit(Request request) {
        return request.executed().size() == 1
                && request.mentioned().stream().allMatch(statement -> isPlain(statement, Kind.COMMIT))
                && request.isOneTransaction();
    }

    /** Whether the request runs a statement of this kind before it does anything else. A client that only prepares one may not run it. */
    public static boolean comesFirst(Request request, Kind kind) {
        return !request.executed().isEmpty()
                && request.executed().getFirst().kind() == kind
                && request.mentioned().getFirst().kind() == kind;
    }

    static boolean isPlain(Statement statement, Kind kind) {
        return statement.kind() == kind && !statement.has(Trait.CHAIN) && !statement.has(Trait.TWO_PHASE);
    }
}
