package io.omnisql.router.execution;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.catalog.HistoryEntry;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Modes;
import io.omnisql.router.change.CodeBlock;
import io.omnisql.router.change.RangeErrors;
import io.omnisql.router.change.SchemaChange;
import io.omnisql.router.change.SequenceBlocks;
import io.omnisql.router.change.UnvalidatedKeys;
import io.omnisql.router.code.Evaluation;
import io.omnisql.router.code.Feature;
import io.omnisql.router.code.Limits;
import io.omnisql.router.code.Reach;
import io.omnisql.router.reference.ReferenceTables;
import io.omnisql.router.state.Prepared;
import io.omnisql.router.state.Request;
import io.omnisql.router.state.SessionParameters;
import io.omnisql.router.state.Shared;
import io.omnisql.router.state.Target;
import io.omnisql.router.state.Targets;
import io.omnisql.router.statement.Action;
import io.omnisql.router.statement.Passwords;
import io.omnisql.router.statement.Tokens;
import io.omnisql.router.transaction.Blocks;
import io.omnisql.router.transaction.Transaction;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Rejected;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import io.omnisql.router.wire.Work;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Runs a statement with the same text in all groups, whose guards let it pass. The client gets the answer of the first. */
final class Everywhere {
    private static final String SETTINGS = HistoryEntry.SETTINGS.stream()
            .map(name -> "pg_catalog.current_setting('" + name + "')")
            .collect(Collectors.joining(", ", "SELECT ", ""));

    private static final String PROTECT = "SELECT omnisql.protect()";

    /** Runs DDL in group 1, and returns the statements for the other groups. */
    private interface Original {
        List<Prepared> run() throws IOException;
    }

    private final Shared shared;
    private final Targets targets;
    private final SessionParameters settings;
    private final Blocks blocks;
    private final Channel client;

    Everywhere(Shared shared, Targets targets, SessionParameters settings, Blocks blocks, Channel client) {
        this.shared = shared;
        this.targets = targets;
        this.settings = settings;
        this.blocks = blocks;
        this.client = client;
    }

    /** In one transaction. A definition also goes into the history. */
    void run(Request request) throws IOException {
        Optional<Request> plain = blocks.isOpen() ? Optional.empty() : ConcurrentIndex.plainFormOf(request);
        if (plain.isPresent() && request.outline().has(0, "create")) {
            createConcurrently(plain.get());
        } else {
            runAtomically(plain.orElse(request));
        }
    }

    /** For DDL of an object that neither the other groups nor the history have. */
    void runInFirstGroup(Request request) throws IOException {
        blocks.beginImplicit();
        blocks.transaction().join(Layout.FIRST_GROUP, unguarded()).run(request);
    }

    private void createConcurrently(Request plain) throws IOException {
        Evaluation.of(Tokens.of(plain.statement().sql()))
                .ifPresent(index -> index.check(shared.engine().code()));
        Map<String, String> forGroups = SessionParameters.with(unguarded(), Modes.GUARDS_CODE, "on");
        var index = new ConcurrentIndex(targets, forGroups, plain);
        long start = client.position();
        try {
            blocks.atomically(null, transaction -> {
                if (index.build(transaction)) {
                    runIn(
                            transaction
                                    .joinAll(transaction.change().layout().groups(), forGroups)
                                    .values(),
                            plain);
                } else {
                    client.write(plain.describes() ? Target.NO_DATA : Buffer.buffer());
                    client.write(Messages.message('C', Buffer.buffer("CREATE INDEX\0")));
                }
            });
        } catch (IOException | SqlFailure | Rejected e) {
            client.takeBack(start);
            index.discard();
            throw e;
        }
    }

    private void runAtomically(Request request) throws IOException {
        boolean isDefinition = request.statement().action() == Action.DEFINITION;
        // TRUNCATE must not meet a move, and can restart sequences.
        boolean changes = isDefinition || request.outline().has(0, "truncate");
        long start = client.position();
        try {
            blocks.atomically(null, transaction -> {
                Layout layout = changes
                        ? transaction.change().layout()
                        : shared.catalog().refresh();
                if (request.outline().needsNoSnapshot() && transaction.isBeforeSnapshot()) {
                    runIn(transaction.joinToLock(layout.groups(), unguarded()), request);
                    return;
                }
                SortedMap<Integer, Target> all =
                        join(transaction, layout, SessionParameters.with(unguarded(), Modes.GUARDS_CODE, "on"));
                checkEvaluation(request.statement(), all.firstEntry().getValue(), transaction);
                if (isDefinition) {
                    asWithoutRanges(request, transaction.change(), () -> define(all, request, transaction.change()));
                } else if (changes) {
                    asWithoutRanges(request, transaction.change(), () -> runIn(all.values(), request));
                } else {
                    runIn(all.values(), request);
                }
                if (changes) {
                    protect(all.values());
                }
            });
        } catch (Rejected e) {
            if (e.error().sqlState().equals("25001") && !blocks.isOpen()) {
                throw Sql.unsupported(
                        "a sharded database changes its schema in a transaction, but "
                                + e.error().message(),
                        "Leave CONCURRENTLY out. A sharded database has only the database omnisql.");
            }
            throw e;
        } catch (IOException | SqlFailure e) {
            client.takeBack(start);
            throw e;
        }
    }

    /** Runs DDL, and refuses it if it fails only because of ranges. */
    private void asWithoutRanges(Request request, SchemaChange change, Work work) throws IOException {
        var errors = new RangeErrors(change);
        try {
            work.run();
        } catch (Rejected | SqlFailure e) {
            SqlError error = e instanceof Rejected rejected ? rejected.error() : ((SqlFailure) e).error();
            if (RangeErrors.isSuspect(error)) {
                errors.check(step(request, targets.control().backend()), error);
            }
            throw e;
        }
    }

    private static void checkEvaluation(Prepared statement, Target first, Transaction transaction) throws IOException {
        Optional<Evaluation> evaluation = Evaluation.of(Tokens.of(statement.sql()));
        if (evaluation.isPresent() && evaluation.get().needsCheck(first.backend())) {
            evaluation.get().check(transaction.code());
        }
    }

    private void define(SortedMap<Integer, Target> all, Request request, SchemaChange change) throws IOException {
        Target first = all.firstEntry().getValue();
        Optional<Request> validated = request.outline().has(0, "alter")
                ? UnvalidatedKeys.validated(Tokens.of(request.statement().sql()), first.backend())
                        .map(request::withText)
                : Optional.empty();
        Request sent = validated.orElse(request);
        if (validated.isPresent()) {
            client.write(BackendMessage.warning(UnvalidatedKeys.WARNING));
        }
        try {
            spread(all, change, () -> {
                change.add(step(sent, first.backend()));
                first.run(sent);
                return List.of(sent.statement());
            });
        } catch (Rejected e) {
            validated.ifPresent(_ -> UnvalidatedKeys.explain(e.error()));
            throw e;
        } catch (SqlFailure e) {
            validated.ifPresent(_ -> UnvalidatedKeys.explain(e.error()));
            throw e;
        }
    }

    /** Gives the other groups and the history a definition whose effect group 1 already has, in the open block. */
    void repeatAfterFirstGroup(Request definition) throws IOException {
        SchemaChange change = blocks.transaction().change();
        SortedMap<Integer, Target> all = join(
                blocks.transaction(), change.layout(), SessionParameters.with(unguarded(), Modes.GUARDS_CODE, "on"));
        spread(all, change, () -> {
            change.add(step(definition, all.firstEntry().getValue().backend()));
            return List.of(definition.statement());
        });
        protect(all.values());
    }

    private void protect(Collection<Target> all) throws IOException {
        for (Target target : all) {
            target.backend().execute(PROTECT);
            targets.lastValues().afterDefinition(target);
        }
    }

    /** Whether it is a DO block for {@link #runCodeBlock}. Temporary objects belong to one group. */
    boolean isDefiningBlock(Request request) throws IOException {
        return request.outline().has(0, "do")
                && blocks.reachOf(request).hasInStatement(Feature.DEFINITION)
                && !blocks.reachOf(request).has(Feature.TEMPORARY)
                && Limits.allowsDefinitions(blocks.reachOf(request))
                && blocks.confinement().isEmpty()
                && settings.tenant(shared.catalog().layout()) == null;
    }

    /** Runs a DO block in group 1, and its DDL in the other groups. */
    void runCodeBlock(Request request) throws IOException {
        Reach reach = blocks.reachOf(request);
        Limits.check(reach, false);
        long start = client.position();
        try {
            blocks.atomically(null, transaction -> {
                SchemaChange change = transaction.change();
                Map<String, String> forDefinitions = SessionParameters.with(unguarded(), Modes.GUARDS_CODE, "on");
                SortedMap<Integer, Target> all = join(transaction, change.layout(), forDefinitions);
                Original inFirstGroup = () -> {
                    Target first = transaction.join(Layout.FIRST_GROUP, settings.forServers());
                    List<Prepared> definitions = record(first, request, reach, change);
                    var _ = transaction.join(Layout.FIRST_GROUP, forDefinitions);
                    for (Prepared definition : definitions) {
                        checkEvaluation(definition, first, transaction);
                    }
                    return definitions;
                };
                transaction.time().followInGroups(request, reach, List.of(Layout.FIRST_GROUP));
                asWithoutRanges(request, change, () -> spread(all, change, inFirstGroup));
                protect(all.values());
            });
        } catch (IOException | SqlFailure e) {
            client.takeBack(start);
            throw e;
        }
    }

    private List<Prepared> record(Target first, Request block, Reach reach, SchemaChange change) throws IOException {
        Map<String, String> used = step(block, first.backend()).settings();
        targets.lastValues().before(reach, first);
        CodeBlock.begin(first.backend(), used);
        Direct.runWithoutChangeOfRoles(first, block, client);
        first.noteEffects(reach);
        List<String> definitions = CodeBlock.end(first.backend());
        definitions.forEach(sql -> change.add(new HistoryEntry.Step(sql, used)));
        return definitions.stream().map(sql -> block.withText(sql).statement()).toList();
    }

    /** A new foreign key may need a reference table, whose rows the other groups must have before they check it. */
    private void spread(SortedMap<Integer, Target> all, SchemaChange change, Original original) throws IOException {
        Map<Integer, Backend> sessions = new TreeMap<>();
        all.forEach((group, target) -> sessions.put(group, target.backend()));
        var references = new ReferenceTables(shared.groups(), sessions, change::add);
        var sequences = new SequenceBlocks(List.copyOf(sessions.values()));
        List<Row> keys = references.keysToUnshared();
        String narrow = sequences.narrowSequences();
        List<Prepared> definitions = original.run();
        if (definitions.size() > 1 && !keys.containsAll(references.keysToUnshared())) {
            throw Sql.unsupported(
                    "a foreign key that needs a new reference table must be the only DDL of its DO block",
                    "Call omnisql.share_table first.");
        }
        ReferenceWrites.announce(references.shareForNewKeys(keys), client);
        for (Target target : all.tailMap(Layout.FIRST_GROUP + 1).values()) {
            for (int i = 0; i < definitions.size(); i++) {
                if (i > 0) { // The statement may read a table that the previous one has created.
                    target.backend().execute(PROTECT);
                }
                target.runSilently(definitions.get(i));
            }
        }
        references.reconcile();
        sequences.widen(narrow);
    }

    /** The sessions in all groups, in the order in which every transaction takes their locks. */
    SortedMap<Integer, Target> join(Transaction transaction, Layout layout) throws IOException {
        return join(transaction, layout, unguarded());
    }

    private static SortedMap<Integer, Target> join(
            Transaction transaction, Layout layout, Map<String, String> unguarded) throws IOException {
        SortedMap<Integer, Target> all = new TreeMap<>();
        for (int group : layout.groups()) {
            all.put(group, transaction.join(group, unguarded));
        }
        all.put(Layout.FIRST_GROUP, transaction.join(Layout.FIRST_GROUP, unguarded)); // Now with the lock timeout.
        return all;
    }

    /** One group after the other, each in its own transaction unless a block is open. */
    void maintain(Request request) throws IOException {
        if (blocks.isOpen()) {
            run(request);
            return;
        }
        List<Target> all = new ArrayList<>();
        for (int group : shared.catalog().refresh().groups()) {
            all.add(targets.group(group));
            all.getLast().settings().apply(unguarded());
        }
        long start = client.position();
        try {
            runIn(all, request);
        } catch (IOException | SqlFailure e) {
            client.takeBack(start);
            throw e;
        }
    }

    private Map<String, String> unguarded() throws IOException {
        return SessionParameters.with(settings.forServers(), Modes.MODE, Modes.SCHEMA);
    }

    private void runIn(Collection<Target> all, Request request) throws IOException {
        Iterator<Target> each = all.iterator();
        each.next().run(request);
        while (each.hasNext()) {
            each.next().runSilently(request.statement());
        }
    }

    /** The statement for the history, with the settings of this session. */
    static HistoryEntry.Step step(Request request, Backend session) throws IOException {
        Row values = session.execute(SETTINGS).getFirst();
        Map<String, String> used = new TreeMap<>();
        for (int i = 0; i < HistoryEntry.SETTINGS.size(); i++) {
            used.put(HistoryEntry.SETTINGS.get(i), values.text(i));
        }
        byte[] sql = request.statement().sql();
        return new HistoryEntry.Step(
                request.outline().isAboutRoles() ? Passwords.without(sql) : new String(sql, StandardCharsets.UTF_8),
                used);
    }
}
