package io.omnisql.session.execution;

import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.session.leader.Control;
import io.omnisql.session.plan.Plan;
import io.omnisql.session.plan.Site;
import io.omnisql.session.request.Errors;
import io.omnisql.session.request.Message;
import io.omnisql.session.request.Request;
import io.omnisql.session.server.Target;
import io.omnisql.session.state.StatementCopies;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the statements that one request uses, if its target has refused their copy. Their tables may have been locked or missing then,
 * or they need the role or the search path that the open transaction has set. Event loop only.
 */
final class RefusedStatements {
    private final StatementCopies copies;
    private final Request request;
    private final Target target;
    private final Set<String> tried = new HashSet<>();

    RefusedStatements(StatementCopies copies, Request request, Target target) {
        this.copies = copies;
        this.request = request;
        this.target = target;
    }

    /** The ErrorResponse for a refusal. Drivers prepare a statement again if the error names PostgreSQL's routine. */
    static Buffer response(SqlError error) {
        Buffer response = BackendMessage.error(error);
        return error.equals(Errors.RESULT_TYPE_CHANGED)
                ? Messages.end(response.getBuffer(0, response.length() - 1).appendString("RRevalidateCachedQuery\0\0"))
                : response;
    }

    Target target() {
        return target;
    }

    /** Tries the next statement; null if none is left. The result is the error with which the request would begin, if any. */
    @Nullable
    Future<Optional<SqlError>> prepareNext(Plan.Run run, boolean isInBlock) {
        Set<String> replaced = new HashSet<>();
        boolean isFirst = true;
        for (Message message : request.messages()) {
            if (isInBlock && mayPrecedeSnapshot(message)) {
                return null;
            }
            for (String name : message.usedStatements()) {
                if (!replaced.contains(name) && isDue(name)) {
                    return prepare(
                            run,
                            name,
                            isInBlock,
                            isFirst && message.statements().size() == 1);
                }
            }
            String changed = message.changedStatement();
            if (changed != null) {
                replaced.add(changed);
            }
            isFirst &= message.statements().isEmpty();
        }
        for (Statement statement : request.executed()) {
            if (statement.isDeallocation() && isDue(statement.name())) {
                return copies.prepareDeallocation(target, statement.name(), Target.callLimit(run.settings()))
                        .map(Optional.empty());
            }
        }
        return null;
    }

    /** A Parse takes the snapshot of its transaction, which a LOCK must precede. */
    private static boolean mayPrecedeSnapshot(Message message) {
        return message.executes() && message.statements().stream().anyMatch(each -> each.kind() == Kind.OTHER);
    }

    private boolean isDue(String name) {
        return copies.isRefusedAt(target, name) && tried.add(name);
    }

    /** A request that a standby answers with 26000 runs again on the primary. */
    private Future<Optional<SqlError>> prepare(Plan.Run run, String name, boolean isInBlock, boolean isFirst) {
        boolean isPrimary = run.site() == Site.LEADER;
        boolean needsMajority = run.settings().readLevel() != ReadLevel.LOCAL;
        Buffer start = isPrimary
                ? Control.Start.plain(needsMajority, run.settings().timeout()).encode()
                : Buffer.buffer();
        return copies.prepareAgain(target, name, start, isInBlock, Target.callLimit(run.settings()))
                .map(error -> error.or(() -> Optional.of(Errors.RESULT_TYPE_CHANGED))
                        .filter(_ -> isFirst && isPrimary && copies.isRefusedAt(target, name)));
    }
}
