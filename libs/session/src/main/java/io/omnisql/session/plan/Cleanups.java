package io.omnisql.session.plan;

import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.session.request.PreparedStatements;
import io.omnisql.session.request.Request;
import java.util.List;

/**
 * The requests with a {@link FixedAnswer}, which the node gives itself when the session has no backend. Drivers send them unasked and
 * discard the answer, so they must not fail, nor take the error that reports a lost transaction block.
 */
final class Cleanups {
    private Cleanups() {}

    /** Whether the request does nothing but free prepared statements of the session. */
    static boolean onlyFrees(Request request, PreparedStatements prepared) {
        boolean freesAny = !request.executed().isEmpty() || request.hasOnly("CHS");
        return freesAny
                && request.hasOnly("QPBDECHS")
                && request.mentioned().stream().allMatch(statement -> frees(statement, prepared));
    }

    /** Whether it only frees statements, is empty, prepares the end of a block, or rolls that back. */
    static boolean suitsLostBlock(Request request, PreparedStatements prepared) {
        List<Statement> executed = request.executed();
        boolean rollsBack = executed.size() == 1 && BlockEnd.isPlain(executed.getFirst(), Kind.ROLLBACK);
        return request.hasOnly("QPBDECHS")
                && request.mentioned().stream().allMatch(Cleanups::hasNoColumns)
                && (rollsBack
                        || executed.stream().allMatch(each -> each.equals(Statement.EMPTY) || frees(each, prepared)));
    }

    private static boolean frees(Statement statement, PreparedStatements prepared) {
        return statement.isDeallocation() && (statement.name().equals("all") || prepared.get(statement.name()) != null);
    }

    private static boolean hasNoColumns(Statement statement) {
        return statement.kind() == Kind.ROLLBACK || statement.kind() == Kind.COMMIT || statement.kind() == Kind.SESSION;
    }
}
