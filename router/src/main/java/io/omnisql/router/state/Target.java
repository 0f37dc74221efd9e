package io.omnisql.router.state;

import static java.util.Objects.requireNonNull;

import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import io.omnisql.router.catalog.Site;
import io.omnisql.router.code.Feature;
import io.omnisql.router.code.Reach;
import io.omnisql.router.statement.Parameters;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.CopyIn;
import io.omnisql.router.wire.Deadline;
import io.omnisql.router.wire.Rejected;
import io.omnisql.router.wire.Work;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A session that works for one client, in a group or in the router's PostgreSQL. Its methods throw {@link Rejected} for its errors. */
public final class Target {
    private static final Duration TRUSTED_IDLE = Duration.ofSeconds(1);
    /** Stands in for the unnamed statement, which would not outlast a change of settings. */
    private static final String EARLIER = RangePlans.PREFIX + "earlier";

    /** The description of a statement without rows. */
    public static final Buffer NO_DATA = Messages.end(Messages.begin('n'));

    /** A statement that finds its session when it runs. */
    public interface Execution {
        /** Returns the session that has run it. */
        Target run() throws IOException;
    }

    private final Site site;
    private final Backend backend;
    private final Channel client;
    private final Types types;
    private final AppliedSettings settings;
    private final RangePlans rangePlans;
    private final Map<String, Prepared> prepared = new HashMap<>();
    private Buffer toClose = Buffer.buffer(0);
    private Deadline trusted = Deadline.after(TRUSTED_IDLE);
    private boolean hasState;
    private volatile boolean isBusy;

    /** Takes over a new session, whose answers go to this client. */
    public Target(Site site, Backend backend, Channel client, Types types) {
        this.site = site;
        this.backend = backend;
        this.client = client;
        this.types = types;
        this.settings = new AppliedSettings(backend);
        this.rangePlans = new RangePlans(this, client);
    }

    /** Where it is. */
    public Site site() {
        return site;
    }

    /** Whether it is in a group, and not in the router's PostgreSQL. */
    public boolean isInGroup() {
        return site instanceof Site.Group;
    }

    /** The number of its group. Only for a session that {@link #isInGroup}. */
    public int group() {
        if (site instanceof Site.Group(int number)) {
            return number;
        }
        throw new IllegalStateException("the session is in no group: " + site);
    }

    /** Its connection, for the router's own statements. */
    public Backend backend() {
        return backend;
    }

    /** The client's settings that it has. */
    public AppliedSettings settings() {
        return settings;
    }

    /** The plans that it keeps. */
    public RangePlans rangePlans() {
        return rangePlans;
    }

    /** Whether it may have locks or temporary objects, which another session would lack. */
    public boolean hasState() {
        return hasState;
    }

    /** It has run a statement, whose code may have left something in it. */
    public void noteEffects(Reach reach) {
        hasState |= reach.has(Feature.SESSION_LOCK) || reach.has(Feature.SEED);
    }

    /** It has something that another session would lack. */
    public void noteState() {
        hasState = true;
    }

    /** Whether an idle session is still there. A write that finds out only by failing would have an unknown outcome. */
    public boolean isAlive() {
        if (!backend.isClosed()
                && backend.status() == 'I'
                && trusted.isOver()
                && !backend.channel().isSilentFor(Duration.ofMillis(1))) {
            backend.close();
        }
        trusted = Deadline.after(TRUSTED_IDLE);
        return !backend.isClosed();
    }

    /** While it is busy, a cancel request reaches its server. */
    void setBusy(boolean busy) {
        isBusy = busy;
    }

    /** Any thread may call it. */
    void cancel() {
        if (isBusy) {
            backend.cancel();
        }
    }

    /** Closes a statement (S) or a portal (P) before the next request. */
    public void closeLater(char kind, String name) {
        toClose.appendBuffer(FrontendMessage.close(kind, name));
    }

    /** Closes a prepared statement and its plans before the next request. */
    public void forget(String statement) {
        rangePlans.forget(statement);
        if (prepared.remove(statement) != null) {
            closeLater('S', statement);
        }
    }

    /** The session has prepared this statement by a PREPARE of the client. */
    public void remember(Prepared statement) {
        prepared.put(statement.name(), statement);
    }

    /** Closes now what {@link #closeLater} has noted. */
    public void closePending() throws IOException {
        if (toClose.length() > 0) {
            backend.send(toClose.appendBuffer(FrontendMessage.SYNC));
            toClose = Buffer.buffer(0);
            backend.finish();
        }
    }

    /** Prepares a statement, unless this session has it. One that needs earlier settings is always prepared, because DISCARD PLANS loses them. */
    @SuppressWarnings("ReferenceEquality") // A name can be used again for another statement.
    public void prepare(Prepared statement) throws IOException {
        String name = statement.name();
        boolean isKnown = prepared.get(name) == statement && (statement.description() != null || statement.isOfSql());
        if (!isKnown || statement.needsEarlierSettings()) {
            forget(name);
            closePending();
            withSettingsOf(statement, () -> prepareAnew(statement));
        }
    }

    private void withSettingsOf(Prepared statement, Work work) throws IOException {
        ParseSettings earlier = statement.earlierSettings();
        if (earlier == null || site.equals(Targets.CONTROL)) {
            work.run();
        } else {
            settings.parseWith(earlier, work);
        }
    }

    private void prepareAnew(Prepared statement) throws IOException {
        String name = statement.name();
        if (statement.isOfSql()) {
            backend.execute(new String(statement.sql(), StandardCharsets.UTF_8));
            remember(statement);
            return;
        }
        statement.describe(define(name, statement.text(), statement.types()));
        if (!name.isEmpty()) {
            remember(statement);
        }
    }

    /** Prepares a raw text under this name, in place of what had the name. */
    Prepared.Description define(String name, String sql, List<Integer> parameterTypes) throws IOException {
        backend.send(FrontendMessage.close('S', name).appendBuffer(parse(name, sql, parameterTypes)));
        isBusy = true; // It can wait for a lock.
        try {
            return describe('S', name);
        } finally {
            isBusy = false;
        }
    }

    /** Describes a statement (S) or a portal (P). A portal has no parameters. */
    public Prepared.Description describe(char kind, String name) throws IOException {
        backend.send(FrontendMessage.describe(kind, name).appendBuffer(FrontendMessage.SYNC));
        Buffer parameters = Buffer.buffer(0);
        Buffer rows = NO_DATA;
        Buffer error = null;
        for (char type = backend.next(); type != 'Z'; type = backend.next()) {
            switch (type) {
                case 't' -> parameters = types.forClient(site, backend.message());
                case 'T' -> rows = types.forClient(site, backend.message());
                case 'E' -> error = backend.error();
                default -> {}
            }
        }
        if (error != null) {
            throw new Rejected(error);
        }
        return new Prepared.Description(parameters, rows);
    }

    private Buffer parse(String name, String sql, List<Integer> parameterTypes) {
        return FrontendMessage.parse(
                name,
                sql,
                parameterTypes.stream().map(type -> types.forServer(site, type)).toList());
    }

    /** Runs a request, and writes its answer to the client. */
    public void run(Request request) throws IOException {
        run(request, notice -> true);
    }

    /** Runs a statement without parameters. The client gets nothing, and an error is a {@link SqlFailure}. */
    public void runSilently(Prepared statement) throws IOException {
        isBusy = true;
        try {
            closePending();
            backend.execute(new String(statement.sql(), StandardCharsets.UTF_8));
        } finally {
            isBusy = false;
        }
    }

    /** Runs statements of the router. The client gets only the reports of changed settings. */
    public void runOwn(String sql) throws IOException {
        Buffer error = null;
        backend.begin(sql);
        for (char type = backend.next(); type != 'Z'; type = backend.next()) {
            if (type == 'E') {
                error = backend.error();
            } else if (type == 'S') {
                pass(type, notice -> false);
            }
        }
        if (error != null) {
            throw new Rejected(error);
        }
    }

    /** Like {@link #run(Request)}, with only the notices that the filter accepts. */
    public void run(Request request, Predicate<Buffer> notices) throws IOException {
        Prepared statement = request.statement();
        Parameters parameters = request.parameters();
        if (request.executed() != null) {
            prepare(request.executed());
        }
        // COPY has no parameters, and in the extended protocol its Sync would be ambiguous.
        if (parameters == null || statement.traits().kind() == Kind.COPY_IN) {
            closePending();
            if (request.describes()) {
                client.write(NO_DATA);
            }
            backend.send(Messages.end(
                    Messages.begin('Q').appendBytes(statement.sql()).appendByte((byte) 0)));
        } else {
            send(request, parameters);
        }
        pass(notices, false);
        hasState |= request.outline().traits().has(Trait.RESOURCES);
    }

    /** Runs a request as the prepared statement with this name, after any query of the router whose answer the client does not get. */
    void runAfter(@Nullable Buffer ownQuery, Request request, String name) throws IOException {
        closePending();
        if (ownQuery != null) {
            backend.send(ownQuery);
        }
        send(request, name, requireNonNull(request.parameters()));
        pass(notice -> true, ownQuery != null);
    }

    private void send(Request request, Parameters parameters) throws IOException {
        Prepared statement = request.statement();
        if (!statement.name().isEmpty()) {
            prepare(statement);
        }
        closePending();
        if (statement.name().isEmpty() && statement.needsEarlierSettings()) {
            withSettingsOf(statement, () -> {
                var _ = define(EARLIER, statement.text(), statement.types());
            });
            send(request, EARLIER, parameters);
            return;
        }
        if (statement.name().isEmpty()) {
            backend.send(parse("", statement.text(), statement.types()));
        }
        send(request, statement.name(), parameters);
    }

    private void send(Request request, String statement, Parameters parameters) throws IOException {
        String portal = request.portal();
        if (!portal.isEmpty()) {
            backend.send(FrontendMessage.close('P', portal));
        }
        Buffer bind = Messages.begin('B')
                .appendBytes((portal + '\0' + statement + '\0').getBytes(StandardCharsets.ISO_8859_1));
        backend.send(Messages.end(bind.appendBuffer(parameters.bytes())));
        if (request.describes()) {
            backend.send(FrontendMessage.describe('P', portal));
        }
        backend.send(execute(portal, request.rowsMax()));
        if (portal.isEmpty() && !isInGroup()) { // postgres_fdw closes its cursors only now.
            backend.send(FrontendMessage.close('P', portal));
        }
        backend.send(FrontendMessage.SYNC);
    }

    /** Passes more rows of an open portal on. */
    public void resume(String portal, int rowsMax) throws IOException {
        closePending();
        backend.send(execute(portal, rowsMax).appendBuffer(FrontendMessage.SYNC));
        pass(notice -> true, false);
    }

    private static Buffer execute(String portal, int rowsMax) {
        Buffer execute = FrontendMessage.execute(portal);
        return execute.setInt(execute.length() - Integer.BYTES, rowsMax);
    }

    private void pass(Predicate<Buffer> notices, boolean hasOwnQuery) throws IOException {
        isBusy = true;
        try {
            Buffer error = null;
            boolean isOwn = hasOwnQuery;
            for (char type = backend.next(); type != 'Z'; type = backend.next()) {
                if (type == 'G') {
                    client.write(CopyIn.complete(CopyIn.run(client, List.of(backend))));
                    break;
                }
                error = type == 'E' ? backend.error() : error;
                if (isOwn && (type == 'D' || type == 'C')) {
                    isOwn = type == 'D';
                } else {
                    pass(type, notices);
                }
            }
            if (error != null) {
                throw new Rejected(error);
            }
        } catch (IOException e) { // If it was the client's, the rest of the answer is unread.
            backend.close();
            throw e;
        } finally {
            isBusy = false;
        }
    }

    private void pass(char type, Predicate<Buffer> notices) throws IOException {
        switch (type) {
            case '1', '2', '3', 'A', 'E' -> {}
            case 'T' -> client.write(types.forClient(site, backend.message()));
            case 'N' -> {
                Buffer notice = backend.message();
                if (notices.test(notice)) {
                    client.write(notice);
                }
            }
            case 'S' -> {
                if (site.equals(Targets.CONTROL)) {
                    backend.channel().passTo(client);
                }
            }
            default -> backend.channel().passTo(client);
        }
    }
}
