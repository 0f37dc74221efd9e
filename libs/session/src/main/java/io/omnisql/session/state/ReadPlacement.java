package io.omnisql.session.state;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.ReadRequest;
import io.omnisql.session.cluster.ReadServer;
import io.omnisql.session.cluster.ReadServers;
import io.omnisql.session.plan.ClusterView;
import io.omnisql.session.plan.Plan;
import io.omnisql.session.plan.Site;
import io.omnisql.session.pool.Tie;
import io.omnisql.session.server.Server;
import io.omnisql.session.server.Servers;
import io.omnisql.session.server.Target;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Which PostgreSQL is a session's own, for reads at the levels local and linearizable. At a node it is that of the node. A gateway has none,
 * so it gives the session that of a member, from its first request at such a level on. Event loop only.
 */
public final class ReadPlacement {
    private final Servers servers;
    private final @Nullable ReadServers members;
    private @Nullable ReadServer chosen;

    /** Covers what the session has read before it came to the chosen server. */
    private long earlierIndex;

    ReadPlacement(Servers servers) {
        this.servers = servers;
        this.members = servers.replication().readServers();
    }

    /** Whether this node is a gateway. */
    public boolean isRemote() {
        return members != null;
    }

    /** The cluster for the planner, without the sites that a request cannot use. */
    public ClusterView view(Set<Site> excluded) {
        ClusterView ofNode = servers.view(excluded);
        if (chosen == null || !chosen.takesReads()) {
            return ofNode;
        }
        Site own = chosen.standby() == null ? Site.LEADER : Site.STANDBY;
        return excluded.contains(own) ? ofNode : new ClusterView(ofNode.role(), ofNode.hasLeader(), own);
    }

    /** The server at this site, where a chosen member's standby takes the place of this node's; null if there is none. */
    public @Nullable Server at(Site site) {
        return site == Site.STANDBY && chosen != null && chosen.standby() != null && chosen.isCurrent()
                ? new Server.MemberStandby(servers, chosen)
                : servers.at(site);
    }

    /** Call it outside a transaction block. Returns whether the session has another server now, so that the request needs a new plan. */
    public boolean review(Plan plan, Targets targets, SessionState state) {
        if (members == null || !isSpread(plan)) {
            return false;
        }
        Target standby = targets.get(Site.STANDBY);
        if (chosen != null && chosen.standby() != null) {
            earlierIndex =
                    Math.max(earlierIndex, state.position().seenIndex()); // It may have read at the primary meanwhile.
        }
        if (standby != null && state.tieTo(standby) != Tie.NONE) {
            return false; // If it takes no reads, the request goes to the primary.
        }
        ReadServer next;
        if (chosen == null || !chosen.takesReads()) {
            next = members.choose();
        } else {
            boolean readsThere = plan instanceof Plan.Run run && run.freshness() == Plan.Freshness.OWN_NODE;
            boolean mayLeave = standby == null || !standby.traces().hasShownProcessId();
            next = readsThere && mayLeave ? chosen.lessBusy() : null;
        }
        if (next == null) {
            return false;
        }
        earlierIndex = Math.max(readIndex(), state.position().seenIndex());
        chosen = next;
        if (standby != null) {
            standby.close(true);
        }
        if (next.standby() != null) {
            state.code().useStandbyOf(next.node(), targets.databaseId());
        }
        return true;
    }

    private static boolean isSpread(Plan plan) {
        ClientSettings settings = switch (plan) {
            case Plan.Run run -> run.settings();
            case Plan.Wait wait -> wait.settings();
            case Plan.Refuse _, Plan.MoveBlocks _ -> null;
        };
        return settings != null && settings.readLevel() != ReadLevel.LEADER;
    }

    /** At a gateway, an index that covers what the session has read at standbys; otherwise 0. */
    public long readIndex() {
        return chosen == null ? earlierIndex : Math.max(earlierIndex, chosen.readIndexMax());
    }

    /** Whether a local read at the session's own server, at this site, needs a member's answer first. */
    public boolean mustAsk(Site site) {
        return chosen != null && (site == Site.STANDBY || !chosen.shows(earlierIndex));
    }

    /** Waits until the session's own server shows what the read requires. At a gateway, {@code notBefore} must have been decided. */
    public CompletionStage<ReadGrant> await(ReadRequest read) {
        if (members == null) {
            return servers.replication().awaitRead(read);
        }
        long index = Math.max(read.notBefore(), earlierIndex);
        return Objects.requireNonNull(chosen)
                .await(new ReadRequest(read.level(), index, read.maxStaleness(), read.deadlineNanos()));
    }
}
