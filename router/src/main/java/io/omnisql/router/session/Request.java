package io.omnisql.router.session;

import io.omnisql.router.code.Reach;
import io.omnisql.router.code.StoredCode;
import io.omnisql.router.statement.Outline;
import io.omnisql.router.statement.Parameters;
import java.nio.charset.StandardCharsets;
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
record Request(
        Prepared statement,
        @Nullable Parameters parameters,
        String portal,
        boolean describes,
        int rowsMax,
        @Nullable Prepared executed) {

    static Request simple(Prepared statement) {
        return new Request(statement, null, "", false, 0, null);
    }

    Request executing(@Nullable Prepared named) {
        return new Request(statement, parameters, portal, describes, rowsMax, named);
    }

    /** The rest of it, after the client has got the description. */
    Request described() {
        return new Request(statement, parameters, portal, false, rowsMax, executed);
    }

    /** The statement that decides where the request runs. */
    Prepared effective() {
        return executed == null ? statement : executed;
    }

    /** The arguments of an EXECUTE can call functions too. */
    Reach reach(StoredCode code) {
        return executed == null
                ? statement.reach(code)
                : code.reachOf((executed.text() + "\n;" + statement.text()).getBytes(StandardCharsets.ISO_8859_1));
    }

    Outline outline() {
        return effective().outline();
    }
}
