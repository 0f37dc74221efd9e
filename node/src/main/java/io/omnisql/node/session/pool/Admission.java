package io.omnisql.node.session.pool;

import io.omnisql.node.replication.Replication;
import io.omnisql.node.session.leader.Control;
import io.omnisql.node.session.leader.PrimarySessions;
import io.omnisql.node.session.pool.BackendLimit.Place;
import io.omnisql.node.session.pool.LoginFacts.Facts;
import io.omnisql.node.session.wire.Link;
import io.omnisql.node.session.wire.Stages;
import io.omnisql.postgres.login.Startup;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets the pools of all nodes start backends at this node's PostgreSQL, up to a limit. Thread-safe. */
public final class Admission implements PrimarySessions.Gate, AutoCloseable {
    private final BackendLimit limit;
    private final LoginFacts facts;

    /** @param backendsMax the limit. Sessions without a {@link Ticket}, such as the node's own, do not count */
    public Admission(Replication replication, int backendsMax) {
        this.limit = new BackendLimit(backendsMax);
        this.facts = new LoginFacts(replication);
    }

    /** With a ticket, the link's first message is {@link Control.Admitted} or {@link Control.Full}. */
    @Override
    public Future<Link> open(Context loop, Object server, Buffer startup, Supplier<Future<Link>> connect) {
        Map<String, String> parameters = Startup.ownParameters(startup);
        Ticket ticket = Ticket.parse(parameters.get(Ticket.PARAMETER));
        if (ticket == null) {
            return connect.get();
        }
        String role = parameters.getOrDefault("user", "");
        return Stages.onLoop(loop, facts.of(server, role, Startup.databaseIn(parameters, role)))
                .compose(found -> Stages.onLoop(loop, limit.acquire(ticket, found.isAdministrator()))
                        .compose(place -> place.isEmpty()
                                ? Future.succeededFuture(new Refusal(loop))
                                : admit(loop, place.get(), found, connect)));
    }

    private static Future<Link> admit(Context loop, Place place, Facts found, Supplier<Future<Link>> connect) {
        var admitted =
                new Control.Admitted(found.mayShare(), place.isReserved(), found.defaults(), found.catalogVersion());
        return connect.get()
                .<Link>map(backend -> new AdmittedLink(loop, backend, place, admitted))
                .onFailure(_ -> place.release());
    }

    @Override
    public void close() {
        facts.close();
    }

    /** A link that only says that there is no place. */
    private static final class Refusal implements Link {
        private @Nullable Listener listener;

        Refusal(Context loop) {
            loop.runOnContext(_ -> {
                if (listener != null) {
                    listener.received(new Control.Full().encode());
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
