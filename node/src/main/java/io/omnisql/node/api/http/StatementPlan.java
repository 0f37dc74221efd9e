package io.omnisql.node.api.http;

import io.omnisql.node.api.client.SqlWithParameters;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Classifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The pipeline that executes the statements of a request as exactly one transaction.
 *
 * @param pipeline the request's statements one by one, and those that the node adds before and after them
 * @param offset position of the request's first statement in the pipeline
 * @param count number of the request's statements
 * @param asked the strictest read level that a statement's leading comment requests
 */
record StatementPlan(List<SqlWithParameters> pipeline, int offset, int count, Optional<ReadLevel> asked) {
    private static final String HINT_MARK = "omnisql:";
    private static final Pattern LEVEL_HINT = Pattern.compile("(?i)\\bread_level=([^,\\s*]*)");

    /** Outside a transaction block, PostgreSQL refuses LOCK, and lets CALL and DO commit a part of the request. */
    private static final Set<String> NEED_A_BLOCK = Set.of("lock", "call", "do");

    /** Some of these, such as CREATE DATABASE, commit at once if they begin a pipeline. PostgreSQL refuses those in any other place. */
    private static final Set<String> MAY_COMMIT = Set.of("create", "alter", "drop");

    /** One statement of a text, the comments and white space before it, and its first tokens with words in lower case. */
    private record Part(String comments, String sql, List<String> head) {
        static Part of(byte[] text, Classifier.Span span) {
            return new Part(
                    new String(text, span.commentsStart(), span.start() - span.commentsStart(), StandardCharsets.UTF_8),
                    new String(text, span.start(), span.end() - span.start(), StandardCharsets.UTF_8),
                    span.head());
        }

        String verb() {
            return head.getFirst();
        }
    }

    /**
     * Splits texts with several statements, and refuses statements that need a session.
     *
     * @param hasKey whether the request has an idempotency key. The session then puts a block around it, and would ignore the key if the
     *     pipeline had one
     */
    static StatementPlan of(List<SqlWithParameters> given, boolean hasKey) throws RequestRefused {
        List<SqlWithParameters> statements = new ArrayList<>();
        List<String> verbs = new ArrayList<>();
        Optional<ReadLevel> asked = Optional.empty();
        for (SqlWithParameters statement : given) {
            for (Part part : split(statement, SqlCallReader.STATEMENTS_MAX - statements.size())) {
                check(part);
                asked = strictest(asked, part);
                statements.add(new SqlWithParameters(withoutHints(part), statement.parameters()));
                verbs.add(part.verb());
            }
        }
        int offset = 1;
        if (!hasKey && verbs.stream().anyMatch(NEED_A_BLOCK::contains)) {
            statements.addFirst(SqlWithParameters.of("BEGIN"));
            statements.addLast(SqlWithParameters.of("COMMIT"));
        } else if (verbs.size() > 1 && MAY_COMMIT.contains(verbs.getFirst())) {
            statements.addFirst(SqlWithParameters.of("SELECT"));
        } else {
            offset = 0;
        }
        return new StatementPlan(statements, offset, verbs.size(), asked);
    }

    /** Of the pipeline's results, those of the request's statements. */
    <T> List<T> requested(List<T> results) {
        return results.subList(offset, offset + count);
    }

    /** The statement that failed after this many of the pipeline had succeeded. A failure of the commit counts for the last one. */
    int failedIndex(int completed) {
        return Math.clamp((long) completed - offset, 0, count - 1);
    }

    private static List<Part> split(SqlWithParameters statement, int countMax) throws RequestRefused {
        byte[] text = statement.sql().getBytes(StandardCharsets.UTF_8);
        List<Part> parts = Classifier.split(text, countMax + 1).stream()
                .map(span -> Part.of(text, span))
                .toList();
        if (parts.isEmpty()) {
            throw new RequestRefused(SqlState.SYNTAX_ERROR, "a statement is empty");
        }
        if (parts.size() > countMax) {
            throw RequestRefused.malformed("a request has at most " + SqlCallReader.STATEMENTS_MAX + " statements");
        }
        if (parts.size() > 1 && !statement.parameters().isEmpty()) {
            throw new RequestRefused(SqlError.withHint(
                    SqlState.SYNTAX_ERROR,
                    "a text with parameters must be one statement",
                    "Give several statements as statements: [{\"sql\": ..., \"parameters\": [...]}, ...]."));
        }
        return parts;
    }

    private static Optional<ReadLevel> strictest(Optional<ReadLevel> asked, Part part) throws RequestRefused {
        int mark = part.comments.indexOf(HINT_MARK);
        Matcher hint = LEVEL_HINT.matcher(part.comments);
        if (mark < 0 || !hint.find(mark)) {
            return asked;
        }
        String name = hint.group(1);
        ReadLevel level = ReadLevel.parse(name)
                .orElseThrow(() -> RequestRefused.malformed("there is no read level \"" + name + "\""));
        return Optional.of(asked.filter(other -> other.compareTo(level) > 0).orElse(level));
    }

    /** A request has one read level, so the session must not follow the comments too. The positions in errors stay the same. */
    private static String withoutHints(Part part) {
        return part.comments.replace(HINT_MARK, "omnisql ") + part.sql;
    }

    /** PostgreSQL accepts only one statement in each message of a pipeline, so the first word decides what kind it is. */
    private static void check(Part part) throws RequestRefused {
        if (Set.of("set", "reset", "show").contains(part.verb()) && part.head().contains("omnisql")) {
            throw unsupported(
                    "settings of OmniSQL are not given by statements over HTTP",
                    "Use read_level, max_staleness, not_before, timeout and idempotency_key of the request.");
        }
        switch (part.verb()) {
            case "begin", "start", "commit", "end", "rollback", "abort", "savepoint", "release" ->
                throw unsupported(
                        "a request cannot begin or end a transaction",
                        "All statements of one request are one transaction already.");
            case "set",
                    "reset",
                    "discard",
                    "prepare",
                    "deallocate",
                    "declare",
                    "fetch",
                    "move",
                    "close",
                    "listen",
                    "unlisten" ->
                throw unsupported(
                        "there is no session over HTTP that this statement could change",
                        "Give settings in the request's \"settings\", or use the SQL port.");
            case "vacuum", "analyze", "analyse", "checkpoint", "reindex", "cluster", "repack" ->
                throw unsupported("maintenance commands are not supported over HTTP", "Use the SQL port.");
            case "copy" -> throw unsupported("COPY is not possible over HTTP", "Use SELECT, or the SQL port.");
            default -> {}
        }
    }

    private static RequestRefused unsupported(String message, String hint) {
        return new RequestRefused(SqlError.withHint(SqlState.FEATURE_NOT_SUPPORTED, message, hint));
    }
}
