package io.omnisql.router.execution;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.router.across.Across;
import io.omnisql.router.across.ExhaustedSequences;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Refusal;
import io.omnisql.router.change.RoleWatch;
import io.omnisql.router.code.Feature;
import io.omnisql.router.code.Limits;
import io.omnisql.router.code.Reach;
import io.omnisql.router.code.SettingChanges;
import io.omnisql.router.code.TemporaryCode;
import io.omnisql.router.state.RangePlans;
import io.omnisql.router.state.Request;
import io.omnisql.router.state.SessionParameters;
import io.omnisql.router.state.Shared;
import io.omnisql.router.state.Target;
import io.omnisql.router.state.Targets;
import io.omnisql.router.statement.Action;
import io.omnisql.router.statement.KeyGuess;
import io.omnisql.router.statement.Outline;
import io.omnisql.router.transaction.Blocks;
import io.omnisql.router.transaction.Transaction;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Rejected;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Runs a statement unchanged in the group that probably has its rows. If that group's guards refuse it, they name another one. After two
 * refusals it is a statement across groups.
 */
final class Direct {
    private static final int ATTEMPTS_MAX = 10;

    /** Where a statement goes first. A pinned one must not run anywhere else. */
    private record Route(int group, Map<String, String> settings, boolean isPinned) {}

    private final Shared shared;
    private final Targets targets;
    private final SessionParameters settings;
    private final Blocks blocks;
    private final Channel client;
    private final Across across;
    private final QueriesAcross queriesAcross = new QueriesAcross();

    /** The search that has preceded the running statement, if any. */
    private @Nullable KeyedRetry search;

    /** The session in which the client has last called setseed, if any. */
    private @Nullable Target seeded;

    Direct(Shared shared, Targets targets, SessionParameters settings, Blocks blocks, Channel client, Across across) {
        this.shared = shared;
        this.targets = targets;
        this.settings = settings;
        this.blocks = blocks;
        this.client = client;
        this.across = across;
    }

    /** Returns the session that has run it. */
    @CanIgnoreReturnValue
    Target run(Request request) throws IOException {
        Layout layout = shared.catalog().layout();
        Route route = route(request, layout);
        Outline outline = request.outline();
        boolean hasShardKey = settings.tenant(layout) != null;
        if (hasShardKey) {
            SessionParameters.checkKeepsShardKey(blocks.changesOf(request));
        } else {
            Limits.checkSettings(blocks.reachOf(request), blocks.changesOf(request));
        }
        Limits.check(blocks.reachOf(request), hasShardKey);
        if (outline.traits().kind() == Kind.COPY_IN
                && !route.isPinned
                && request.effective().guess(layout) != null) {
            return across.run(request, shared.catalog().refresh());
        }
        // A procedure must not commit a part of its work before a guard refuses the rest.
        // Nor must a statement whose handler has caught the refusal.
        if ((outline.traits().kind() == Kind.OTHER && !hasShardKey)
                || blocks.reachOf(request).has(Feature.CATCH_GUARDS)) {
            blocks.beginImplicit();
        }
        String key = key(request);
        try {
            String sought = route.isPinned || blocks.isOpen() ? null : request.idempotencyKey(key);
            if (sought == null || KeyedRetry.hasFixedGroup(request, blocks.reachOf(request), layout)) {
                return run(request, layout, route, key);
            }
            return runAfterSearch(request, route, sought, key);
        } finally {
            if (key != null) {
                settings.clearIdempotencyKey();
            }
        }
    }

    /** Runs a statement of the open block in group 1 with these settings, and returns that session. A refused one leaves no trace. */
    Target tryInFirstGroup(Request request, Map<String, String> wanted) throws IOException {
        Route usual = route(request, shared.catalog().layout());
        if (usual.isPinned && usual.group != Layout.FIRST_GROUP) {
            throw Refusal.unsupported("the statement needs group 1, but runs in group " + usual.group);
        }
        Limits.checkSettings(blocks.reachOf(request), blocks.changesOf(request));
        Limits.check(blocks.reachOf(request), false);
        var _ = attempt(request, new Route(Layout.FIRST_GROUP, wanted, true), null);
        return targets.group(Layout.FIRST_GROUP);
    }

    /** A failover of group 1 ends the session that has the lock. So after a lost connection, the lock and the search are repeated too. */
    private Target runAfterSearch(Request request, Route route, String sought, @Nullable String key)
            throws IOException {
        long start = client.position();
        try {
            return searchAndRun(request, route, sought, key);
        } catch (IOException lost) {
            if (!client.takeBack(start)) {
                throw lost;
            }
            return searchAndRun(request, route, sought, key);
        } catch (SqlFailure first) {
            if (!first.error().sqlState().equals(SqlState.STATEMENT_COMPLETION_UNKNOWN) || !client.takeBack(start)) {
                throw first;
            }
            try {
                return searchAndRun(request, route, sought, key);
            } catch (IOException | SqlFailure second) {
                throw first; // The first attempt may have committed.
            }
        }
    }

    private Target searchAndRun(Request request, Route route, String sought, @Nullable String key) throws IOException {
        try (var retry = new KeyedRetry(targets, route.settings, sought)) {
            Layout layout = shared.catalog().refresh();
            int group = retry.holder(layout).orElse(route.group);
            search = retry;
            return run(request, layout, new Route(group, route.settings, false), key);
        } finally {
            search = null;
        }
    }

    /** The session's key, if it applies. A node would ignore any key in a block that the router has begun. */
    private @Nullable String key(Request request) throws IOException {
        if (request.outline().isPlainRead() || blocks.isExplicit()) {
            return null;
        }
        String key = settings.idempotencyKey();
        if (blocks.isOpen() && request.idempotencyKey(key) != null) {
            throw Refusal.keyNeedsOneGroup();
        }
        return key;
    }

    private Target run(Request request, Layout first, Route firstRoute, @Nullable String key) throws IOException {
        Layout layout = first;
        Route route = firstRoute;
        int refusals = 0;
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            Refusal refusal = attempt(request, route, key);
            if (refusal == null) {
                shared.counts().direct().increment();
                return targets.last().orElseThrow();
            }
            shared.counts().refused().increment();
            Layout newer = route.isPinned
                    ? shared.catalog().refresh()
                    : shared.catalog().atLeast(refusal.version());
            if (newer.version() > layout.version()) {
                layout = newer;
                route = route(request, layout);
                refusals = 0;
            } else if (refusal.owner() != route.group && maySetValuesAcross(request, layout)) {
                return across.run(request, layout);
            } else if (refusal.owner() != route.group && route.isPinned) {
                throw Refusal.unsupported("the statement needs rows of group %d, but runs in group %d"
                        .formatted(refusal.owner(), route.group));
            } else if (refusal.owner() != route.group
                    && (++refusals == 2
                            || queryOf(request, layout, route)
                                    .filter(queriesAcross::has)
                                    .isPresent())) {
                queryOf(request, layout, route).ifPresent(queriesAcross::add);
                if (key != null && request.idempotencyKey(key) != null) {
                    throw Refusal.keyNeedsOneGroup();
                }
                return across.run(request, layout);
            } else {
                route = new Route(refusal.owner(), route.settings, route.isPinned);
            }
        }
        throw Refusal.moved();
    }

    /** A block may have DDL that the layout lacks. */
    private Optional<QueriesAcross.Query> queryOf(Request request, Layout layout, Route route) throws IOException {
        return blocks.isOpen()
                ? Optional.empty()
                : QueriesAcross.Query.of(request, blocks.reachOf(request), layout, route.settings);
    }

    /** {@link SetValue} repeats the calls in group 1, so the statement must have made them all when it returns. */
    private boolean maySetValuesAcross(Request request, Layout layout) throws IOException {
        return SetValue.handles(request)
                && request.portal().isEmpty()
                && blocks.reachOf(request).onlySetsValues()
                && settings.tenant(layout) == null
                && blocks.confinement().isEmpty()
                && blocks.temporaryCode().groupFor(blocks.reachOf(request)).isEmpty();
    }

    /** Null if the statement may run in any group that has its rows. */
    private @Nullable Route pinnedRoute(Request request, Layout layout) throws IOException {
        Outline outline = request.outline();
        SessionParameters.Tenant tenant = settings.tenant(layout);
        // COPY of a table is not planned, so no guard would see it.
        boolean copiesTable = outline.has(0, "copy")
                && !outline.has(1, "(")
                && outline.traits().kind() != Kind.COPY_IN;
        if (copiesTable && outline.words().stream().anyMatch(word -> word.text().matches("t\\d+_r\\d+"))) {
            throw Sql.unsupported("a range cannot be copied by its own name", "Use COPY (SELECT ...) TO on its table.");
        }
        Reach reach = blocks.reachOf(request);
        if (outline.has(Outline.Mark.FIRST_GROUP) || copiesTable) {
            return new Route(Layout.FIRST_GROUP, settings.forServers(), true);
        }
        if (tenant != null) {
            if (tenant.range().group() != Layout.FIRST_GROUP
                    && reach.needsFirstSequences()
                    && !SetValue.handles(request)) {
                throw Refusal.unsupported("the statement needs the sequences of group 1, but runs in group "
                        + tenant.range().group());
            }
            return new Route(tenant.range().group(), tenant.settings(), true);
        }
        if (reach.needsFirstSequences() || reach.has(Feature.FIRST_GROUP)) {
            return new Route(Layout.FIRST_GROUP, settings.forServers(), true);
        }
        OptionalInt confinement = blocks.confinement();
        if (confinement.isPresent() || outline.has(Outline.Mark.LAST_VALUE)) {
            return new Route(confinement.orElse(targets.lastValues().group(reach)), settings.forServers(), true);
        }
        OptionalInt ofSeed = groupOfSeed(reach);
        return ofSeed.isPresent() ? new Route(ofSeed.getAsInt(), settings.forServers(), true) : null;
    }

    /** The only group that has the random values which the statement must get, if the client has chosen them. */
    private OptionalInt groupOfSeed(Reach reach) {
        return seeded != null && !seeded.backend().isClosed() && reach.has(Feature.RANDOM) && !reach.has(Feature.SEED)
                ? OptionalInt.of(seeded.group())
                : OptionalInt.empty();
    }

    private Route route(Request request, Layout layout) throws IOException {
        Route pinned = pinnedRoute(request, layout);
        OptionalInt ofTemporary = blocks.temporaryCode().groupFor(blocks.reachOf(request));
        if (pinned == null && ofTemporary.isPresent()) {
            pinned = new Route(ofTemporary.getAsInt(), settings.forServers(), true);
        }
        if (pinned != null) {
            if (ofTemporary.orElse(pinned.group) != pinned.group) {
                throw TemporaryCode.refusal();
            }
            if (blocks.confinement().orElse(pinned.group) != pinned.group) {
                throw Sql.unsupported(
                        "code of this session has changed settings, which group " + pinned.group + " would lack",
                        "Send SET as a statement of its own. DISCARD ALL lets the session use other groups again.");
            }
            if (groupOfSeed(blocks.reachOf(request)).orElse(pinned.group) != pinned.group) {
                throw Refusal.unsupported("the session has called setseed in another group than " + pinned.group);
            }
            return pinned;
        }
        Outline outline = request.outline();
        KeyGuess guess = request.effective().guess(layout);
        int group = guess == null
                ? Layout.FIRST_GROUP
                : guess.group(request.executed() == null ? request.parameters() : null);
        // The guess may be wrong, and any group can say so. But only the first group has the catalogs that clients
        // know.
        boolean fitsAnyGroup = guess != null || (outline.isPlainRead() && !outline.has(Outline.Mark.FROM));
        if (fitsAnyGroup && !shared.groups().isUp(group)) {
            group = layout.groups().stream()
                    .filter(shared.groups()::isUp)
                    .findFirst()
                    .orElse(group);
        }
        return new Route(group, settings.forServers(), false);
    }

    /** A session that can prepare the statement. All groups have the same schema. */
    Target describer(Request request) throws IOException {
        Route route = route(request, shared.catalog().layout());
        int group = route.group;
        Transaction open = blocks.begun().orElse(null);
        if (open != null && open.has(group)) {
            return join(open, request, route);
        }
        Target target = targets.group(group);
        target.settings().apply(route.settings);
        return target;
    }

    /** Returns null if the statement has run, and otherwise leaves no trace of it. */
    private @Nullable Refusal attempt(Request request, Route route, @Nullable String key) throws IOException {
        if (route.group != Layout.FIRST_GROUP && blocks.reachOf(request).mayLockReferenceRows()) {
            return new Refusal(Layout.FIRST_GROUP, 0);
        }
        long start = client.position();
        try {
            Target target = blocks.isOpen() ? runInBlock(request, route) : runAlone(request, route, key);
            targets.used(target);
            target.noteEffects(blocks.reachOf(request));
            seeded = blocks.reachOf(request).has(Feature.SEED) ? target : seeded;
            return null;
        } catch (Rejected e) {
            targets.lastValues().explain(e, route.group);
            Refusal refusal = Refusal.in(e.message());
            if (refusal == null
                    && route.group != Layout.FIRST_GROUP
                    && e.error().sqlState().equals(ExhaustedSequences.STATE)) {
                var _ = across.exhausted()
                        .add(e.error(), shared.catalog().layout().version());
                refusal = new Refusal(Layout.FIRST_GROUP, 0);
            }
            // In a pinned session a procedure may have committed something.
            boolean mayHaveCommitted =
                    !blocks.isOpen() && request.outline().traits().kind() == Kind.OTHER;
            if (refusal == null || mayHaveCommitted || !client.takeBack(start)) {
                throw e;
            }
            if (blocks.isOpen()) {
                blocks.transaction().undoAttempt(route.group);
            }
            return refusal;
        }
    }

    private Target runInBlock(Request request, Route route) throws IOException {
        Transaction transaction = blocks.transaction();
        if (request.outline().needsNoSnapshot() && transaction.isBeforeSnapshot()) {
            Target locking =
                    transaction.joinToLock(List.of(route.group), route.settings).getFirst();
            locking.run(request);
            return locking;
        }
        transaction.takeSnapshot(route.settings, false);
        boolean hasWork = transaction.has(route.group);
        Target target = join(transaction, request, route);
        before(request, target);
        if (hasWork) {
            transaction.beginAttempt(route.group);
        }
        blocks.codeSettings()
                .follow(
                        target,
                        blocks.changesOf(request),
                        () -> blocks.runWithTime(request, target, timed -> {
                            if (request.outline().traits().kind() == Kind.OTHER) {
                                runWithoutChangeOfRoles(target, timed, client);
                            } else {
                                target.run(timed);
                            }
                        }));
        return target;
    }

    private void before(Request request, Target target) throws IOException {
        Reach reach = blocks.reachOf(request);
        targets.lastValues().before(reach, target);
        if (request.statement().action() == Action.DEFINITION
                || reach.has(Feature.DEFINITION)
                || reach.has(Feature.COMPUTED_COMMAND)
                || CreateAs.relationOf(request).isPresent()) {
            blocks.temporaryCode().mayChangeIn(target.group(), target.backend());
        }
    }

    private Target join(Transaction transaction, Request request, Route route) throws IOException {
        return transaction.isSerializable()
                        && !route.isPinned
                        && request.outline().readsNoTable()
                        && !blocks.reachOf(request).callsStoredCode()
                ? transaction.joinWithoutRows(route.group, route.settings)
                : transaction.join(route.group, route.settings);
    }

    /** The event triggers that refuse other DDL in a DO or a CALL do not fire for roles, databases and REASSIGN OWNED. */
    static void runWithoutChangeOfRoles(Target target, Request request, Channel client) throws IOException {
        long start = client.position();
        var roles = new RoleWatch(target.backend());
        target.run(request);
        if (roles.hasSeenChange()) {
            client.takeBack(start);
            throw Sql.unsupported(
                    "a change of roles, owners or the database would reach only one group",
                    "Send it as a statement of its own.");
        }
    }

    private Target runAlone(Request request, Route route, @Nullable String key) throws IOException {
        SettingChanges changes = blocks.changesOf(request);
        for (int attempt = 1; ; attempt++) {
            long start = client.position();
            Target target = targets.group(route.group);
            targets.reviseIfWriting(route.group);
            boolean isSent = false;
            try {
                if (search != null) {
                    search.checkLock();
                }
                before(request, target);
                RangePlans plans = target.rangePlans();
                RangePlans.Attempt planned = key == null && changes.lasting().isEmpty()
                        ? plans.prepare(request, shared.catalog().layout(), route.settings)
                        : null;
                isSent = true;
                if (planned != null && planned.run()) {
                    return target;
                }
                isSent = false;
                target.settings()
                        .apply(
                                key == null
                                        ? route.settings
                                        : SessionParameters.with(route.settings, SessionParameters.KEY, key));
                isSent = true;
                blocks.codeSettings().follow(target, changes, () -> target.run(request));
                return target;
            } catch (IOException e) {
                boolean isRepeatable = !isSent || request.idempotencyKey(key) != null || blocks.onlyReads(request);
                if (!isRepeatable || search != null || attempt == 2 || !client.takeBack(start)) {
                    throw new SqlFailure(
                            blocks.onlyReads(request)
                                    ? SqlState.SERIALIZATION_FAILURE
                                    : SqlState.STATEMENT_COMPLETION_UNKNOWN,
                            "the connection to group " + route.group + " was lost: " + e.getMessage());
                }
            } finally {
                if (key != null) { // The node clears it.
                    target.settings().forget(List.of(SessionParameters.KEY));
                }
            }
        }
    }
}
