package io.omnisql.node.api.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.omnisql.postgres.protocol.ErrorFields;
import io.omnisql.postgres.protocol.SqlError;
import org.jspecify.annotations.Nullable;

/** The response to a request that failed. */
record ErrorResponse(Outcome outcome, Problem error) implements ResponseBody {
    /** The field of an error that names a function in PostgreSQL's source code. The node's own errors do not have it. */
    private static final char ROUTINE = 'R';

    /** An error that OmniSQL reports. */
    static ErrorResponse of(Outcome outcome, SqlError error) {
        return new ErrorResponse(
                outcome,
                new Problem(error.sqlState(), error.message(), error.detail(), error.hint(), null, null, null));
    }

    /** An error of a session. The statement is named only if PostgreSQL has reported the error. */
    static ErrorResponse of(ErrorFields fields, int statementIndex) {
        return new ErrorResponse(
                Outcome.NOT_DONE,
                new Problem(
                        fields.sqlState(),
                        fields.message(),
                        fields.detail(),
                        fields.hint(),
                        fields.byCode().get('P'),
                        fields.byCode().get('n'),
                        fields.byCode().containsKey(ROUTINE) ? statementIndex : null));
    }

    /** What went wrong, in PostgreSQL's terms. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Problem(
            String sqlstate,
            String message,
            @Nullable String detail,
            @Nullable String hint,
            @Nullable String position,
            @Nullable String constraint,
            @JsonProperty("statement_index") @Nullable Integer statementIndex) {}
}
