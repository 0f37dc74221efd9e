package io.omnisql.operator.plan.model;

import io.omnisql.operator.api.PostgresStatus;
import java.util.List;

/** The next action for a cluster. All actions are idempotent. */
public sealed interface Action {
    /** The reason, as a sentence for users. */
    String why();

    /** No action is needed. */
    record Idle(String why) implements Action {}

    /** Wait: another component must finish its work first. */
    record Await(Subject subject, String why) implements Action {}

    /** The reason for waiting. */
    enum Subject {
        /** Foreign objects have names that the cluster needs. */
        NAMES,
        /** Kubernetes refuses an object that the next step needs. */
        REFUSAL,
        /** No usable certificate is available to start nodes with. */
        CERTIFICATE,
        /** The nodes have not bootstrapped the cluster yet. */
        BOOTSTRAP,
        /** Pods are starting, terminating or not ready yet. */
        PODS,
        /** New members are catching up. */
        CATCHING_UP,
        /** The data of the old engine are not migrated yet. */
        MIGRATION,
        /** The nodes change the major version of PostgreSQL. */
        UPGRADE,
        /** A member is fenced. */
        FENCE,
        /** Too few voters are healthy or agree. */
        QUORUM
    }

    /** Set the number of pods; creates the StatefulSet if it does not exist. */
    record KeepPods(int count, String why) implements Action {}

    /** Delete a pod, so that Kubernetes recreates it from the newest template, possibly on another machine. */
    record DeletePod(PodView pod, boolean byForce, String why) implements Action {}

    /** Delete a volume claim with its volume. */
    record DeleteClaim(ClaimView claim, String why) implements Action {}

    /** Recreate the StatefulSet without restarting its pods. This is the only way to change the size in its volume claim template. */
    record RenewPodSet(String why) implements Action {}

    /** Make an empty node join the cluster as a learner. */
    record Join(PodView pod, String clusterUid, long memberId, List<String> members, String why) implements Action {}

    /** Reset a node that is no longer a member: its data is deleted. */
    record Retire(PodView pod, String why) implements Action {}

    /** Make a node end its client sessions and refuse new ones after it has left the Services, or make it accept clients again. */
    record Drain(PodView pod, boolean drain, String why) implements Action {}

    /** Transfer leadership to the given member. */
    record HandOver(PodView via, long memberId, String why) implements Action {}

    /** Record in the status which member becomes the new cluster, before that member is changed. */
    record ChooseSurvivor(PodView pod, String why) implements Action {}

    /** Make the node a new cluster of one member, if it belongs to the given cluster. */
    record Recover(PodView pod, String clusterUid, String why) implements Action {}

    /** Change the voters, if the current configuration still has the expected ID. */
    record Reconfigure(PodView via, long expectedConfigurationId, List<Member> members, String why) implements Action {}

    /** Record a major upgrade in the status, before the nodes hear of it. */
    record RecordUpgrade(PostgresStatus.Upgrade upgrade, String why) implements Action {}

    /** Make the leader check a major upgrade, and carry it out if the checks pass. */
    record StartUpgrade(PodView leader, PostgresStatus.Upgrade upgrade, String why) implements Action {}

    /** Undo a major upgrade. The node refuses if that would lose a write. */
    record RollBackUpgrade(PodView via, String why) implements Action {}

    /** Make the members delete the data from before a major upgrade. */
    record FinishUpgrade(PodView via, String why) implements Action {}

    /** Make a standby cluster replay the rest of its archive and take writes. With {@code force} it gives up WAL that it cannot read. */
    record Promote(PodView pod, boolean force, String why) implements Action {}
}
