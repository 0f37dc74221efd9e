package io.omnisql.router.execution;

import static java.util.Objects.requireNonNull;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.router.across.Across;
import io.omnisql.router.across.Gateway;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Refusal;
import io.omnisql.router.code.Feature;
import io.omnisql.router.code.Reach;
import io.omnisql.router.code.SettingChanges;
import io.omnisql.router.pushdown.FilteredCopy;
import io.omnisql.router.state.Prepared;
import io.omnisql.router.state.RangePlans;
import io.omnisql.router.state.Request;
import io.omnisql.router.state.SessionParameters;
import io.omnisql.router.state.Shared;
import io.omnisql.router.state.Target;
import io.omnisql.router.state.Targets;
import io.omnisql.router.statement.Action;
import io.omnisql.router.statement.Outline;
import io.omnisql.router.statement.QueryRelation;
import io.omnisql.router.statement.TableCopy;
import io.omnisql.router.statement.Tokens;
import io.omnisql.router.transaction.Blocks;
import io.omnisql.router.transaction.StatementSnapshot;
import io.omnisql.router.transaction.TransactionTime;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Rejected;
import io.omnisql.router.wire.Sql;
import io.omnisql.router.wire.Work;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/** Executes the statements of one client, each in the way of its {@link Action}, and keeps its prepared statements and cursors. */
public final class Dispatcher implements AutoCloseable {
    /** COPY of a table runs in group 1, so a table that can have rows elsewhere needs a query. */
    private static final String COLUMNS_FOR_QUERY = """
            SELECT coalesce(omnisql.columns(oid), '') FROM pg_catalog.pg_class WHERE oid = pg_catalog.to_regclass($1)
              AND (oid IN (SELECT relation FROM omnisql.sharded_table) OR relpersistence = 't' AND relkind = 'r' AND NOT relhassubclass)""";

    private final Shared shared;
    private final Targets targets;
    private final SessionParameters settings;
    private final Blocks blocks;
    private final Channel client;
    private final Across across;
    private final Direct direct;
    private final Everywhere everywhere;
    private final Commands commands;
    private final SetValue setValue;
    private final SetCommands setCommands;
    private final Dump dump;
    private final CreateAs createAs;
    private final ReferenceWrites referenceWrites;
    private final Map<String, Prepared> statements = new HashMap<>();
    private final Cursors cursors;
    private long statementBytes;

    /** For a client that has just logged in. */
    public Dispatcher(Shared shared, Gateway gateway, Targets targets, SessionParameters settings, Channel client) {
        this.shared = shared;
        this.targets = targets;
        this.settings = settings;
        this.client = client;
        targets.setDefaults(settings.ofStartup());
        this.blocks = new Blocks(shared, targets, settings, client, this::storeCursor);
        this.cursors = new Cursors(targets, blocks);
        this.across = new Across(shared, gateway, targets, settings, blocks, client);
        this.direct = new Direct(shared, targets, settings, blocks, client, across);
        this.everywhere = new Everywhere(shared, targets, settings, blocks, client);
        this.setValue = new SetValue(shared, targets, blocks, client, direct, everywhere);
        this.referenceWrites = new ReferenceWrites(shared, targets, settings, blocks, client);
        this.createAs = new CreateAs(this, settings, client, direct, everywhere, referenceWrites);
        this.setCommands = new SetCommands(shared, targets, settings, blocks, client);
        this.dump = new Dump(shared, targets, settings, blocks, client);
        this.commands = new Commands(shared.services(), targets, settings, blocks, client, everywhere);
    }

    /** The client's transaction blocks. */
    public Blocks blocks() {
        return blocks;
    }

    /** Runs a request, and writes its answer. {@code isLast} says whether the query string or the pipeline ends with it. */
    public void run(Request request, boolean isLast) throws IOException {
        Action action = request.statement().action();
        if (!isLast && action != Action.BEGIN && action != Action.COMMIT && action != Action.ROLLBACK) {
            blocks.beginImplicit();
        }
        if (blocks.status() == 'E') {
            controlBlock(request);
            return;
        }
        // In a single cluster, the key of any hint covers the whole query string.
        if (action != Action.BEGIN && blocks.isOpen() && !blocks.isExplicit() && request.idempotencyKey(null) != null) {
            throw Refusal.keyNeedsOneGroup();
        }
        if (dump.isOfSession(request) && dump.run(request)) {
            return;
        }
        // After LOCK has begun the groups' transactions, this would take a snapshot in only one of them.
        if (action == Action.DATA || action == Action.DEFINITION || action == Action.EVERYWHERE) {
            blocks.temporaryCode().refresh();
        }
        if (action == Action.DEFINITION
                || action == Action.MAINTENANCE
                || request.outline().has(0, "truncate")) {
            invalidateStatements(request.outline());
        }
        switch (actionOf(request)) {
            case BEGIN, COMMIT, ROLLBACK, SAVEPOINT, RELEASE, ROLLBACK_TO -> controlBlock(request);
            case TRANSACTION_MODE -> setTransaction(request);
            case SETTING -> set(request);
            case LOCAL -> holderOfSettings(request.outline()).run(request);
            case SHOW_IN_GROUP ->
                blocks.inGroup(targets.last()
                                .filter(Target::isInGroup)
                                .map(Target::group)
                                .orElse(Layout.FIRST_GROUP))
                        .run(request);
            case PREPARE -> prepareBySql(request);
            case DEALLOCATE -> deallocate(request);
            case DISCARD -> discard(request);
            case LISTEN -> listen(request);
            case UNLISTEN -> targets.listening().release(request);
            case CURSOR -> useCursor(request);
            case COMMAND -> commands.run(request);
            case DEFINITION, EVERYWHERE -> runEverywhere(request);
            case MAINTENANCE -> everywhere.maintain(request);
            case UNSUPPORTED ->
                throw Sql.unsupported(
                        "prepared transactions are not supported through a router", "Connect to a group for them.");
            case DATA -> runData(withQueryForCopy(resolved(request)));
        }
    }

    private void invalidateStatements(Outline command) {
        Set<String> names = command.words().stream().map(Outline.Word::text).collect(Collectors.toSet());
        statements
                .values()
                .forEach(each -> each.invalidate(names, shared.engine().code()));
    }

    private void followSettings(Prepared statement) throws IOException {
        if ((statement.action() == Action.DATA || statement.isOfSql())
                && blocks.status() != 'E'
                && statement.followSettings(settings.forServers())) {
            forgetInSessions(statement.name());
        }
    }

    private void controlBlock(Request request) throws IOException {
        blocks.run(request);
        if (request.statement().action() == Action.ROLLBACK_TO) {
            cursors.rolledBack();
        }
    }

    /** The arguments of set_config can need what the control session lacks: the client's functions, and the settings that confine it. */
    private Action actionOf(Request request) throws IOException {
        Action action = request.statement().action();
        if (action != Action.SETTING) {
            return action;
        }
        boolean needsSchema = !request.statement().traits().routines().isEmpty()
                && blocks.reachOf(request).callsStoredCode();
        boolean needsSettings =
                blocks.confinement().isPresent() && blocks.reachOf(request).callsInStatement("current_setting");
        return needsSchema || needsSettings ? Action.DATA : action;
    }

    private void set(Request request) throws IOException {
        if (blocks.isOpen()
                && request.outline().traits().kind() != Kind.SET
                && TransactionTime.isAskedBy(blocks.reachOf(request))) {
            blocks.runWithTime(request, targets.control(), setCommands::run);
        } else {
            setCommands.run(request);
        }
    }

    private void listen(Request request) throws IOException {
        var _ = settings.forServers(); // It refuses other encodings than that of the notifications.
        blocks.beginImplicit();
        targets.listening().listen(request);
    }

    private void setTransaction(Request request) throws IOException {
        if (request.outline().has(2, "snapshot")) {
            throw Sql.unsupported("a router cannot import a snapshot", "Read in one REPEATABLE READ transaction.");
        }
        blocks.run(request);
    }

    /** With a shard key, the group allows what concerns only temporary objects. */
    private void runEverywhere(Request request) throws IOException {
        if (request.outline().isAboutLargeObject()) {
            everywhere.runInFirstGroup(request);
            return;
        }
        if (createsFromQuery(request)) {
            return;
        }
        cursors.beforeDefinition();
        if (settings.tenant(shared.catalog().layout()) == null
                || request.outline().isAboutRoles()) {
            everywhere.run(request);
            blocks.begun().ifPresent(open -> open.time().followDefinition(request));
        } else {
            direct.run(request);
        }
    }

    /** Runs a statement that creates a permanent relation from a query. Returns false for any other. */
    private boolean createsFromQuery(Request request) throws IOException {
        if (request.outline().has(0, "explain")) {
            createAs.checkExplained(request);
        }
        Optional<QueryRelation> relation =
                CreateAs.relationOf(request).filter(each -> each.form() != QueryRelation.Form.TEMPORARY_TABLE);
        if (relation.isEmpty()) {
            return false;
        }
        if (settings.tenant(shared.catalog().layout()) != null) {
            if (!relation.get().explain().isEmpty()) { // The group's event triggers would not see it.
                throw Sql.unsupported(
                        "the new relation would reach only one group",
                        "Make it temporary, or reset omnisql.shard_key.");
            }
            return false;
        }
        cursors.beforeWrite();
        cursors.beforeDefinition();
        createAs.run(request, relation.get());
        return true;
    }

    void runData(Request request) throws IOException {
        if (createsFromQuery(request)) {
            return;
        }
        if (targets.listening().needsControl(request.outline(), blocks.reachOf(request))) {
            targets.control().run(request);
            if (!request.portal().isEmpty()) {
                cursors.opened(request.portal(), targets.control(), StatementSnapshot.none(), SettingChanges.NONE);
            }
            return;
        }
        if (request.outline().has(0, "declare")) {
            targets.heldCursors().checkName(request.outline().word(1).text());
        }
        if (!blocks.onlyReads(request)) {
            cursors.beforeWrite();
        }
        if (everywhere.isDefiningBlock(request)) {
            cursors.beforeDefinition();
            everywhere.runCodeBlock(request);
            return;
        }
        targets.setWriting(blocks.reachOf(request).mayWrite());
        try {
            long start = client.position();
            Target target = referenceWrites.run(
                    request, () -> SetValue.handles(request) ? setValue.run(request) : direct.run(request));
            followIds(request, target, start);
            noteNotifications(request, target);
            if (request.outline().has(0, "declare")) {
                cursors.opened(
                        request.outline().word(1).text(), target, across.handOverSnapshot(), SettingChanges.NONE);
            }
            if (!request.portal().isEmpty()) {
                cursors.opened(request.portal(), target, across.handOverSnapshot(), blocks.changesOf(request));
            }
        } catch (Rejected e) {
            checkExplainedExecute(request, e);
            throw e;
        } finally {
            targets.setWriting(false);
            across.handOverSnapshot().close();
        }
    }

    /** Only a plain EXECUTE prepares its statement in the server that runs it. */
    private void checkExplainedExecute(Request request, Rejected error) {
        if (request.outline().has(0, "explain")
                && error.error().sqlState().equals(SqlState.INVALID_SQL_STATEMENT_NAME)) {
            Tokens all = Tokens.of(request.statement().sql());
            if (statements.containsKey(Messages.raw(all.name(all.find("execute") + 1)))) {
                throw Sql.unsupported(
                        "EXPLAIN EXECUTE needs another server than that of its PREPARE",
                        "Explain the statement itself.");
            }
        }
    }

    /** Only the run shows which server's transaction id a statement has used. */
    private void followIds(Request request, Target target, long start) throws IOException {
        Reach reach = blocks.reachOf(request);
        try {
            blocks.begun().ifPresent(open -> {
                if (reach.has(Feature.TRANSACTION_ID) && target.isInGroup()) {
                    open.noteUseOfId(target.group());
                }
            });
        } catch (SqlFailure e) {
            client.takeBack(start);
            throw e;
        }
    }

    private void noteNotifications(Request request, Target target) throws IOException {
        if (request.outline().has(0, "notify") || blocks.reachOf(request).has(Feature.NOTIFY)) {
            targets.listening().noteNotifications();
            blocks.begun().ifPresent(open -> open.noteNotifications(target));
        }
    }

    private Request resolved(Request request) throws IOException {
        followSettings(request.statement());
        Outline outline = request.outline();
        if (outline.traits().kind() == Kind.COPY_IN) {
            byte[] sql = request.statement().sql();
            String hints = new String(sql, 0, outline.word(0).start(), StandardCharsets.UTF_8);
            return FilteredCopy.withoutFreeze(Tokens.of(sql))
                    .map(copy -> request.withText(hints + copy))
                    .orElse(request);
        }
        if (outline.traits().kind() != Kind.EXECUTE) {
            return request;
        }
        Prepared executed = statement(outline.traits().name());
        followSettings(executed);
        return request.executing(executed);
    }

    private Request withQueryForCopy(Request request) throws IOException {
        byte[] sql = request.statement().sql();
        Optional<TableCopy> copy = request.outline().has(0, "copy") ? TableCopy.of(Tokens.of(sql)) : Optional.empty();
        if (copy.isEmpty()) {
            return request;
        }
        String hints = new String(sql, 0, request.outline().word(0).start(), StandardCharsets.UTF_8);
        SessionParameters.Tenant tenant = settings.tenant(shared.catalog().layout());
        int group = tenant == null
                ? blocks.confinement().orElse(Layout.FIRST_GROUP)
                : tenant.range().group();
        return blocks
                .inGroup(group)
                .backend()
                .query(COLUMNS_FOR_QUERY, copy.get().table().toString())
                .stream()
                .map(columns -> request.withText(hints + copy.get().asQuery(columns.text(0))))
                .findAny()
                .orElse(request);
    }

    /** The control session lacks the settings of code that could not be copied. */
    private Target holderOfSettings(Outline outline) throws IOException {
        OptionalInt group = blocks.confinement();
        return group.isPresent()
                        && outline.has(0, "show")
                        && !outline.word(1).text().startsWith("omnisql")
                ? blocks.inGroup(group.getAsInt())
                : targets.control();
    }

    /** The session that would answer this query of the catalogs. In a failed block it is one that refuses it. */
    Target holderOfCatalogs(Prepared query) throws IOException {
        return blocks.status() == 'E' ? targets.control() : direct.describer(Request.simple(query));
    }

    /** Prepares a statement in some session, which checks and describes it. */
    public Prepared.Description describe(Prepared statement) throws IOException {
        if (statement.description() == null) {
            Request request = resolved(Request.simple(statement));
            Target target = switch (blocks.status() == 'E' ? Action.LOCAL : actionOf(request)) {
                case DATA, SHOW_IN_GROUP -> direct.describer(request);
                case DEFINITION ->
                    CreateAs.relationOf(request).isPresent() ? direct.describer(request) : targets.control();
                case CURSOR -> cursors.holder(statement.outline().lastName());
                default -> targets.control();
            };
            if (request.executed() != null) {
                target.prepare(request.executed());
            }
            if (statement.isOfSql()) {
                target.prepare(statement);
                return target.describe('S', statement.name());
            }
            target.prepare(statement);
        }
        return requireNonNull(statement.description());
    }

    /** The prepared statement with this name. Throws 26000 if there is none. */
    public Prepared statement(String name) {
        Prepared statement = statements.get(name);
        if (statement == null) {
            throw new SqlFailure(
                    SqlState.INVALID_SQL_STATEMENT_NAME,
                    "prepared statement \"" + Messages.utf8(name) + "\" does not exist");
        }
        return statement;
    }

    /** Throws if a statement has this name, or may get it. */
    public void checkFree(String name) {
        if (name.startsWith(RangePlans.PREFIX)) {
            throw new SqlFailure(
                    "42939", "names that begin with \"" + RangePlans.PREFIX + "\" are reserved for the router");
        }
        if (!name.isEmpty() && statements.containsKey(name)) {
            throw new SqlFailure("42P05", "prepared statement \"" + Messages.utf8(name) + "\" already exists");
        }
    }

    /** Keeps a prepared statement, in place of any with its name. */
    public void add(Prepared statement) throws IOException {
        followSettings(statement);
        forget(statement.name());
        statements.put(statement.name(), statement);
        statementBytes += statement.bytes();
    }

    /** Closes the prepared statement with this name, if there is one. */
    public void forget(String name) {
        Prepared statement = statements.remove(name);
        if (statement != null) {
            statementBytes -= statement.bytes();
            forgetInSessions(name);
        }
    }

    private void forgetInSessions(String name) {
        if (!name.isEmpty()) {
            targets.control().forget(name);
            targets.others().forEach(target -> target.forget(name));
        }
    }

    /** An estimate of the memory for all prepared statements. */
    public long statementBytes() {
        return statementBytes;
    }

    private void prepareBySql(Request request) throws IOException {
        Prepared defined = request.statement().defined();
        checkFree(defined.name());
        Target target = direct.describer(Request.simple(defined));
        target.run(request);
        add(defined);
        target.remember(defined);
    }

    private void deallocate(Request request) throws IOException {
        Outline outline = request.outline();
        Target control = targets.control();
        boolean isAll = outline.has(outline.words().size() - 1, "all");
        String name = outline.lastName();
        if (!isAll) { // A stand-in, so that the control session has something to deallocate.
            var _ = statement(name);
            control.prepare(new Prepared(name, new byte[0], List.of(), List.of()));
        }
        control.run(request);
        (isAll ? List.copyOf(statements.keySet()) : List.of(name))
                .stream().filter(each -> !each.isEmpty()).forEach(this::forget);
    }

    private void discard(Request request) throws IOException {
        targets.listening().release(request);
        if (request.outline().has(1, "all")) {
            targets.closeOthers();
            blocks.temporaryCode().clear();
            blocks.codeSettings().discard();
            cursors.clear();
            List.copyOf(statements.keySet()).stream()
                    .filter(name -> !name.isEmpty())
                    .forEach(this::forget);
            settings.changing(request.statement().traits());
        } else {
            if (request.outline().has(1, "plans")) {
                statements.values().forEach(Prepared::invalidate);
            }
            if (request.outline().has(1, "temp") || request.outline().has(1, "temporary")) {
                beforeDiscardTemp();
            }
            runInOpenSessions(request.statement());
        }
    }

    /** A rollback must bring the objects back, so their groups join the open block. */
    private void beforeDiscardTemp() throws IOException {
        if (blocks.isOpen()) {
            blocks.temporaryCode().refresh();
            for (int group : blocks.temporaryCode().groups()) {
                Map<String, String> wanted =
                        settings.forGroup(group, shared.catalog().layout());
                blocks.transaction().takeSnapshot(wanted, false);
                var _ = blocks.transaction().join(group, wanted);
            }
        }
        blocks.temporaryCode().mayChangeAnywhere(blocks.isOpen());
    }

    private void runInOpenSessions(Prepared statement) throws IOException {
        for (Target target : targets.others()) {
            if (target.isInGroup()) {
                blocks.inGroup(target.group()).runSilently(statement);
            }
        }
    }

    private void useCursor(Request request) throws IOException {
        Outline outline = request.outline();
        if (outline.has(0, "close") && outline.has(1, "all")) {
            targets.control().run(request);
            targets.engine().ifPresent(engine -> engine.backend().rollBack());
            targets.heldCursors().closeAll();
            runInOpenSessions(request.statement());
            cursors.clear();
            return;
        }
        if (outline.has(0, "close")) {
            runIn(cursors.holder(outline.lastName()), outline.lastName(), holder -> holder.run(request));
            cursors.closed(outline.lastName());
            return;
        }
        continueWith(outline.lastName(), holder -> {
            holder.run(request);
            if (!request.portal().isEmpty()) {
                cursors.opened(request.portal(), holder, StatementSnapshot.none(), SettingChanges.NONE);
            }
        });
    }

    /** Something for the session that has a cursor or a portal. */
    public interface CursorWork {
        void run(Target holder) throws IOException;
    }

    /** Works on the cursor or the portal with this name. */
    public void continueWith(String name, CursorWork work) throws IOException {
        blocks.begun().ifPresent(open -> open.scans().checkLocks(cursors.snapshot(name)));
        Target holder = cursors.holder(name);
        try {
            runIn(holder, name, work);
        } catch (Rejected e) {
            throw Cursors.explained(holder, e);
        }
    }

    private void runIn(Target target, String name, CursorWork work) throws IOException {
        if (blocks.status() == 'E') {
            throw new SqlFailure(
                    SqlState.IN_FAILED_SQL_TRANSACTION,
                    "current transaction is aborted, commands ignored until end of transaction block");
        }
        Work followed = () -> blocks.codeSettings().follow(target, cursors.changes(name), () -> work.run(target));
        if (target.isInGroup()) {
            var _ = blocks.inGroup(target.group());
            followed.run();
        } else if (blocks.isOpen()) {
            across.resume(target, cursors.isAfterWrite(name), cursors.snapshot(name), followed);
        } else {
            across.applySettings(target);
            work.run(target);
        }
    }

    private void storeCursor(String name, Target holder) throws IOException {
        across.resume(holder, cursors.isAfterWrite(name), cursors.snapshot(name), () -> across.store(holder));
    }

    /** Closes a portal in the session that has it. */
    public void closePortal(String name) {
        cursors.closePortal(name);
    }

    /** Cancels the running statement. Any thread may call it. */
    public void cancel() {
        targets.cancel();
        across.cancel();
    }

    /** See {@link Targets#isLost}. */
    public boolean isLost() {
        return targets.isLost();
    }

    @Override
    public void close() {
        targets.close();
        blocks.close();
        across.close();
        dump.close();
    }
}
