package io.omnisql.router.across;

import static java.util.Objects.requireNonNull;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.catalog.Refusal;
import io.omnisql.router.snapshot.CommitBarrier;
import io.omnisql.router.state.Target;
import io.omnisql.router.statement.Parameters;
import io.omnisql.router.transaction.Scans;
import io.omnisql.router.transaction.StatementSnapshot;
import io.omnisql.router.transaction.Transaction;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Errors;
import io.omnisql.router.wire.Rejected;
import io.omnisql.router.wire.Sql;
import io.omnisql.router.wire.Work;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Passes the statements of postgres_fdw to the sessions of one client in the groups. Only the router begins and ends transactions there,
 * so the statements of postgres_fdw for that get an answer without effect.
 */
final class Relay {
    private static final int STATEMENT_BYTES_MAX = 16 << 20;
    private static final int UNNAMED_BIND_BYTES = Frames.HEADER_BYTES + 2;
    private static final Pattern IGNORED =
            Pattern.compile("(SET|START TRANSACTION|COMMIT TRANSACTION|ABORT TRANSACTION|DEALLOCATE)\\b.*");
    private static final Pattern OUTERMOST_SAVEPOINT =
            Pattern.compile("(ROLLBACK TO SAVEPOINT s2; )?(RELEASE )?SAVEPOINT s2");
    private static final Pattern CURSOR =
            Pattern.compile("^(DECLARE|FETCH \\d+ FROM|CLOSE|MOVE BACKWARD ALL IN) (c\\d+)");
    private static final Set<String> NO_ROW = Set.of("UPDATE 0", "DELETE 0");
    private static final String VALUES = ") VALUES (";

    /** The statement of the client that is running. */
    record Activity(
            Transaction transaction,
            Map<String, String> settings,
            OwnWrites writes,
            OwnIds ids,
            StatementSnapshot snapshot,
            Map<String, Target> prepared,
            Notices notices) {
        Activity(
                Transaction transaction,
                Map<String, String> settings,
                OwnWrites writes,
                OwnIds ids,
                StatementSnapshot snapshot) {
            this(transaction, settings, writes, ids, snapshot, new HashMap<>(), new Notices());
        }
    }

    /** Changes statements of postgres_fdw. */
    interface Rewrite {
        /** The statement that this group is about to get instead, if any. */
        Optional<String> apply(int group, String sql) throws IOException;
    }

    private final CommitBarrier barrier;
    private final Channel client;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable Activity activity;
    private final Map<Target, Long> transactionsOfSessions = new WeakHashMap<>();
    private long transactions;
    private long transactionNumber;
    private volatile @Nullable Rewrite rewrite;
    private volatile @Nullable Backend busy;
    private volatile boolean isInOwnSavepoint;
    private volatile boolean hasOldMap;
    private volatile @Nullable Buffer ownError;
    private volatile Map<Character, String> groupError = Map.of();

    Relay(CommitBarrier barrier, Channel client) {
        this.barrier = barrier;
        this.client = client;
    }

    /** Runs something in the router's PostgreSQL, and meanwhile accepts its statements. */
    void during(Activity current, Work work) throws IOException {
        rewrite = null;
        hasOldMap = false;
        ownError = null;
        groupError = Map.of();
        set(current);
        try {
            work.run();
        } finally {
            set(null);
            current.writes.close();
            current.prepared.forEach((name, target) -> target.closeLater('S', name));
            current.notices.passTo(client);
        }
        Buffer caught = ownError;
        if (caught != null) { // A function of the client has caught it, and gone on with a wrong result.
            throw new Rejected(caught);
        }
    }

    /** Runs in a savepoint of the router's PostgreSQL, whose cursors then survive an error. In the groups, a savepoint of the client does that. */
    void inSavepoint(Backend engine, Work work) throws IOException {
        engine.execute("SAVEPOINT statement");
        isInOwnSavepoint = true;
        try {
            work.run();
        } finally {
            endSavepoint(engine);
        }
    }

    private void endSavepoint(Backend engine) throws IOException {
        try {
            if (!engine.isClosed()) {
                engine.execute((engine.status() == 'E' ? "ROLLBACK TO statement; " : "") + "RELEASE statement");
            }
        } finally {
            isInOwnSavepoint = false;
        }
    }

    /** Only for the work of {@link #during}. */
    Activity activity() {
        return requireNonNull(activity);
    }

    /** Applies to the rest of the activity. */
    void rewriteBy(@Nullable Rewrite next) {
        rewrite = next;
    }

    private void set(@Nullable Activity next) {
        lock.lock();
        try {
            activity = next;
        } finally {
            lock.unlock();
        }
    }

    /** Each transaction of the router's PostgreSQL reuses cursor names. A group's transaction can last longer, so the names need a prefix. */
    void beginTransaction(Target engine) {
        transactionsOfSessions.put(engine, ++transactions);
    }

    /** The next activities are those of this session of the router's PostgreSQL. */
    void listenTo(Target engine) {
        transactionNumber = transactionsOfSessions.getOrDefault(engine, 0L);
    }

    /** Whether the error that has ended the last activity came from here. Its code may have caught earlier ones. */
    boolean hasRaised(Rejected error) {
        return ownError != null || isOfGroup(error);
    }

    private boolean isOfGroup(Rejected error) {
        return Objects.equals(BackendMessage.fields(error.message()).get('M'), groupError.get('M'));
    }

    /** Whether the last activity got an error which one PostgreSQL would not have raised. */
    boolean hasOwnError() {
        return ownError != null;
    }

    /** Whether it named a range that has moved. */
    boolean hasOldMap() {
        return hasOldMap;
    }

    /** postgres_fdw repeats the error of a group without the fields that name its schema, table, column, type and constraint. */
    Rejected withFieldsOfGroup(Rejected repeated) {
        if (!isOfGroup(repeated)) {
            return repeated;
        }
        Map<Character, String> fields = BackendMessage.fields(repeated.message());
        groupError.forEach((code, text) -> {
            if ("stcdn".indexOf(code) >= 0) {
                fields.put(code, text);
            }
        });
        return new Rejected(Errors.of(fields));
    }

    void cancel() {
        Backend running = busy;
        if (running != null) {
            running.cancel();
        }
    }

    /** Serves one connection of postgres_fdw until it closes. */
    void serve(Channel fdw, int group) throws IOException {
        for (char type = fdw.next(); type != 'X'; type = fdw.next()) {
            if (type != 'B' && fdw.size() > STATEMENT_BYTES_MAX) {
                throw new IOException("the statement for a group is too long");
            }
            lock.lock();
            try {
                fdw.write(BackendMessage.ready(answer(fdw, type, group)));
            } finally {
                lock.unlock();
            }
            fdw.flush();
        }
    }

    /** Returns the status of the transaction as postgres_fdw expects it. */
    private char answer(Channel fdw, char type, int group) throws IOException {
        Buffer first = type == 'B' ? null : fdw.message();
        String name = first == null || type == 'Q' ? "" : Messages.text(first, Frames.HEADER_BYTES);
        int start = Frames.HEADER_BYTES + (type == 'Q' ? 0 : name.length() + 1);
        String sql = first == null ? "" : Messages.text(first, start);
        if (type == 'Q' && isIgnored(sql)) {
            return ignore(fdw, sql);
        }
        if (sql.startsWith(OwnIds.QUESTION) && activity != null) {
            skipRequest(fdw, type);
            return answerAboutIds(fdw, sql);
        }
        Target target;
        OwnWrites.Admitted admitted;
        String sent;
        boolean locks =
                sql.startsWith("DECLARE ") && OwnWrites.LOCKS.matcher(sql).find();
        try {
            if (type == 'Q' && sql.startsWith("DECLARE ")) { // postgres_fdw opens all other cursors by Parse and Bind.
                throw Sql.unsupported("ANALYZE cannot run across groups", "Send it as a statement of its own.");
            }
            target = admit(group, name, sql);
            admitted = activity().writes.admit(activity(), target, sql, !name.isEmpty());
            sent = activity().ids.forGroup(target, name, forGroup(group, admitted.sql()));
            if (locks) {
                scans().addLocking(cursorIn(sql), activity().snapshot);
            }
        } catch (IOException | SqlFailure e) {
            skipRequest(fdw, type);
            return fail(fdw, e);
        }
        if (sql.startsWith("CLOSE ") || sql.startsWith("FETCH ")) {
            return useCursor(fdw, target, cursorIn(sql), sent);
        }
        if (admitted.snapshot().covers(sql) || (sql.startsWith("DECLARE ") && !locks && keepsScans())) {
            return declare(fdw, target, cursorIn(sql), sent, admitted.snapshot());
        }
        return forward(fdw, target, type, first == null ? null : replaced(first, start, sql, sent));
    }

    private char answerAboutIds(Channel fdw, String question) throws IOException {
        boolean isAccepted;
        try {
            isAccepted = activity().ids.accepts(question);
        } catch (IOException | SqlFailure e) {
            return fail(fdw, e);
        }
        fdw.write(Messages.message('C', Buffer.buffer(isAccepted ? "DELETE 1\0" : "DELETE 0\0")));
        return 'T';
    }

    /** Passes a request and its answer on. Without {@code first}, its first message is still unread. */
    private char forward(Channel fdw, Target target, char type, @Nullable Buffer first) throws IOException {
        Backend backend = target.backend();
        boolean isForwarded = false;
        busy = backend;
        try {
            if (first == null) {
                activity().ids.passRows(fdw, target);
            } else {
                backend.send(first);
            }
            for (char next = type; next != 'Q' && next != 'S'; fdw.passTo(backend.channel())) {
                next = fdw.next();
            }
            isForwarded = true;
            passAnswer(backend, fdw, target.group(), type == 'B', null);
            return 'T';
        } catch (SqlFailure e) {
            return fail(fdw, e);
        } catch (IOException e) {
            backend.close();
            if (!isForwarded) {
                throw e;
            }
            return fail(fdw, e);
        } finally {
            busy = null;
        }
    }

    private boolean isIgnored(String sql) {
        return IGNORED.matcher(sql).matches()
                || (activity == null && sql.startsWith("CLOSE "))
                || (isInOwnSavepoint && OUTERMOST_SAVEPOINT.matcher(sql).matches());
    }

    private char ignore(Channel fdw, String sql) throws IOException {
        deallocate(sql.substring(sql.lastIndexOf(' ') + 1));
        fdw.write(Messages.message('C', Buffer.buffer("SET\0")));
        return sql.startsWith("SET") || sql.endsWith(" TRANSACTION") ? 'I' : 'T';
    }

    private static void skipRequest(Channel fdw, char current) throws IOException {
        for (char skipped = current; skipped != 'Q' && skipped != 'S'; ) {
            skipped = fdw.next();
        }
    }

    private Scans scans() {
        return activity().transaction.scans();
    }

    /** Whether a rollback can end the cursors that open now, and they can repeat their rows. */
    private boolean keepsScans() {
        return activity().transaction.hasSavepoints()
                && "off".equals(activity().settings.get(Scans.SYNCHRONIZED));
    }

    /** Answers a FETCH or a CLOSE, also of a cursor that a rollback has ended. */
    private char useCursor(Channel fdw, Target target, String cursor, String sql) throws IOException {
        Backend backend = target.backend();
        busy = backend;
        try {
            if (sql.startsWith("CLOSE ")) {
                scans().remove(cursor);
                target.closeLater('P', cursor);
                target.closePending();
                return ignore(fdw, sql);
            }
            Scans.Scan scan = scans().get(cursor);
            if (scan != null && scan.isLost()) {
                var _ = activity().writes.admit(activity(), target, scan.declare(), false);
                scan.reopen(backend);
            }
            backend.send(FrontendMessage.query(sql));
            passAnswer(backend, fdw, target.group(), false, scan);
            return 'T';
        } catch (Rejected e) {
            fdw.write(noted(e.message(), target.group()));
            return 'T';
        } catch (SqlFailure e) {
            return fail(fdw, e);
        } catch (IOException e) {
            backend.close();
            return fail(fdw, e);
        } finally {
            busy = null;
        }
    }

    /** Answers the messages from the Parse of a DECLARE to their Sync, with the snapshot if that covers it. */
    private char declare(Channel fdw, Target target, String cursor, String sql, StatementSnapshot snapshot)
            throws IOException {
        char type = fdw.next();
        Buffer bind = fdw.size() > STATEMENT_BYTES_MAX ? null : fdw.message();
        skipRequest(fdw, type);
        if (bind == null) {
            return fail(fdw, new SqlFailure(Errors.TOO_LARGE));
        }
        var parameters = new Parameters(bind.slice(UNNAMED_BIND_BYTES, bind.length()));
        Backend backend = target.backend();
        busy = backend;
        try {
            String opening = snapshot.covers(sql) ? snapshot.opening(sql, parameters) : parameters.inlinedIn(sql);
            if (keepsScans()) {
                scans().add(cursor, snapshot, sql, opening);
            }
            backend.send(FrontendMessage.query(opening));
            Buffer answer = Messages.message('C', Buffer.buffer("DECLARE CURSOR\0"));
            for (char next = backend.next(); next != 'Z'; next = backend.next()) {
                answer = next == 'E' ? noted(backend.error(), target.group()) : answer;
            }
            fdw.write(answer);
            return 'T';
        } catch (IOException | SqlFailure e) {
            return fail(fdw, e);
        } finally {
            busy = null;
        }
    }

    private void deallocate(String name) {
        Target target = activity == null ? null : activity.prepared.remove(name);
        if (target != null) {
            target.closeLater('S', name);
            activity().ids.forget(name);
        }
    }

    private Target admit(int group, String name, String sql) throws IOException {
        Activity current = activity;
        if (current == null) {
            throw new SqlFailure(SqlState.INTERNAL_ERROR, "no statement of the client is running");
        }
        current.snapshot.admit(sql);
        if (current.snapshot.covers(sql)) {
            current.snapshot.take(barrier, current.transaction, current.settings);
        }
        Target target = current.transaction.join(group, current.settings);
        target.closePending();
        if (!name.isEmpty()) {
            current.prepared.put(name, target);
        }
        return target;
    }

    private String forGroup(int group, String sql) throws IOException {
        Rewrite current = rewrite;
        return rewritten(
                current == null
                        ? sql
                        : current.apply(group, Messages.utf8(sql))
                                .map(Messages::raw)
                                .orElse(sql));
    }

    private static Buffer replaced(Buffer message, int start, String sql, String sent) {
        Buffer head = message.getBuffer(0, start).appendBytes(sent.getBytes(StandardCharsets.ISO_8859_1));
        return Messages.end(head.appendBuffer(message, start + sql.length(), message.length() - start - sql.length()));
    }

    /** The client may have cursors with the same names. And the values of identity columns come from the router's PostgreSQL. */
    private String rewritten(String sql) {
        int values = sql.startsWith("INSERT INTO ") ? sql.indexOf(VALUES) : -1;
        return values >= 0
                ? sql.substring(0, values) + ") OVERRIDING SYSTEM VALUE VALUES ("
                        + sql.substring(values + VALUES.length())
                : CURSOR.matcher(sql).replaceFirst("$1 " + cursorIn(sql));
    }

    /** The name in the groups of the cursor that a statement of postgres_fdw uses, if any. */
    private String cursorIn(String sql) {
        Matcher found = CURSOR.matcher(sql);
        return found.lookingAt() ? "omnisql_" + transactionNumber + "_" + found.group(2) : "";
    }

    private void passAnswer(Backend backend, Channel fdw, int group, boolean isOfOneRow, Scans.@Nullable Scan scan)
            throws IOException {
        Buffer complete = null;
        for (char type = backend.next(); type != 'Z'; type = backend.next()) {
            if (type == 'E') {
                fdw.write(noted(backend.error(), group));
            } else if (type == 'D' && scan != null) {
                scan.passRow(backend, fdw);
            } else if (type == 'C' && isOfOneRow) {
                complete = backend.message();
            } else if (type == 'N') {
                activity().notices.add(backend.message());
            } else if (type != 'S' && type != 'A') {
                backend.channel().passTo(fdw);
            }
        }
        if (complete != null) {
            if (NO_ROW.contains(Messages.text(complete, Frames.HEADER_BYTES))) {
                requireNonNull(activity).writes.checkMissedRow(backend);
            }
            fdw.write(complete);
        }
    }

    /** Notes an error of a group, and returns the one for the client. */
    Buffer noted(Buffer error, int group) {
        Refusal refusal = Refusal.in(error);
        Map<Character, String> fields = BackendMessage.fields(error);
        groupError = fields;
        hasOldMap |= (refusal != null && refusal.owner() == group)
                || ("42P01".equals(fields.get('C'))
                        && fields.getOrDefault('M', "").contains("\"omnisql_ranges.t"));
        if ("ExecPartitionCheckEmitError".equals(fields.get('R'))) {
            return own(BackendMessage.error(Sql.unsupported(
                            "a row cannot move to a range of another group",
                            "Delete the row, and insert it with the new key.")
                    .error()));
        }
        if (SqlState.INSUFFICIENT_PRIVILEGE.equals(fields.get('C'))) {
            ownError = BackendMessage.error(
                    lacksPrivilege(BackendMessage.toError(error)).error());
        }
        if (hasOldMap || Refusal.isOfGuard(error)) {
            return own(error);
        }
        // A group has analysed the client's statement already. So outside a trigger, it can only find fault with that
        // of postgres_fdw.
        SqlError cause = BackendMessage.toError(error);
        return cause.sqlState().matches("42(?!501)...") && !fields.containsKey('W')
                ? own(BackendMessage.error(unsupported(cause).error()))
                : error;
    }

    /** The refusal of a statement that has failed only because it runs across groups. */
    static SqlFailure unsupported(SqlError cause) {
        return new SqlFailure(new SqlError(
                SqlState.FEATURE_NOT_SUPPORTED,
                "this statement is not supported across groups",
                cause.message(),
                "Send one statement for each shard key."));
    }

    /** The groups check the client's role, where one PostgreSQL may check the owner of a view or a function, or need no privilege. */
    static SqlFailure lacksPrivilege(SqlError denial) {
        return new SqlFailure(new SqlError(
                SqlState.FEATURE_NOT_SUPPORTED,
                "across groups, a role needs its own privileges on all tables and sequences",
                denial.message(),
                "Grant them, or send one statement for each shard key."));
    }

    private Buffer own(Buffer error) {
        ownError = error;
        return error;
    }

    private char fail(Channel fdw, Exception cause) throws IOException {
        fdw.write(
                own(BackendMessage.error(cause instanceof SqlFailure failure ? failure.error() : Errors.lost(cause))));
        return 'T';
    }
}
