package io.omnisql.router.state;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.router.code.Reach;
import io.omnisql.router.code.SchemaCode;
import io.omnisql.router.statement.Outline;
import io.omnisql.router.statement.Parameters;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One execution of a statement.
 *
 * @param parameters null for the simple protocol
 * @param portal its name in the server
 * @param describes whether the client gets a RowDescription in the extended protocol
 * @param rowsMax 0 for all
 * @param executed the statement that this EXECUTE names
 */
public record Request(
        Prepared statement,
        @Nullable Parameters parameters,
        String portal,
        boolean describes,
        int rowsMax,
        @Nullable Prepared executed) {

    /** An execution in the simple protocol. */
    public static Request simple(Prepared statement) {
        return new Request(statement, null, "", false, 0, null);
    }

    /** This request as an EXECUTE of that statement. */
    public Request executing(@Nullable Prepared named) {
        return new Request(statement, parameters, portal, describes, rowsMax, named);
    }

    /** This request with another text of the same kind, with the same parameters. */
    public Request withText(String sql) {
        return new Request(statement.rewritten(sql, statement.types()), parameters, portal, describes, rowsMax, null);
    }

    /** This request with another text of the same kind, and other parameters in text format. */
    public Request withText(String sql, List<Buffer> values) {
        if (parameters != null) {
            return new Request(
                    statement.rewritten(sql, List.of()),
                    parameters.withValues(values),
                    portal,
                    describes,
                    rowsMax,
                    null);
        }
        // Only queries have values. A simple one always gets its description.
        return values.isEmpty()
                ? withText(sql)
                : new Request(
                        statement.rewritten(sql, List.of()), Parameters.NONE.withValues(values), "", true, 0, null);
    }

    /** The rest of it, after the client has got the description. */
    public Request described() {
        return new Request(statement, parameters, portal, false, rowsMax, executed);
    }

    /** The statement that decides where the request runs. */
    public Prepared effective() {
        return executed == null ? statement : executed;
    }

    /** The arguments of an EXECUTE can call functions too. */
    public Reach reach(SchemaCode code) {
        return executed == null
                ? statement.reach(code)
                : code.reachOf((executed.text() + "\n;" + statement.text()).getBytes(StandardCharsets.ISO_8859_1));
    }

    /** The outline of the {@link #effective} statement. */
    public Outline outline() {
        return effective().outline();
    }

    /** The key of the statement's hint, or else that of the session. An empty hint stands for no key. */
    public @Nullable String idempotencyKey(@Nullable String ofSession) {
        String hint = statement.traits().hints().get(ClientSettings.IDEMPOTENCY_KEY);
        if (hint == null) {
            return ofSession;
        }
        return hint.isEmpty() ? null : Messages.utf8(hint);
    }
}
