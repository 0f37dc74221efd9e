package io.omnisql.router.state;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.server.Names;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.catalog.Modes;
import io.omnisql.router.catalog.Site;
import io.omnisql.router.change.Revision;
import io.omnisql.router.engine.Engine;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Work;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The sessions of one client. The control session, in the router's PostgreSQL, is there from the start; the others open when needed. */
public final class Targets implements AutoCloseable {
    /** The site of every control session. */
    public static final Site CONTROL = new Site.Router(Names.DATABASE);

    private final Shared shared;
    private final Account account;
    private final Channel client;
    private final Target control;
    private final Map<Integer, Target> inGroups = new ConcurrentHashMap<>();
    private volatile @Nullable Target engine;
    private @Nullable Target last;
    private final LastValues lastValues = new LastValues();
    private final HeldCursors heldCursors;
    private final Listening listening;
    private Map<String, String> defaults = Map.of();
    private boolean hasLostState;
    private volatile boolean isCancelled;
    private volatile boolean isWriting;

    /** Takes over the control session of a client that has logged in. */
    public Targets(Shared shared, Account account, Channel client, Backend control) {
        this.shared = shared;
        this.account = account;
        this.client = client;
        this.heldCursors = new HeldCursors(shared.engine());
        this.control = new Target(CONTROL, control, client, shared.types());
        this.listening = new Listening(shared, this.control, client);
    }

    /** The role that has logged in. */
    public String role() {
        return account.role();
    }

    /** The session that keeps the client's settings and the state of its block. */
    public Target control() {
        return control;
    }

    /** Sessions in the groups begin with these settings, so that a RESET in code returns to them. */
    public void setDefaults(Map<String, String> settings) {
        defaults = settings;
    }

    /** The session in a group; a new one if the former is lost. */
    public Target group(int number) {
        Target target = inGroups.get(number);
        if (target != null && target.isAlive()) {
            return target;
        }
        if (target != null && target.hasState()) {
            hasLostState = true;
            throw Groups.unavailable(number, "the session there was lost");
        }
        target = new Target(
                new Site.Group(number), account.open(shared.groups(), number, defaults), client, shared.types());
        inGroups.put(number, target);
        return target;
    }

    /** Notes whether the running statement may write. */
    public void setWriting(boolean mayWrite) {
        isWriting = mayWrite;
    }

    /** A write relies on the triggers and guards of this router's revision. A read must not wait for that, because it may need no leader. */
    public void reviseIfWriting(int group) {
        if (isWriting) {
            Revision.ensureCached(shared.groups(), group);
        }
    }

    /** The session for statements across groups. Its foreign servers name the client by this token. */
    public Target engine(Engine.Copy copy, String token) throws IOException {
        Target target = engine;
        var site = new Site.Router(copy.database());
        if (target == null || target.backend().isClosed() || !target.site().equals(site)) {
            if (target != null) {
                heldCursors.retire(target);
            }
            var startup = new HashMap<>(Modes.ROUTED);
            startup.putAll(Map.of("user", role(), "database", copy.database(), "postgres_fdw.application_name", token));
            target = new Target(site, shared.engine().open(startup), client, shared.types());
            engine = target;
        }
        return target;
    }

    /** The session for statements across groups, if it is open. */
    public Optional<Target> engine() {
        return Optional.ofNullable(engine);
    }

    /** Runs a statement across groups in a new session, which stays open only for its cursor WITH HOLD. */
    public Target inOwnEngine(Target.Execution statement) throws IOException {
        Target usual = engine;
        engine = null;
        Target lastBefore = last;
        try {
            return statement.run();
        } finally {
            Optional<Target> own = engine();
            engine = usual;
            own.ifPresent(heldCursors::retire);
            last = lastBefore;
        }
    }

    /** Notes where a statement has run. */
    public void used(Target target) {
        last = target;
    }

    /** The session of the last statement, if it is still open. */
    public Optional<Target> last() {
        return Optional.ofNullable(last).filter(target -> !target.backend().isClosed());
    }

    /** The client's cursors WITH HOLD across groups. */
    public HeldCursors heldCursors() {
        return heldCursors;
    }

    /** The client's channels. */
    public Listening listening() {
        return listening;
    }

    /** Where the client has drawn from sequences. */
    public LastValues lastValues() {
        return lastValues;
    }

    /** The open sessions but the control session. */
    public List<Target> others() {
        return opened().filter(target -> !target.backend().isClosed()).toList();
    }

    private Stream<Target> opened() {
        return Stream.concat(engine().stream(), inGroups.values().stream());
    }

    /** Whether the client's session cannot go on, because something that it relies on is gone. */
    public boolean isLost() {
        return hasLostState
                || control.backend().isClosed()
                || opened().anyMatch(
                                target -> target.hasState() && target.backend().isClosed());
    }

    /** Cancels what any of the sessions runs. Any thread may call it. */
    public void cancel() {
        isCancelled = true;
        control.cancel();
        heldCursors.cancel();
        opened().forEach(Target::cancel);
    }

    /** Runs statements of the router in these sessions, which the client can cancel. */
    public void during(Collection<Target> sessions, Work work) throws IOException {
        for (Target session : sessions) {
            session.closePending();
        }
        sessions.forEach(session -> session.setBusy(true));
        try {
            checkNotCancelled();
            work.run();
        } finally {
            sessions.forEach(session -> session.setBusy(false));
        }
    }

    /** Throws 57014 after a cancel request. One that arrives while the router itself works reaches no session. */
    public void checkNotCancelled() {
        if (isCancelled) {
            throw new SqlFailure(SqlState.QUERY_CANCELED, "canceling statement due to user request");
        }
    }

    /** A cancel request does not concern the client's next message. */
    public void forgetCancel() {
        isCancelled = false;
    }

    /** Closes all sessions but the control session. */
    public void closeOthers() {
        heldCursors.closeAll();
        opened().forEach(target -> target.backend().close());
        inGroups.clear();
        engine = null;
        last = null;
    }

    @Override
    public void close() {
        listening.close();
        closeOthers();
        control.backend().close();
    }
}
