package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.kubernetes.model.annotation.LabelSelector;
import io.fabric8.kubernetes.model.annotation.StatusReplicas;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of the cluster at the last reconciliation. It is a cache for users and tools: if the members know a fact, the operator asks
 * them and does not use this status.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record OmniSqlClusterStatus(
        @JsonPropertyDescription("Generation of the spec that this status describes.") @Nullable
        Long observedGeneration,

        @JsonPropertyDescription("Summary for people. Programs should read the conditions.") @Nullable
        String phase,

        @JsonPropertyDescription("Ready members and all members, for example 2/3.") @Nullable
        String ready,

        @StatusReplicas @JsonPropertyDescription("Number of members in the newest configuration.") @Nullable
        Integer replicas,

        @JsonPropertyDescription("Number of ready members.") @Nullable
        Integer readyReplicas,

        @LabelSelector @JsonPropertyDescription("Label selector of the pods.") @Nullable
        String selector,

        @JsonPropertyDescription("Version of the members, or 'mixed' during an upgrade.") @Nullable
        String version,

        @JsonPropertyDescription("Unique id of the cluster.") @Nullable
        String clusterUid,

        @JsonPropertyDescription("Pod of the leader.") @Nullable
        String leader,

        @JsonPropertyDescription("Id of the newest configuration.") @Nullable
        Long configurationId,

        @JsonPropertyDescription("Id for the next new member.") @Nullable
        Long nextMemberId,

        @JsonPropertyDescription("State of each node, by ordinal.") @Nullable
        List<MemberStatus> members,

        @JsonPropertyDescription("Read replicas. Missing if there are none.") @Nullable
        Readers readers,

        @JsonPropertyDescription("Gateways. Missing if there are none.") @Nullable
        Gateway gateway,

        @JsonPropertyDescription("Change that is in progress.") @Nullable
        String step,

        @JsonPropertyDescription("Where clients connect.") @Nullable
        Connection connection,

        @JsonPropertyDescription("Progress of the order in spec.recovery.forceNewCluster.") @Nullable
        RecoveryStatus recovery,

        @JsonPropertyDescription("The newest backup. Missing if the spec asks for no backups.") @Nullable
        Backup backup,

        @JsonPropertyDescription("Major version of PostgreSQL. Missing until the cluster is bootstrapped.") @Nullable
        PostgresStatus postgresql,

        @Nullable List<Condition> conditions) {

    /** An empty status. */
    public static OmniSqlClusterStatus empty() {
        return new OmniSqlClusterStatus(
                null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null,
                null, null, null);
    }

    /** A copy with other conditions. */
    public OmniSqlClusterStatus withConditions(List<Condition> others) {
        return with(phase, readers, recovery, backup, others);
    }

    /** A copy with another record of the {@code forceNewCluster} order. */
    public OmniSqlClusterStatus withRecovery(@Nullable RecoveryStatus other) {
        return with(phase, readers, other, backup, conditions);
    }

    /** A copy with another state of the read replicas. */
    public OmniSqlClusterStatus withReaders(@Nullable Readers others) {
        return with(phase, others, recovery, backup, conditions);
    }

    /** A copy with another state of backups. */
    public OmniSqlClusterStatus withBackup(@Nullable Backup other) {
        return with(phase, readers, recovery, other, conditions);
    }

    /** A copy with this condition, in place of one of the same type. */
    public OmniSqlClusterStatus withCondition(Condition other) {
        return withConditions(
                condition(other.type()).isPresent()
                        ? conditionsOrNone().stream()
                                .map(own -> own.type().equals(other.type()) ? other : own)
                                .toList()
                        : Stream.concat(conditionsOrNone().stream(), Stream.of(other))
                                .toList());
    }

    /** A copy with another major version or upgrade. */
    public OmniSqlClusterStatus withPostgresql(PostgresStatus other) {
        return new OmniSqlClusterStatus(
                observedGeneration,
                phase,
                ready,
                replicas,
                readyReplicas,
                selector,
                version,
                clusterUid,
                leader,
                configurationId,
                nextMemberId,
                members,
                readers,
                gateway,
                step,
                connection,
                recovery,
                backup,
                other,
                conditions);
    }

    /** A copy with another state of the gateways. */
    public OmniSqlClusterStatus withGateway(Gateway other) {
        return new OmniSqlClusterStatus(
                observedGeneration,
                phase,
                ready,
                replicas,
                readyReplicas,
                selector,
                version,
                clusterUid,
                leader,
                configurationId,
                nextMemberId,
                members,
                readers,
                other,
                step,
                connection,
                recovery,
                backup,
                postgresql,
                conditions);
    }

    /** A copy with another phase. */
    public OmniSqlClusterStatus withPhase(String other) {
        return with(other, readers, recovery, backup, conditions);
    }

    private OmniSqlClusterStatus with(
            @Nullable String newPhase,
            @Nullable Readers newReaders,
            @Nullable RecoveryStatus newRecovery,
            @Nullable Backup newBackup,
            @Nullable List<Condition> newConditions) {
        return new OmniSqlClusterStatus(
                observedGeneration,
                newPhase,
                ready,
                replicas,
                readyReplicas,
                selector,
                version,
                clusterUid,
                leader,
                configurationId,
                nextMemberId,
                members,
                newReaders,
                gateway,
                step,
                connection,
                newRecovery,
                newBackup,
                postgresql,
                newConditions);
    }

    /** The conditions; an empty list if there are none. */
    public List<Condition> conditionsOrNone() {
        return conditions == null ? List.of() : conditions;
    }

    /** The condition of this type. */
    public Optional<Condition> condition(String type) {
        return conditionsOrNone().stream()
                .filter(condition -> condition.type().equals(type))
                .findFirst();
    }

    /** Whether the condition of this type exists and is True. */
    public boolean holds(String type) {
        return condition(type)
                .filter(condition -> condition.status().equals(Condition.TRUE))
                .isPresent();
    }

    /** Whether the cluster was ever bootstrapped. If so, nodes with empty volumes must not bootstrap another one. */
    public boolean wasInitialized() {
        return holds(Condition.INITIALIZED);
    }

    /**
     * The state of one node. Values that change with every write are only available as metrics, so that the status is rarely written.
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record MemberStatus(
            int ordinal,
            String pod,

            @JsonPropertyDescription("Id in the replication protocol. The id of a replaced member is never used again.")
            @Nullable
            Long memberId,

            @JsonPropertyDescription("Leader or Follower.") @Nullable
            String role,

            @JsonPropertyDescription(
                    "Joining, Learner, Voting or Retired. Former: member of the cluster before a recovery. Unknown: the node does not answer.")
            String state,

            @JsonPropertyDescription("Whether the node has caught up with the log.") @Nullable
            Boolean caughtUp,

            @Nullable String version,

            @JsonPropertyDescription("Whether the pod matches the current spec.")
            boolean upToDate) {}

    /** The number of read replicas. */
    public record Readers(
            @JsonPropertyDescription("Number of existing read replicas.")
            int replicas,

            @JsonPropertyDescription("Number of ready read replicas.")
            int readyReplicas) {}

    /** The number of gateways. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Gateway(
            @JsonPropertyDescription("Number of wanted gateways.")
            int replicas,

            @JsonPropertyDescription("Number of gateways that take new clients.")
            int readyReplicas,

            @JsonPropertyDescription("Their wanted image.") @Nullable
            String image) {}

    /** The newest backup. The lag of the archive changes all the time, so it is only a metric. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Backup(
            @JsonPropertyDescription("End of the newest base backup.") @Nullable
            String lastBackupAt,

            @JsonPropertyDescription("End of the last successful verification.") @Nullable
            String lastVerifiedAt) {}

    /** Where clients connect. */
    public record Connection(String host, int port, String database, String secretName) {}
}
