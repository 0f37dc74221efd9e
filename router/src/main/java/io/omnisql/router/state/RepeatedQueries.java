package io.omnisql.router.state;

import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Range;
import io.omnisql.router.statement.KeyGuess;
import io.omnisql.router.statement.KeyLookup;
import io.omnisql.router.statement.Parameters;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Rejected;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Gives {@link RangePlans} to the queries by key that a client repeats in one group without preparing them. */
final class RepeatedQueries {
    private static final int QUERIES_MAX = 32;
    private static final int TEXT_BYTES_MAX = 2 << 10;
    private static final List<Integer> INTEGER = List.of(23);
    private static final List<Integer> BIGINT = List.of(20);

    private record Text(String sql, List<Integer> types) {}

    private static final class Query {
        private int runs;

        /** Null while it is not frequent, and after it has failed. */
        private @Nullable String name;
    }

    private final Target target;
    private final Channel client;

    /** The least recently used comes first. */
    private final LinkedHashMap<Text, Query> recent = new LinkedHashMap<>();

    private Map<String, String> parsedWith = Map.of();
    private long layoutVersion;

    RepeatedQueries(Target target, Channel client) {
        this.target = target;
        this.client = client;
    }

    /** As {@link RangePlans#prepare}, for a statement without a name. */
    RangePlans.@Nullable Attempt prepare(Request request, Layout layout, Map<String, String> settings)
            throws IOException {
        Prepared statement = request.statement();
        KeyGuess guess = isCandidate(statement) ? statement.guess(layout) : null;
        KeyLookup lookup = guess == null ? null : KeyLookup.ofUnprepared(statement.text(), statement.outline(), guess);
        if (guess == null || lookup == null) {
            return null;
        }
        String constant = guess.constant();
        Parameters parameters = parameters(request, constant);
        Range range = parameters == null ? null : lookup.range(parameters);
        if (range == null || range.group() != target.group()) {
            return null;
        }
        forgetIfChanged(layout, settings);
        var text = new Text(lookup.within(range), constant == null ? statement.types() : typeOf(constant));
        Query query = countRun(text, settings);
        String name = query.name;
        if (name == null) {
            return null;
        }
        target.rangePlans().allowGenericPlan(settings);
        Request bound = constant == null ? request : new Request(statement, parameters, "", true, 0, null);
        return () -> run(bound, query, name);
    }

    private static boolean isCandidate(Prepared statement) {
        return statement.outline().has(0, "select")
                && statement.outline().isPlainRead()
                && statement.traits().hints().isEmpty()
                && statement.types().size() <= 1
                && statement.sql().length <= TEXT_BYTES_MAX;
    }

    /** Only the constant of a simple query becomes a parameter, because a Bind has parameters and formats of its own. */
    private static @Nullable Parameters parameters(Request request, @Nullable String constant) {
        if (constant == null) {
            return request.parameters();
        }
        return request.parameters() == null ? Parameters.ofText(constant) : null;
    }

    private static List<Integer> typeOf(String constant) {
        return Long.parseLong(constant) <= Integer.MAX_VALUE ? INTEGER : BIGINT;
    }

    /** Some settings change how a text is parsed. And in another layout, a query that has failed gets another chance. */
    private void forgetIfChanged(Layout layout, Map<String, String> settings) {
        if (layout.version() != layoutVersion || !settings.equals(parsedWith)) {
            recent.values().forEach(this::close);
            recent.clear();
            layoutVersion = layout.version();
            parsedWith = settings;
        }
    }

    private Query countRun(Text text, Map<String, String> settings) throws IOException {
        Query query = recent.computeIfAbsent(text, _ -> new Query());
        recent.putLast(text, query);
        if (recent.size() > QUERIES_MAX) {
            close(recent.pollFirstEntry().getValue());
        }
        if (query.runs < Prepared.FREQUENT_RUNS && ++query.runs == Prepared.FREQUENT_RUNS) {
            target.rangePlans().allowGenericPlan(settings);
            define(query, text);
        }
        return query;
    }

    private void define(Query query, Text text) throws IOException {
        query.name = target.rangePlans().newName();
        try {
            if (!KeyLookup.isInteger(
                    target.define(query.name, text.sql, text.types).parameterType(1))) {
                close(query);
            }
        } catch (Rejected e) {
            giveUp(query, e);
        }
    }

    private boolean run(Request request, Query query, String name) throws IOException {
        long start = client.position();
        try {
            target.rangePlans().runGeneric(request, name);
            return true;
        } catch (Rejected e) {
            giveUp(query, e);
            if (!client.takeBack(start)) {
                throw e;
            }
            return false;
        }
    }

    /** Throws an error that must not cause a second run, such as a timeout. */
    private void giveUp(Query query, Rejected cause) {
        close(query);
        if (!RangePlans.isOfPlan(cause)) {
            query.runs = 0;
            throw cause;
        }
    }

    private void close(Query query) {
        if (query.name != null) {
            target.closeLater('S', query.name);
            query.name = null;
        }
    }
}
