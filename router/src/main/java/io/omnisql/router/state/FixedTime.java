package io.omnisql.router.state;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.server.Names;
import io.omnisql.router.code.Feature;
import io.omnisql.router.code.Reach;
import io.omnisql.router.code.StoredTimes;
import io.omnisql.router.statement.Action;
import io.omnisql.router.statement.QueryRelation;
import io.omnisql.router.statement.Rewrite;
import io.omnisql.router.statement.TimeCalls;
import io.omnisql.router.statement.Tokens;
import io.omnisql.router.wire.Errors;
import io.omnisql.router.wire.Rejected;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Runs a request with a constant in place of its {@link TimeCalls}. The client's prepared statements keep their texts. */
public final class FixedTime {
    /** The name of the copy of a prepared statement. Each run replaces it. */
    private static final String COPY = RangePlans.PREFIX + "time";

    private static final Pattern NOW = Pattern.compile("(?i)^e?'now'$");
    private static final Pattern CALL =
            Pattern.compile("(?i)'now'|\\b(?:now\"?\\s*+\\(|transaction_timestamp|current_time|localtime)");

    /** Runs a request in one session. */
    public interface Execution {
        void run(Request request) throws IOException;
    }

    private record Text(Prepared statement, Tokens tokens, TimeCalls calls) {
        static Text of(Prepared statement, Set<String> hidden) {
            Tokens tokens = Tokens.of(statement.sql());
            return new Text(statement, tokens, new TimeCalls(tokens, hidden));
        }

        /** {@code name} is the position of a prepared statement's name, or 0. */
        Rewrite fixedAt(Instant time, int name) {
            List<Rewrite.Change> changes = new ArrayList<>(calls.fixedAt(time));
            if (name > 0) {
                changes.add(Rewrite.Change.of(tokens, name, name + 1, Names.quoted(COPY)));
            }
            return new Rewrite(statement.sql(), changes);
        }

        Rewrite asCopyAt(Instant time) {
            return fixedAt(time, statement.isOfSql() ? 1 : 0);
        }
    }

    private final Request request;
    private final Text own;
    private final @Nullable Text executed;
    private final boolean keepsText;

    /** See {@link TimeCalls#TimeCalls} for {@code hidden}. */
    public FixedTime(Request request, Set<String> hidden) {
        this.request = request;
        this.own = Text.of(request.statement(), hidden);
        this.executed = request.executed() == null ? null : Text.of(request.effective(), hidden);
        this.keepsText = own.tokens.count("create", "materialized", "view") > 0;
    }

    /** Whether it is DDL, whose calls of the time run only later. */
    public static boolean isOnlyStored(Request request) {
        return request.statement().action() == Action.DEFINITION
                && relationOf(request).isEmpty();
    }

    private static Optional<QueryRelation> relationOf(Request request) {
        return QueryRelation.of(
                request.statement().outline(), request.statement().sql());
    }

    /** The number of calls that it would replace. */
    public int count() {
        return keepsText ? 0 : own.calls.count() + (executed == null ? 0 : executed.calls.count());
    }

    /** Whether it has ON CONFLICT. The groups run that clause, also for a statement across groups. */
    public boolean isUpsert() {
        return own.tokens.count("on", "conflict") > 0;
    }

    /** An upper bound of the size of the new texts. */
    public long bytesMax() {
        return request.statement().sql().length
                + (executed == null ? 0L : executed.statement.sql().length)
                + (count() + 2L) * TimeCalls.CONSTANT_BYTES_MAX;
    }

    /** Throws 0A000 if a string may give the time of the server beside the constants: as {@code 'now'}, or as dynamic SQL. */
    public void checkStrings(Reach reach) {
        Pattern time = reach.has(Feature.DYNAMIC) ? CALL : NOW;
        if (own.calls.hasString(time) || (executed != null && executed.calls.hasString(time))) {
            throw StoredTimes.refusal("the statement", "the time in one of its strings, which is from another server");
        }
    }

    /** The position of an error is that in the client's text. */
    public void run(Instant time, Execution execution) throws IOException {
        Rewrite text;
        Request fixed;
        if (executed != null && executed.calls.count() > 0) {
            text = own.fixedAt(time, nameOfExecuted());
            fixed = with(
                    own.statement.copy("", text.sql()),
                    executed.statement.copy(COPY, executed.asCopyAt(time).sql()));
        } else {
            text = own.asCopyAt(time);
            fixed = with(own.statement.copy(needsName(own.statement) ? COPY : "", text.sql()), request.executed());
        }
        try {
            execution.run(fixed);
        } catch (Rejected e) {
            Map<Character, String> fields = BackendMessage.fields(e.message());
            fields.computeIfPresent('P', (_, at) -> Integer.toString(text.originalPosition(Integer.parseInt(at))));
            throw fields.containsKey('P') ? new Rejected(Errors.of(fields)) : e;
        }
    }

    /** Its position in an EXECUTE, or in a CREATE TABLE AS EXECUTE. */
    private int nameOfExecuted() {
        return own.tokens.has(0, "execute") ? 1 : own.tokens.find("as", "execute") + 2;
    }

    /** Only a named statement is checked against the columns that the client knows. */
    private static boolean needsName(Prepared statement) {
        Prepared.Description description = statement.description();
        return statement.isOfSql() || (!statement.name().isEmpty() && description != null && description.hasRows());
    }

    private Request with(Prepared statement, @Nullable Prepared named) {
        return new Request(
                statement, request.parameters(), request.portal(), request.describes(), request.rowsMax(), named);
    }
}
