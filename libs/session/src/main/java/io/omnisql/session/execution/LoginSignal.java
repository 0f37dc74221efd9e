package io.omnisql.session.execution;

import io.omnisql.admin.SessionList;
import io.omnisql.admin.SessionQuery;
import io.omnisql.admin.SessionQuery.Signal;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.session.request.Request;
import io.omnisql.session.server.Script;
import io.omnisql.session.server.Target;
import io.omnisql.session.state.LastStatement;
import io.omnisql.session.state.Targets;
import io.omnisql.session.wire.Stages;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives a {@link SignalCall} its effect on a session that has left the backend of its login. The node signals that session, and then lets
 * the statement run, which finds no process, and corrects its answer. Event loop only.
 */
public final class LoginSignal {
    private static final String AMBIGUOUS_PARAMETER = "42P08";

    private final Sender sender;
    private final SignalCall call;
    private boolean isSent;

    /**
     * A client that may know the process id of a login.
     *
     * @param remote its end of the connection
     * @param cluster lists and signals the sessions of all nodes
     */
    public record Sender(
            Context loop,
            @Nullable SocketAddress remote,
            Targets targets,
            LastStatement lastStatement,
            Function<SessionQuery, CompletionStage<SessionList>> cluster) {
        /** Null unless the request is a {@link SignalCall}. */
        @Nullable
        LoginSignal signalIn(Request request) {
            SignalCall call = SignalCall.in(request, lastStatement);
            return call == null ? null : new LoginSignal(this, call);
        }
    }

    private LoginSignal(Sender sender, SignalCall call) {
        this.sender = sender;
        this.call = call;
    }

    /** Call it just before the request runs at this target. Fails with {@link SqlFailure} if it must not run, otherwise if the target is lost. */
    Future<?> prepare(Target target) {
        if (isSent) {
            return Future.succeededFuture();
        }
        return ask(new SessionQuery(null, call.processId(), null)).compose(named -> choose(named, target));
    }

    /** Sessions that began at different servers can have the same id. A client means its own. */
    private Future<?> choose(List<SessionList.Session> named, Target target) {
        Long here = target.server().node().value();
        List<SessionList.Session> resident =
                named.stream().filter(each -> here.equals(each.loginNode())).toList();
        List<SessionList.Session> moved =
                named.stream().filter(each -> !here.equals(each.loginNode())).toList();
        List<SessionList.Session> own =
                moved.stream().filter(this::isOfThisClient).toList();
        List<SessionList.Session> meant = !own.isEmpty() ? own : !resident.isEmpty() ? resident : moved;
        if (meant.isEmpty()
                || (meant.equals(resident) && here.equals(resident.getFirst().lastNode()))) {
            return Future.succeededFuture();
        }
        return check(target, meant.getFirst()).compose(found -> {
            boolean isOtherProcess = found.getFirst() && !meant.equals(resident);
            if (!found.get(1) || (isOtherProcess && own.isEmpty())) {
                return Future.succeededFuture(); // PostgreSQL decides.
            }
            if (isOtherProcess || meant.size() > 1) {
                return Future.failedFuture(new SqlFailure(ambiguity()));
            }
            return found.get(2) ? send(meant.getFirst()) : Future.failedFuture(new SqlFailure(denial()));
        });
    }

    private boolean isOfThisClient(SessionList.Session other) {
        SocketAddress remote = sender.remote;
        return remote != null
                && remote.hostAddress().equals(other.clientAddress())
                && sender.targets.roleId().equals(other.roleId());
    }

    /** Whether a process has the id, whether the client may call the function, and whether it may signal the other session. */
    private Future<List<Boolean>> check(Target target, SessionList.Session other) {
        String function =
                call.signal() == Signal.CANCEL ? "pg_cancel_backend(integer)" : "pg_terminate_backend(integer, bigint)";
        // Only a superuser has the privileges of role 1, which does not exist. Some owners hide pg_roles.
        String sql = """
            SELECT EXISTS (SELECT FROM pg_catalog.pg_stat_get_activity(%1$d)),
                pg_catalog.has_function_privilege('pg_catalog.%2$s', 'EXECUTE'),
                pg_catalog.pg_has_role('1'::pg_catalog.oid, 'USAGE')
                    OR NOT pg_catalog.pg_has_role('%3$d'::pg_catalog.oid, '1'::pg_catalog.oid, 'USAGE')
                    AND (pg_catalog.pg_has_role('%3$d'::pg_catalog.oid, 'USAGE') OR pg_catalog.pg_has_role('pg_signal_backend', 'USAGE'))""".formatted(call.processId(), function, Long.parseLong(other.roleId()));
        return target.call(new Script().add(sql).closePortal().end(), 1, Target.CALL_MIN)
                .map(answer -> answer.rows().getFirst().stream()
                        .map(value -> value != null && value[0] != 0)
                        .toList());
    }

    private Future<?> send(SessionList.Session other) {
        return ask(new SessionQuery(Objects.requireNonNull(other.id()), null, call.signal()))
                .onSuccess(reached -> isSent = !reached.isEmpty());
    }

    private Future<List<SessionList.Session>> ask(SessionQuery query) {
        return Stages.onLoop(sender.loop, sender.cluster.apply(query)).map(SessionList::sessions);
    }

    private SqlError ambiguity() {
        return SqlError.withHint(
                AMBIGUOUS_PARAMETER,
                "process id " + call.processId()
                        + " stands for more than one session, because they began at different servers",
                "Nothing was signalled. Pass the id from pg_omnisql.sessions to pg_omnisql.cancel_session or pg_omnisql.terminate_session.");
    }

    private SqlError denial() {
        return SqlError.withHint(
                SqlState.INSUFFICIENT_PRIVILEGE,
                call.signal() == Signal.CANCEL
                        ? "permission denied to cancel query"
                        : "permission denied to terminate process",
                "That needs the privileges of the session's role or of pg_signal_backend, and a superuser for a superuser's session.");
    }

    /** A frame of the statement's answer as the client gets it. Null for PostgreSQL's warning that there is no such process. */
    @Nullable
    Frames corrected(Frames frame) {
        if (!isSent || !frame.isFirst() || !frame.isLast()) {
            return frame;
        }
        if (frame.type() == 'N' && BackendMessage.field(frame.bytes(), 'R').equals("pg_signal_backend")) {
            return null;
        }
        if (frame.type() != 'D') {
            return frame;
        }
        Buffer row = frame.bytes().copy();
        int last = row.length() - 1;
        boolean isText = row.getByte(last) > 1;
        Frames replacement = Frames.of(row.setByte(last, (byte) (isText ? 't' : 1)));
        boolean _ = replacement.next();
        return replacement;
    }
}
