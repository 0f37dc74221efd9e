package io.omnisql.router.state;

import static java.util.Objects.requireNonNull;

import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Range;
import io.omnisql.router.catalog.Refusal;
import io.omnisql.router.statement.KeyLookup;
import io.omnisql.router.statement.Parameters;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Rejected;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets one session in a group keep the plans of prepared statements on one key. The guards refuse a generic plan, because it covers all
 * ranges. So the session prepares the statement once for each range, with that range's bounds in its {@link KeyLookup}. An INSERT needs no
 * bounds, because it finds its range only when it runs. The guards still decide.
 */
public final class RangePlans {
    /** Each plan takes some kilobytes in PostgreSQL. Further statements and ranges are planned at each execution. */
    static final int PLANS_MAX = 256;

    /** Only the router's names have this prefix. */
    public static final String PREFIX = "omnisql:plan:";

    private static final String ALLOW = PREFIX + "allow";
    private static final String ALLOW_SQL = "SELECT pg_catalog.set_config('plan_cache_mode', 'auto', true)";
    private static final Buffer ALLOW_GENERIC_PLAN =
            FrontendMessage.bind(ALLOW, List.of(), List.of(), List.of()).appendBuffer(FrontendMessage.execute(""));

    /** A request that is ready to run with a kept plan. */
    public interface Attempt {
        /** Returns false, without a trace, if the request must run as it is after all. */
        boolean run() throws IOException;
    }

    private record Key(Prepared statement, long range) {}

    /** A statement in the group, and the description of its rows under these settings. PostgreSQL refuses to run it with other columns. */
    private record Plan(String name, Buffer rows, Map<String, String> settings) {}

    private final Target target;
    private final Channel client;
    private final Map<Key, Plan> plans = new HashMap<>();
    private final RepeatedQueries repeated;
    private long layoutVersion;
    private long namesUsed;
    private boolean isAllowPrepared;

    RangePlans(Target target, Channel client) {
        this.target = target;
        this.client = client;
        this.repeated = new RepeatedQueries(target, client);
    }

    /** Makes the session ready for a request outside a block. Returns null if it must run as it is. */
    public @Nullable Attempt prepare(Request request, Layout layout, Map<String, String> settings) throws IOException {
        if (request.statement().needsEarlierSettings()) {
            return null;
        }
        if (request.statement().name().isEmpty()) {
            return repeated.prepare(request, layout, settings);
        }
        Plan plan = plan(request, layout, settings);
        return plan == null ? null : () -> run(request, plan, settings);
    }

    private @Nullable Plan plan(Request request, Layout layout, Map<String, String> settings) throws IOException {
        Prepared statement = request.statement();
        Parameters parameters = request.parameters();
        if (parameters == null || !statement.countRun(layout)) {
            return null;
        }
        KeyLookup lookup = statement.lookup();
        if (lookup == null) {
            allowGenericPlan(settings);
            target.prepare(statement);
            return new Plan(statement.name(), Target.NO_DATA, settings);
        }
        Range range = lookup.range(parameters);
        if (range == null || range.group() != target.group()) {
            return null;
        }
        if (layout.version() != layoutVersion) {
            plans.values().forEach(plan -> target.closeLater('S', plan.name));
            plans.clear();
            layoutVersion = layout.version();
        }
        allowGenericPlan(settings);
        var key = new Key(statement, range.id());
        Plan plan = plans.get(key);
        return plan != null || plans.size() == PLANS_MAX ? plan : define(key, lookup.within(range), settings);
    }

    /** Makes the session ready for {@link #runGeneric}. */
    void allowGenericPlan(Map<String, String> settings) throws IOException {
        target.settings().applyForGenericPlan(settings);
        if (!isAllowPrepared) {
            var _ = target.define(ALLOW, ALLOW_SQL, List.of());
            isAllowPrepared = true;
        }
    }

    /** Runs a request as the prepared statement with this name. */
    void runGeneric(Request request, String name) throws IOException {
        target.runAfter(target.settings().allowsGenericPlans() ? null : ALLOW_GENERIC_PLAN, request, name);
    }

    /** Whether keeping a plan may have caused this error or moved its position. Then the client's own text runs instead. */
    static boolean isOfPlan(Rejected error) {
        return Refusal.in(error.message()) != null || error.error().sqlState().matches("08P01|(0A|22|3F|42)...");
    }

    /** A name that no statement of the session has. */
    String newName() {
        return PREFIX + namesUsed++;
    }

    /** The statement, its triggers or its foreign keys may need further tables, whose ranges only a plan with the parameters excludes. */
    private boolean run(Request request, Plan plan, Map<String, String> settings) throws IOException {
        long start = client.position();
        boolean isDescribed = request.describes() && plan.settings.equals(settings);
        if (isDescribed) {
            client.write(Types.inFormats(plan.rows, requireNonNull(request.parameters())));
        }
        try {
            runGeneric(isDescribed ? request.described() : request, plan.name);
            return true;
        } catch (Rejected e) {
            if (Refusal.in(e.message()) == null) {
                throw e;
            }
            request.statement().giveUpPlan();
            if (!client.takeBack(start)) {
                throw e;
            }
            return false;
        }
    }

    private @Nullable Plan define(Key key, String sql, Map<String, String> settings) throws IOException {
        String name = newName();
        try {
            Prepared.Description description = target.define(name, sql, key.statement.types());
            key.statement.describe(description);
            plans.put(key, new Plan(name, description.rows(), settings));
        } catch (Rejected e) {
            if (!isOfPlan(e)) {
                throw e;
            }
            key.statement.giveUpPlan();
        } finally {
            if (!plans.containsKey(key)) {
                target.closeLater('S', name);
            }
        }
        return plans.get(key);
    }

    /** The client has closed this statement. */
    void forget(String statement) {
        plans.entrySet().removeIf(plan -> {
            boolean isOfStatement = plan.getKey().statement.name().equals(statement);
            if (isOfStatement) {
                target.closeLater('S', plan.getValue().name);
            }
            return isOfStatement;
        });
    }
}
