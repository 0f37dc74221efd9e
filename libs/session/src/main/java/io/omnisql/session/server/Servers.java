package io.omnisql.session.server;

import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.Primary;
import io.omnisql.session.cluster.ReadServers;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.cluster.Standby;
import io.omnisql.session.cluster.Term;
import io.omnisql.session.leader.PrimarySessions;
import io.omnisql.session.plan.ClusterView;
import io.omnisql.session.plan.ClusterView.Role;
import io.omnisql.session.plan.Site;
import io.omnisql.session.pool.Admission;
import io.omnisql.session.wire.Link;
import io.omnisql.session.wire.SocketLink;
import io.omnisql.session.wire.Sockets;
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
        Role role = replication.isReadReplica()
                ? Role.READ_REPLICA
                : replication.readServers() != null ? Role.GATEWAY : Role.MEMBER;
        return new ClusterView(role, hasTerm && !replication.lacksLeader(), own);
    }

    /** Opens a connection to a peer, on the caller's event loop. */
    public Future<Link> connect(NodeId peer) {
        Future<Link> link = replication.connect(peer).map(SocketLink::new);
        ReadServers members = replication.readServers();
        return members != null ? link.map(opened -> new CountedLink(opened, members.running(peer))) : link;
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
