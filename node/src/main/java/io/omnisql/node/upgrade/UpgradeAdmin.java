package io.omnisql.node.upgrade;

import io.omnisql.admin.RollbackRequest;
import io.omnisql.admin.UpgradeRequest;
import io.omnisql.admin.UpgradeStatus;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.cluster.membership.Reply;
import java.util.Optional;

/** Accepts or refuses the requests of administrators about upgrades. Each may block for a few seconds. Thread-safe. */
public final class UpgradeAdmin {
    private final UpgradeMachine upgrade;
    private final NodeControl node;
    private final Effects effects;

    UpgradeAdmin(UpgradeMachine upgrade, NodeControl node, Effects effects) {
        this.upgrade = upgrade;
        this.node = node;
        this.effects = effects;
    }

    /** The state of the last upgrade. */
    public Reply status() {
        return new Reply.Done(upgrade.status());
    }

    /** Begins the checks, and then the upgrade. Throws {@link IllegalArgumentException} if the request is invalid. */
    public synchronized Reply begin(UpgradeRequest request) {
        if (!node.identity().belongs()) {
            return refused(
                    "this node belongs to no cluster, or to a standby cluster. Create a standby again from its upgraded source");
        }
        if (upgrade.status().phase().isRunning()) {
            return Reply.conflict("upgrade_running", "an upgrade is running", null);
        }
        Effects.Observation seen = effects.observe().orElse(null);
        if (seen == null || !seen.isPrimary()) {
            return Reply.conflict("not_leader", "only the leader can begin an upgrade", null);
        }
        var check = ClusterCheck.of(request, seen.members(), node, effects);
        PostgresVersion current = node.installation().version();
        if (request.version() <= current.major()) {
            return refused("the cluster runs PostgreSQL " + current + " already");
        }
        if (upgrade.openState().isPresent()) {
            return refused("the members still keep the data from before the last upgrade. Finish that first");
        }
        Optional<String> objection = node.objectionTo(check.attempt().target().version());
        if (objection.isPresent()) {
            return refused(objection.get());
        }
        upgrade.begin(check);
        return status();
    }

    /** Begins a rollback. A write can still overtake one that is not forced, and the cluster then keeps the new version. */
    public synchronized Reply rollBack(RollbackRequest request) {
        MemberState state = upgrade.state().orElse(null);
        if (state == null || upgrade.status().phase() == UpgradeStatus.Phase.CHECKING) {
            return irreversible("this node has taken part in no upgrade, or still runs the checks");
        }
        if (state.stage().isGivenUp()) {
            return status();
        }
        MemberStates members = MemberStates.ask(state, node.self(), effects);
        if (members.isFinishing() || state.hasNewMembers(node.identity())) {
            return irreversible("the upgrade is finished. Only a restore of the old archive leads back");
        }
        boolean isForced = Boolean.TRUE.equals(request.force());
        if (!isForced && members.isKept()) {
            return irreversible(
                    "the cluster has taken writes or served change feeds since the upgrade. A forced rollback discards those writes");
        }
        if (!isForced && state.vote() == Vote.KEEP) {
            return irreversible("this member cannot prove that there was no write. Ask another one");
        }
        if (!isForced && !members.canGoBack() && !Participant.decidesAlone(state, node.self())) {
            return Reply.unavailable("no_quorum", "too few members answer to prove that there was no write");
        }
        if (effects.folder().lacksOldData() && !members.hasOldDataBesideSource()) {
            return Reply.unavailable(
                    "no_quorum", "no member with the old data answers, so a rollback could delete the last copy");
        }
        upgrade.order(isForced ? Participant.Order.FORCE_BACK : Participant.Order.ROLL_BACK);
        return status();
    }

    /** Gives the way back up, so that the members delete the old data. */
    public synchronized Reply finish() {
        UpgradeStatus.Phase phase = upgrade.status().phase();
        if (phase != UpgradeStatus.Phase.UPGRADED && phase != UpgradeStatus.Phase.FINISHED) {
            return refused("this node has no complete upgrade to finish");
        }
        upgrade.order(Participant.Order.FINISH);
        return status();
    }

    private static Reply refused(String reason) {
        return Reply.conflict("upgrade_refused", reason, null);
    }

    private static Reply irreversible(String reason) {
        return Reply.conflict("not_reversible", reason, null);
    }
}
