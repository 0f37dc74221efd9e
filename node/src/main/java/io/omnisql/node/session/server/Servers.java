package io.omnisql.node.session.server;

import io.omnisql.node.gateway.ReadServers;
import io.omnisql.node.gateway.RemoteCluster;
import io.omnisql.node.replication.Primary;
import io.omnisql.node.replication.Replication;
import io.omnisql.node.replication.Standby;
import io.omnisql.node.replication.Term;
import io.omnisql.node.session.leader.PrimarySessions;
import io.omnisql.node.session.plan.ClusterView;
import io.omnisql.node.session.plan.ClusterView.Role;
import io.omnisql.node.session.plan.Site;
import io.omnisql.node.session.pool.Admission;
import io.omnisql.node.session.wire.Link;
import io.omnisql.node.session.wire.SocketLink;
import io.omnisql.node.session.wire.Sockets;
import io.omnisql.omnipaxos.NodeId;
import io.vertx.core.Future;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The PostgreSQL servers that the sessions of this node can use now. Thread-safe. */
public record Servers(Replication replication, PrimarySessions primary, Sockets sockets, Admission admission) {
    /** The cluster for the planner, without the sites that a request cannot use. */
    public ClusterView view(Set<Site> excluded) {
        boolean hasTerm = term() != null && !excluded.contains(Site.LEADER);
        boolean hasStandby = replication.standby() != null && !excluded.contains(Site.STANDBY);
        Site own = hasStandby ? Site.STANDBY : hasTerm && replication.primary() != null ? Site.LEADER : null;
        Role role =
                replication.isReadReplica() ? Role.READ_REPLICA : readServers() != null ? Role.GATEWAY : Role.MEMBER;
        return new ClusterView(role, hasTerm && !replication.lacksLeader(), own);
    }

    /** Opens a connection to a peer, on the caller's event loop. */
    public Future<Link> connect(NodeId peer) {
        Future<Link> link = replication.connect(peer).map(SocketLink::new);
        ReadServers members = readServers();
        return members != null ? link.map(opened -> new CountedLink(opened, members.running(peer))) : link;
    }

    /** Null unless this node is a gateway. */
    public @Nullable ReadServers readServers() {
        return replication instanceof RemoteCluster cluster ? cluster.readServers() : null;
    }

    /** The server that is at this site now; null if there is none. */
    public @Nullable Server at(Site site) {
        Term term = site == Site.LEADER ? term() : null;
        Standby standby = site == Site.STANDBY ? replication.standby() : null;
        return term != null
                ? new Server.OfTerm(this, term)
                : standby != null ? new Server.OwnStandby(this, standby) : null;
    }

    /** The term whose primary may admit this node's clients. */
    @Nullable
    Term term() {
        Primary own = replication.primary();
        if (own != null) {
            return own.term();
        }
        Term term = replication.term();
        return term == null || term.node().equals(replication.self()) || replication.isReadReplica() ? null : term;
    }
}
