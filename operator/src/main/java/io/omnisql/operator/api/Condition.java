package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;

/** A condition of a cluster, as defined by the Kubernetes API conventions. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Condition(
        String type,
        @JsonPropertyDescription("True, False or Unknown.") String status,

        @JsonPropertyDescription("Generation of the spec that the condition describes.")
        long observedGeneration,

        @JsonPropertyDescription("Time of the last change of the status.")
        String lastTransitionTime,

        @JsonPropertyDescription("Cause as one word.") String reason,
        @JsonPropertyDescription("Explanation for users.") String message) {
    /** All wanted voters are ready in one configuration, and no change is in progress. */
    public static final String READY = "Ready";

    /** A quorum of voters answers and has a leader, so the cluster accepts writes. */
    public static final String AVAILABLE = "Available";

    /** The operator is changing the cluster or waiting for a change. */
    public static final String PROGRESSING = "Progressing";

    /** A voter is unhealthy, no member answers, or a rollout is stuck. */
    public static final String DEGRADED = "Degraded";

    /** Any one voter can be stopped without losing the quorum. */
    public static final String QUORUM_SAFE = "QuorumSafe";

    /** The cluster is bootstrapped. This condition never becomes False again. */
    public static final String INITIALIZED = "Initialized";

    /** All connections are encrypted with a valid certificate. */
    public static final String CERTIFICATES_VALID = "CertificatesValid";

    /** The last reconciliation succeeded. */
    public static final String RECONCILED = "Reconciled";

    /** The volumes have their wanted size, and no member reports a lack of space. */
    public static final String VOLUMES_READY = "VolumesReady";

    /** No container of a member was recently killed at its memory limit. The condition is present only as long as it is False. */
    public static final String MEMORY_SUFFICIENT = "MemorySufficient";

    /** No member lacks processor time. The condition is present only as long as it is False. */
    public static final String CPU_SUFFICIENT = "CpuSufficient";

    /** The leader does not change frequently. The condition is present only as long as it is False. */
    public static final String LEADER_STABLE = "LeaderStable";

    /** The spec has no value that is valid but probably a mistake. The condition is present only as long as it is False. */
    public static final String SPEC_PLAUSIBLE = "SpecPlausible";

    /** No machine or zone has a majority of the members. The condition is present only as long as it is False or Unknown. */
    public static final String MEMBERS_SPREAD = "MembersSpread";

    /** No member reports a warning. The condition is present only as long as it is False. */
    public static final String NO_WARNINGS = "NoWarnings";

    /** The objects for the Prometheus operator exist. The condition is present only if the spec asks for them. */
    public static final String MONITORED = "Monitored";

    /** The operator has carried out {@code forceNewCluster}. The condition is present only if the spec contains this order. */
    public static final String NEW_CLUSTER_FORCED = "NewClusterForced";

    /** All wanted read replicas are ready and up to date. The condition is present only if the spec asks for read replicas. */
    public static final String READERS_READY = "ReadersReady";

    /** All wanted gateways are ready and up to date. The condition is present only if the spec asks for gateways, or some still run. */
    public static final String GATEWAYS_READY = "GatewaysReady";

    /**
     * The database roles are as the spec wants them. The condition is present only if the spec names roles or a superuser, or if the password of the first
     * role cannot be set.
     */
    public static final String ROLES_READY = "RolesReady";

    /** The schemas are as the spec wants them. The condition is present only if the spec names schemas. */
    public static final String SCHEMAS_READY = "SchemasReady";

    /** The databases and their extensions are as the spec wants them. The condition is present only if the spec names databases. */
    public static final String DATABASES_READY = "DatabasesReady";

    /** The nodes have migrated the data of the old engine. The condition is present only as long as it is False. */
    public static final String MIGRATED = "Migrated";

    /** The data have the major version of the spec. The condition is present only after that version has changed. */
    public static final String UPGRADED = "Upgraded";

    /** A base backup exists, and the last one succeeded. The condition is present only if the spec asks for backups. */
    public static final String BACKED_UP = "BackedUp";

    /** The decided WAL reaches the store in time. The condition is present only if the spec asks for backups. */
    public static final String ARCHIVING = "Archiving";

    /** The last verification of a backup succeeded. The condition is present only if one is scheduled or has run. */
    public static final String BACKUP_VERIFIED = "BackupVerified";

    /** The cluster began with the backup that the spec names. The condition is present only if the spec names one. */
    public static final String RESTORED = "Restored";

    /** The import that the spec names is done, and is never repeated. The condition is present only if the spec names one. */
    public static final String IMPORTED = "Imported";

    /** The condition holds. */
    public static final String TRUE = "True";

    /** The condition does not hold. */
    public static final String FALSE = "False";

    /** The operator cannot tell whether the condition holds. */
    public static final String UNKNOWN = "Unknown";
}
