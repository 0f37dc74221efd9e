package io.omnisql.session.pool;

import io.omnisql.admin.SessionList;
import io.omnisql.postgres.login.Startup;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.leader.Control;
import io.omnisql.session.leader.PrimarySessions;
import io.omnisql.session.pool.BackendLimit.Place;
import io.omnisql.session.pool.LoginFacts.Facts;
import io.omnisql.session.wire.Link;
import io.omnisql.session.wire.Stages;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets the pools of all nodes start backends at this node's PostgreSQL, up to a limit. Thread-safe. */
public final class Admission implements PrimarySessions.Gate, AutoCloseable {
    /** The startup parameter of a client's first backend. */
    public static final String LOGIN = Startup.OWN_PREFIX + "login";

    private final BackendLimit limit;
    private final LoginFacts facts;
    private final ConnectionLimits connectionLimits;

    /**
     * @param backendsMax the limit. Sessions without a {@link Ticket}, such as the node's own, do not count
     * @param sessions lists those of all nodes, within a few seconds
     */
    public Admission(Replication replication, int backendsMax, Supplier<CompletionStage<SessionList>> sessions) {
        this.limit = new BackendLimit(backendsMax);
        this.facts = new LoginFacts(replication);
        this.connectionLimits = new ConnectionLimits(sessions);
    }

    /** With a ticket, the link's first message is {@link Control.Admitted} or {@link Control.Full}, unless a login is refused. */
    @Override
    public Future<Link> open(Context loop, Object server, Buffer startup, Supplier<Future<Link>> connect) {
        Map<String, String> parameters = Startup.ownParameters(startup);
        Ticket ticket = Ticket.parse(parameters.get(Ticket.PARAMETER));
        boolean isLogin = parameters.containsKey(LOGIN);
        if (ticket == null && !isLogin) {
            return connect.get();
        }
        String role = parameters.getOrDefault("user", "");
        return Stages.onLoop(loop, facts.of(server, role, Startup.databaseIn(parameters, role)))
                .compose(found -> {
                    Supplier<Future<Link>> start =
                            ticket == null ? connect : () -> acquire(loop, ticket, found, connect);
                    return isLogin ? logIn(loop, server, found, start) : start.get();
                });
    }

    private Future<Link> logIn(Context loop, Object server, Facts found, Supplier<Future<Link>> start) {
        return Stages.onLoop(loop, connectionLimits.refusal(server, found.limits()))
                .compose(error -> error.isEmpty()
                        ? start.get()
                        : Future.succeededFuture(new Refusal(loop, BackendMessage.fatal(error.get()))));
    }

    private Future<Link> acquire(Context loop, Ticket ticket, Facts found, Supplier<Future<Link>> connect) {
        return Stages.onLoop(loop, limit.acquire(ticket, found.isAdministrator()))
                .compose(place -> place.isEmpty()
                        ? Future.succeededFuture(new Refusal(loop, new Control.Full().encode()))
                        : admit(loop, place.get(), found, connect));
    }

    private static Future<Link> admit(Context loop, Place place, Facts found, Supplier<Future<Link>> connect) {
        var admitted =
                new Control.Admitted(found.mayShare(), place.isReserved(), found.defaults(), found.catalogVersion());
        Buffer announcement = admitted.encode().appendBuffer(RoleFacts.encode(found.roleAt(Instant.now())));
        return connect.get()
                .<Link>map(backend -> new AdmittedLink(loop, backend, place, announcement))
                .onFailure(_ -> place.release());
    }

    @Override
    public void close() {
        facts.close();
    }

    /** A link that ends after one message. */
    private static final class Refusal implements Link {
        private @Nullable Listener listener;

        Refusal(Context loop, Buffer message) {
            loop.runOnContext(_ -> {
                if (listener != null) {
                    listener.received(message);
                }
                if (listener != null) {
                    listener.closed();
                }
            });
        }

        @Override
        public void listen(Listener next) {
            listener = next;
        }

        @Override
        public void write(Buffer bytes) {}

        @Override
        public boolean isFull() {
            return false;
        }

        @Override
        public void setPaused(boolean isPaused) {}

        @Override
        public void close() {
            listener = null;
        }
    }
}
