package io.omnisql.node.http;

import io.omnisql.node.gateway.ReadLevel;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.WriteCommand.WriteStatement;
import io.omnisql.node.sql.Classification;
import io.omnisql.node.sql.EffectClassifier;
import io.omnisql.node.sql.SqlStatement;
import io.omnisql.node.sql.StatementClassifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Whether the statements of a request go through the log.
 *
 * @param statements one by one; a text with several statements is split
 * @param writes whether any statement must go through the log; then all of them do
 * @param asked the strictest read level that a statement's leading comment requests
 */
record StatementPlan(List<WriteStatement> statements, boolean writes, Optional<ReadLevel> asked) {

    static StatementPlan of(List<WriteStatement> given) throws RequestRefused {
        List<WriteStatement> statements = new ArrayList<>();
        boolean writes = false;
        Optional<ReadLevel> asked = Optional.empty();
        for (WriteStatement statement : given) {
            for (SqlStatement part : split(statement)) {
                Classification classification = StatementClassifier.classify(part);
                boolean isForLeader = classification instanceof Classification.Refused
                        && EffectClassifier.classify(part).needsTransaction();
                if (!isForLeader) {
                    check(classification);
                }
                writes |= isForLeader || StatementClassifier.isLogged(classification);
                asked = strictest(asked, part);
                statements.add(new WriteStatement(part, statement.parameters(), statement.resultFormats()));
                if (statements.size() > RequestReader.STATEMENTS_MAX) {
                    throw RequestRefused.malformed(
                            "a request has at most " + RequestReader.STATEMENTS_MAX + " statements");
                }
            }
        }
        return new StatementPlan(statements, writes, asked);
    }

    private static List<SqlStatement> split(WriteStatement statement) throws RequestRefused {
        List<SqlStatement> parts = statement.parts();
        if (parts.size() > 1 && !statement.parameters().isEmpty()) {
            throw new RequestRefused(SqlError.withHint(
                    "42601",
                    "a text with parameters must be one statement",
                    "Give several statements as statements: [{\"sql\": ..., \"parameters\": [...]}, ...]."));
        }
        return parts;
    }

    private static Optional<ReadLevel> strictest(Optional<ReadLevel> asked, SqlStatement statement)
            throws RequestRefused {
        String name = statement.hints().get("read_level");
        if (name == null) {
            return asked;
        }
        ReadLevel level = ReadLevel.parse(name)
                .orElseThrow(() -> RequestRefused.malformed("there is no read level \"" + name + "\""));
        return Optional.of(asked.filter(other -> other.compareTo(level) > 0).orElse(level));
    }

    private static void check(Classification classification) throws RequestRefused {
        switch (classification) {
            case Classification.Read read -> {}
            case Classification.Write write -> {}
            case Classification.Transactional transactional -> {}
            case Classification.Empty empty -> throw new RequestRefused(SqlError.of("42601", "a statement is empty"));
            case Classification.Refused(String sqlState, String reason, String hint) ->
                throw new RequestRefused(SqlError.withHint(sqlState, reason, hint));
            case Classification.TransactionControl control ->
                throw unsupported(
                        "a request cannot begin or end a transaction",
                        "All statements of one request are one transaction already.");
            case Classification.Session session ->
                throw unsupported(
                        "there is no session over HTTP that this statement could change",
                        "Give settings in the request's \"settings\", or use the SQL port.");
            case Classification.OmnisqlSetting setting ->
                throw unsupported(
                        "settings of OmniSQL are not given by statements over HTTP",
                        "Use read_level, max_staleness, not_before, timeout and idempotency_key of the request.");
            case Classification.Maintenance maintenance ->
                throw unsupported(
                        "maintenance commands are not supported over HTTP",
                        "Use the SQL port of the node that needs it.");
            case Classification.CopyOut copy ->
                throw unsupported("COPY is not possible over HTTP", "Use SELECT, or the SQL port.");
        }
    }

    private static RequestRefused unsupported(String message, String hint) {
        return new RequestRefused(SqlError.withHint("0A000", message, hint));
    }

    /** The read level to use when the request does not specify one. */
    ReadLevel level(ReadLevel standard) {
        return asked.orElse(standard);
    }
}
