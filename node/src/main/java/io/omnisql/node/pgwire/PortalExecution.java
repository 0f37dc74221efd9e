package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgprotocol.BackendMessage.TransactionStatus;
import io.omnisql.node.pgprotocol.FrontendMessage.Execute;
import io.omnisql.node.pgprotocol.SqlState;
import io.omnisql.node.pgwire.ClientSettings.InvalidSetting;
import io.omnisql.node.sql.Classification.OmnisqlSetting;
import io.omnisql.node.sql.Classification.Read;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Handles Execute outside transactions on the leader: through the log, or in the client's own session. Event loop only. */
final class PortalExecution {
    private static final SqlError NOT_BEHIND_WRITE = SqlError.withHint(
            SqlState.FEATURE_NOT_SUPPORTED,
            "a statement that was prepared by PREPARE cannot follow a write in one pipeline",
            "Send Sync before it.");

    static final SqlError NOT_IN_LOCAL_BLOCK = SqlError.withHint(
            SqlState.FEATURE_NOT_SUPPORTED,
            "this statement needs a transaction on the leader",
            "End the read-only transaction, and send Sync before the statement.");

    private final PgSession session;
    private final Unit unit;
    private final PreparedStatements names;

    PortalExecution(PgSession session, Unit unit, PreparedStatements names) {
        this.session = session;
        this.unit = unit;
        this.names = names;
    }

    void execute(Execute execute, ByteBuffer bytes) {
        Portal portal = names.portal(execute.portal());
        Classified statement = portal == null ? null : portal.statement();
        var call = new Call(execute, bytes, portal, statement);
        Prepared prepared = portal == null ? null : portal.prepared();
        if (prepared != null && prepared.needsLeaderSession()) {
            unit.fail(NOT_IN_LOCAL_BLOCK);
            return;
        }
        if (session.status() == TransactionStatus.FAILED) {
            unit.passExecute(call);
            return;
        }
        if ((portal == null || statement == null) && unit.isCapturing()) {
            unit.fail(portal == null ? noPortal(execute.portal()) : NOT_BEHIND_WRITE);
            return;
        }
        if (portal == null || statement == null) {
            unit.passExecute(call); // Prepared by SQL, or an unknown name: PostgreSQL decides.
            return;
        }
        try {
            executeKnown(call, portal, statement);
        } catch (InvalidSetting invalid) {
            unit.fail(invalid.error());
        }
    }

    private static SqlError noPortal(String name) {
        return SqlError.of(SqlState.INVALID_CURSOR_NAME, "portal \"" + name + "\" does not exist");
    }

    /** One Execute message. */
    record Call(
            Execute execute,
            ByteBuffer bytes,
            @Nullable Portal portal,
            @Nullable Classified statement) {}

    private void executeKnown(Call call, Portal portal, Classified statement) throws InvalidSetting {
        String shown = unit.isInBlock() ? null : ReportedSettings.shown(statement.shownSetting(), session);
        if (portal.result() != null && !unit.isCapturing()) {
            unit.goOn(portal, call.execute().rowsMax());
        } else if (isLogged(statement)) {
            capture(call, portal);
        } else if (unit.isCapturing()) {
            captureAlso(portal, statement, call.execute().rowsMax());
        } else if (shown != null) {
            unit.answer(Answers.shownValue(shown));
        } else if (statement.showsAppliedIndex()) {
            showAppliedIndex();
        } else {
            executeHere(call, statement);
        }
    }

    /** Whether it goes through the log. */
    boolean isLogged(Classified statement) {
        return statement.isLogged()
                || (statement.kind() instanceof Read read
                        && read.mayBeLogged()
                        && session.parts().knownWriters().contains(statement.sql()));
    }

    private void capture(Call call, Portal portal) {
        Classified statement = call.statement();
        if (unit.isInBlock() && statement != null && statement.isForLeaderOnly()) {
            unit.fail(WriteRefusals.onlyForLeader(statement));
        } else if (unit.isInBlock()) {
            unit.passExecute(call); // PostgreSQL refuses what it does not allow in a READ ONLY transaction.
        } else {
            unit.capture(portal, call.execute().rowsMax());
        }
    }

    private void captureAlso(Portal portal, Classified statement, int rowsMax) {
        if (statement.isLoggable()) {
            unit.capture(portal, rowsMax);
        } else {
            unit.fail(SqlError.withHint(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    statement.verb() + " cannot follow a write in one pipeline",
                    "Send Sync before it."));
        }
    }

    private void executeHere(Call call, Classified statement) throws InvalidSetting {
        if (statement.forgetsStatements()) {
            names.doubtAll();
        }
        session.router().ran(statement);
        if (statement.kind() instanceof OmnisqlSetting setting && setting.verb() != OmnisqlSetting.Verb.SHOW) {
            session.state().change(setting);
        }
        if (statement.isTransactionControl() || statement.setsLocally()) {
            unit.sawTransactionControl();
        }
        unit.passExecute(call); // A read has already waited for its read level before Bind.
    }

    private void showAppliedIndex() {
        session.hold();
        session.calls()
                .awaitAppliedIndex(session.state().settings())
                .compose(ignored -> session.backend().drain())
                .onSuccess(ignored -> {
                    if (!unit.isSkipping()) {
                        session.reply(
                                Answers.shownValue(Long.toString(session.calls().lastAppliedIndex())));
                    }
                    session.release();
                })
                .onFailure(session::broken);
    }
}
