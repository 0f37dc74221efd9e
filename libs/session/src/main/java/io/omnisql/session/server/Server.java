package io.omnisql.session.server;

import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.session.cluster.ReadServer;
import io.omnisql.session.cluster.Standby;
import io.omnisql.session.cluster.Term;
import io.omnisql.session.leader.Control;
import io.omnisql.session.plan.Site;
import io.omnisql.session.wire.Link;
import io.omnisql.session.wire.Sockets;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;
import java.util.UUID;

/** One run of a PostgreSQL server, and the way to reach it. Its methods must be called on an event loop. */
public sealed interface Server {
    /** The servers of this node. */
    Servers servers();

    /** The role of the server. */
    Site site();

    /** The node that runs the server. */
    NodeId node();

    /** Whether this node still takes it for the server of its site. */
    boolean isCurrent();

    /** Opens a connection and sends the StartupMessage. */
    Future<Link> connect(Context loop, Buffer startup);

    /** Cancels the statement of a backend. Completes when PostgreSQL has handled the request. */
    Future<Void> cancel(CancelKey key);

    /** The primary of a term, on this node or another one. */
    record OfTerm(Servers servers, Term term) implements Server {
        @Override
        public Site site() {
            return Site.LEADER;
        }

        @Override
        public NodeId node() {
            return term.node();
        }

        @Override
        public boolean isCurrent() {
            return term.equals(servers.term());
        }

        @Override
        public Future<Link> connect(Context loop, Buffer startup) {
            return isHere()
                    ? servers.primary().open(loop, term.id(), startup)
                    : servers.connect(term.node())
                            .onSuccess(link -> link.write(new Control.Open(term.id(), startup).encode()));
        }

        @Override
        public Future<Void> cancel(CancelKey key) {
            return isHere()
                    ? servers.primary().cancel(term.id(), key)
                    : Sockets.sendOnly(
                            servers.connect(term.node()), new Control.CancelBackend(term.id(), key).encode());
        }

        /** Completes when the other node's primary shows all decided commits, or has ended. Fails if that node does not say so. */
        public Future<Void> confirmCommits() {
            return Sockets.ask(servers.connect(term.node()), new Control.ConfirmCommits(term.id()).encode())
                    .expecting(hasAnswered -> hasAnswered)
                    .mapEmpty();
        }

        /** Whether this node knows the primary of another term. */
        public boolean hasSuccessor() {
            Term current = servers.term();
            return current != null && !current.equals(term);
        }

        /** Whether the primary is this node's own PostgreSQL. */
        public boolean isHere() {
            return term.node().equals(servers.replication().self());
        }
    }

    /** The standby of a member, for a gateway. */
    record MemberStandby(Servers servers, ReadServer standby) implements Server {
        @Override
        public Site site() {
            return Site.STANDBY;
        }

        @Override
        public NodeId node() {
            return standby.node();
        }

        @Override
        public boolean isCurrent() {
            return standby.isCurrent();
        }

        @Override
        public Future<Link> connect(Context loop, Buffer startup) {
            return servers.connect(node())
                    .onSuccess(link -> link.write(new Control.OpenAtStandby(run(), startup).encode()));
        }

        @Override
        public Future<Void> cancel(CancelKey key) {
            return Sockets.sendOnly(servers.connect(node()), new Control.CancelAtStandby(run(), key).encode());
        }

        private UUID run() {
            return Objects.requireNonNull(standby.standby());
        }
    }

    /** This node's standby. */
    record OwnStandby(Servers servers, Standby standby) implements Server {
        @Override
        public Site site() {
            return Site.STANDBY;
        }

        @Override
        public NodeId node() {
            return servers.replication().self();
        }

        @Override
        public boolean isCurrent() {
            return standby.equals(servers.replication().standby());
        }

        @Override
        public Future<Link> connect(Context loop, Buffer startup) {
            return servers.admission()
                    .open(
                            loop,
                            standby,
                            startup,
                            () -> servers.sockets()
                                    .connect(standby.socketAddress(), startup)
                                    .onSuccess(link -> link.write(startup)));
        }

        @Override
        public Future<Void> cancel(CancelKey key) {
            return Sockets.sendOnly(servers.sockets().connect(standby.socketAddress()), key.request());
        }
    }
}
