package io.omnisql.router.across;

import static java.util.Objects.requireNonNull;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.router.code.Feature;
import io.omnisql.router.code.Reach;
import io.omnisql.router.engine.Engine;
import io.omnisql.router.pushdown.Analysis;
import io.omnisql.router.pushdown.CurrentTime;
import io.omnisql.router.pushdown.GatheredRows;
import io.omnisql.router.pushdown.QueueQuery;
import io.omnisql.router.pushdown.Select;
import io.omnisql.router.pushdown.SplitQuery;
import io.omnisql.router.pushdown.Upsert;
import io.omnisql.router.state.Request;
import io.omnisql.router.state.Shared;
import io.omnisql.router.state.Target;
import io.omnisql.router.state.Targets;
import io.omnisql.router.statement.Parameters;
import io.omnisql.router.statement.Tokens;
import io.omnisql.router.transaction.StatementSnapshot;
import io.omnisql.router.transaction.Transaction;
import io.omnisql.router.wire.Errors;
import io.omnisql.router.wire.Memory;
import io.omnisql.router.wire.Rejected;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Runs one statement across groups in the form that leaves most of the work to the groups. */
final class Pushdown implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(Pushdown.class);

    /** An estimate of the memory for the tokens and the rewritten texts, for each byte of a statement and its parameters. */
    private static final long COPIES = 12;

    private static final String DECLARE = "DECLARE omnisql_partial CURSOR FOR ";
    private static final String FETCH = "; FETCH ALL FROM omnisql_partial; CLOSE omnisql_partial";

    /** A session uses at most one of these threads at a time. */
    private static final Executor ANALYSES = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("analysis-", 1).daemon().factory());

    private final Shared shared;
    private final Targets targets;
    private final Relay relay;
    private final Engine.Copy copy;
    private final Request request;
    private final Map<String, String> forGroups;
    private final Target engine;
    private final Memory.Account memory;
    private final Tokens statement;
    private @Nullable CompletableFuture<Optional<SplitQuery>> earlySplit;
    private boolean wasSplit;

    Pushdown(
            Shared shared,
            Targets targets,
            Relay relay,
            Engine.Copy copy,
            Request request,
            Map<String, String> forGroups) {
        this.shared = shared;
        this.targets = targets;
        this.relay = relay;
        this.copy = copy;
        this.request = request;
        this.forGroups = forGroups;
        this.engine = targets.engine().orElseThrow();
        this.memory = shared.memory().new Account();
        byte[] sql = request.statement().sql();
        this.statement = Tokens.of(memory.add(COPIES * sql.length) ? sql : new byte[0]);
    }

    /**
     * Takes the transaction's snapshot. That needs only the groups, and the analysis of a query only the router's PostgreSQL, so another thread
     * does the analysis meanwhile. Both have ended when this returns or throws.
     */
    void takeSnapshot(Transaction transaction) {
        if (transaction.isBeforeSnapshot() && maySplit()) {
            earlySplit = CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return analyse();
                        } catch (IOException e) {
                            throw new CompletionException(e);
                        }
                    },
                    ANALYSES);
        }
        try {
            transaction.takeSnapshot(forGroups, true);
        } finally {
            if (earlySplit != null) {
                var _ = earlySplit.exceptionally(_ -> Optional.empty()).join();
            }
        }
    }

    /**
     * The relay must be accepting statements.
     *
     * @param checksRewrites whether a split query includes the check of {@link Transaction#checkNotRewritten}
     */
    void run(Reach reach, boolean checksRewrites) throws IOException {
        Request rewritten = rewritten(reach, checksRewrites);
        targets.checkNotCancelled();
        engine.run(rewritten);
    }

    /** Whether it has run as a split query. */
    boolean wasSplit() {
        return wasSplit;
    }

    @Override
    public void close() {
        memory.set(0);
    }

    private Request rewritten(Reach reach, boolean checksRewrites) throws IOException {
        if (reach.hasInStatement(Feature.NO_WAIT)) {
            checkConstants(statement);
            return lockQueued();
        }
        Optional<Upsert> upsert = Upsert.of(statement);
        if (upsert.isPresent()) {
            checkConstants(
                    upsert.get().hasParameters() ? statement : upsert.get().clause());
            return upsert(upsert.get().resolved(engine.backend(), reach));
        }
        Optional<SplitQuery> split = split();
        if (split.isPresent()) {
            GatheredRows rows = gather(split.get(), checksRewrites);
            if (rows.isComplete()) {
                shared.counts().split().increment();
                wasSplit = true;
                return request.withText(split.get().merge(), rows.arrays());
            }
        }
        return statement.hasAny(0, "select", "with", "insert", "update", "delete", "declare", "explain")
                ? CurrentTime.asSubqueries(statement).map(request::withText).orElse(request)
                : request;
    }

    /** Other sessions read this part of the statement, with the client's present settings. */
    private void checkConstants(Tokens part) {
        if (request.statement().needsEarlierSettings() && request.statement().needsEarlierSettings(part.toString())) {
            throw Sql.unsupported(
                    "across groups, the constants of this prepared statement would follow a later TimeZone, DateStyle or similar setting",
                    "Prepare it again, or pass them as parameters.");
        }
    }

    /** A split query asks every group that has ranges, whereas postgres_fdw may not need one that is down. */
    private boolean maySplit() {
        return request.outline().traits().kind() == Kind.READ
                && !request.statement().needsEarlierSettings()
                && Select.isCandidate(statement)
                && copy.layout().groups().stream().allMatch(shared.groups()::isUp);
    }

    private Optional<SplitQuery> split() throws IOException {
        if (earlySplit == null) {
            return maySplit() ? analyse() : Optional.empty();
        }
        if (earlySplit.isCompletedExceptionally() && earlySplit.exceptionNow() instanceof IOException lost) {
            throw lost;
        }
        return earlySplit.join();
    }

    private Optional<SplitQuery> analyse() throws IOException {
        try (Analysis analysis = analysis()) {
            Optional<Select> select = Select.of(inlined(statement, analysis), analysis, engine.backend());
            return select.isEmpty()
                    ? Optional.empty()
                    : SplitQuery.of(
                            select.get(), analysis.columns(statement.toString(), types()), copy.layout(), analysis);
        } catch (SqlFailure e) {
            LOG.debugf("A query is not split: cause=%s", e.getMessage());
            return Optional.empty();
        }
    }

    private GatheredRows gather(SplitQuery split, boolean checksRewrites) throws IOException {
        SortedMap<Integer, String> queries = split.partials();
        var settings = new HashMap<>(forGroups);
        if (split.restrictsKey()) {
            settings.put("constraint_exclusion", "on");
        }
        StatementSnapshot snapshot = relay.activity().snapshot();
        if (snapshot.covers(DECLARE)) {
            settings.put("cursor_tuple_fraction", "1");
        }
        Transaction transaction = relay.activity().transaction();
        SortedMap<Integer, Target> sessions = transaction.useAll(queries.keySet(), settings);
        Map<Integer, String> deferred = new HashMap<>();
        for (Map.Entry<Integer, Target> session : sessions.entrySet()) {
            deferred.put(
                    session.getKey(),
                    session.getValue().settings().applyOrDefer(transaction.withLockTimeout(settings)));
        }
        GatheredRows rows = split.newRows(memory::add);
        // DDL and moves lock tables in the order of the groups. Locks in all groups at once could deadlock with them.
        // The last group can lock by the query itself, unless the snapshot must follow the locks.
        for (int group : (snapshot.covers(DECLARE) ? queries : queries.headMap(queries.lastKey())).keySet()) {
            String locking = deferred.remove(group) + "SELECT FROM (" + queries.get(group) + ") AS locked WHERE false";
            gather(new TreeMap<>(Map.of(group, locking)), sessions, rows);
        }
        if (snapshot.covers(DECLARE)) {
            snapshot.take(shared.barrier(), transaction, settings);
            queries.replaceAll((_, query) ->
                    Messages.utf8(snapshot.opening(DECLARE + Messages.raw(query), Parameters.NONE)) + FETCH);
        }
        queries.replaceAll((group, query) ->
                deferred.getOrDefault(group, "") + query + (checksRewrites ? checkOf(split.tablesIn(group)) : ""));
        gather(queries, sessions, rows);
        return rows;
    }

    private static String checkOf(List<String> tables) {
        return "; SELECT omnisql.check_tables_not_rewritten(" + Sql.literal(Sql.array(tables)) + ")";
    }

    private void gather(SortedMap<Integer, String> queries, Map<Integer, Target> sessions, GatheredRows rows)
            throws IOException {
        targets.during(
                sessions.values(),
                () -> rows.gather(
                        queries, group -> requireNonNull(sessions.get(group)).backend()));
        if (!rows.errors().isEmpty()) {
            Map<Character, String> fields =
                    BackendMessage.fields(rows.errors().firstEntry().getValue());
            if (Across.REWRITTEN.equals(fields.get('M'))) {
                throw new SqlFailure(BackendMessage.toError(Errors.of(fields)));
            }
            fields.remove('P'); // The position is one in the partial query.
            throw new Rejected(relay.noted(Errors.of(fields), rows.errors().firstKey()));
        }
    }

    private Request upsert(Upsert upsert) throws IOException {
        if (!upsert.hasParameters()) {
            restoreClause(upsert);
            return request.withText(upsert.forEngine());
        }
        try (Analysis analysis = analysis()) {
            Upsert inlined = Upsert.of(inlined(upsert.statement(), analysis)).orElseThrow();
            restoreClause(inlined);
            return request.withText(inlined.forEngine(), List.of());
        }
    }

    private void restoreClause(Upsert upsert) {
        Set<Integer> begun = new HashSet<>();
        relay.rewriteBy((group, sql) -> {
            Optional<String> insert = upsert.forGroup(sql);
            if (insert.isPresent() && begun.add(group)) {
                relay.activity().transaction().beginAttempt(group);
            }
            return insert;
        });
    }

    private Request lockQueued() throws IOException {
        QueueQuery queue;
        try (Analysis analysis = analysis()) {
            queue = QueueQuery.of(inlined(statement, analysis), analysis, engine.backend());
        }
        GatheredRows rows = queue.newRows(memory::add);
        relay.rewriteBy((_, sql) -> queue.forGroup(sql));
        targets.during(List.of(engine), () -> rows.gatherInRouter(engine.backend(), queue.locking()));
        relay.rewriteBy(null);
        if (!rows.isComplete()) {
            throw QueueQuery.unsupported();
        }
        return queue.isInWrite()
                ? request.withText(queue.write(rows, engine.backend()), List.of())
                : request.withText(queue.answer(), rows.arrays());
    }

    private Analysis analysis() throws IOException {
        return shared.analyzer().begin(copy, targets.role(), forGroups);
    }

    private Tokens inlined(Tokens text, Analysis analysis) throws IOException {
        return analysis.inlined(text, types(), request.parameters(), bytes -> {
            if (!memory.add(COPIES * bytes)) {
                throw new SqlFailure(Errors.TOO_LARGE);
            }
        });
    }

    private List<Integer> types() {
        return request.statement().types().stream()
                .map(type -> shared.types().forServer(engine.site(), type))
                .toList();
    }
}
