package io.omnisql.operator.reconcile.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.MicroTime;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.events.v1.EventBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.plan.backup.BackupStatus;
import io.omnisql.operator.plan.backup.RestoreStatus;
import io.omnisql.operator.plan.backup.StandbyPlan;
import io.omnisql.operator.plan.certificate.CertificateStep;
import io.omnisql.operator.plan.migration.MigrationStatus;
import io.omnisql.operator.plan.status.ImportStatus;
import io.omnisql.operator.plan.status.Obstacle;
import io.omnisql.operator.plan.status.PrimaryStatus;
import io.omnisql.operator.plan.upgrade.UpgradeProgress;
import io.omnisql.operator.plan.volume.VolumeStatus;
import java.time.Clock;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/** Publishes Kubernetes events about changes and failures. {@code kubectl describe} shows them. */
public final class ClusterEvents {
    private static final Logger LOG = Logger.getLogger(ClusterEvents.class);

    /** Kubernetes requires all six digits. */
    public static final DateTimeFormatter MICROS =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'").withZone(ZoneOffset.UTC);

    private static final int NOTE_LENGTH_MAX = 1000;

    private final KubernetesClient client;
    private final Clock clock;

    public ClusterEvents(KubernetesClient client, Clock clock) {
        this.client = client;
        this.clock = clock;
    }

    /** Publishes an event of the type Normal. */
    public void normal(HasMetadata object, String reason, String note) {
        publish(object, "Normal", reason, note);
    }

    /** Publishes an event of the type Warning. */
    public void warning(HasMetadata object, String reason, String note) {
        publish(object, "Warning", reason, note);
    }

    private void publish(HasMetadata object, String type, String reason, String note) {
        var metadata = object.getMetadata();
        var event = new EventBuilder()
                .withNewMetadata()
                .withGenerateName(metadata.getName() + "-")
                .withNamespace(metadata.getNamespace())
                .endMetadata()
                .withType(type)
                .withReason(reason)
                .withAction(reason)
                .withNote(note.length() <= NOTE_LENGTH_MAX ? note : note.substring(0, NOTE_LENGTH_MAX))
                .withEventTime(new MicroTime(MICROS.format(clock.instant())))
                .withReportingController(Names.OPERATOR)
                .withReportingInstance(Objects.requireNonNullElse(System.getenv("HOSTNAME"), Names.OPERATOR))
                .withRegarding(new ObjectReferenceBuilder()
                        .withApiVersion(object.getApiVersion())
                        .withKind(object.getKind())
                        .withName(metadata.getName())
                        .withNamespace(metadata.getNamespace())
                        .withUid(metadata.getUid())
                        .build())
                .build();
        try {
            client.resource(event).create();
        } catch (KubernetesClientException e) {
            LOG.warnf("Event not published: cluster=%s reason=%s cause=%s", metadata.getName(), reason, e.getMessage());
        }
    }

    /** Publishes an event for a completed certificate step. */
    public void certificates(HasMetadata cluster, CertificateStep step) {
        switch (step) {
            case CertificateStep.Keep keep -> {}
            case CertificateStep.Lack lack -> {} // The condition reports it.
            case CertificateStep.Begin begin -> normal(cluster, "CertificateIssued", step.why());
            case CertificateStep.IssueAuthority issue -> normal(cluster, "AuthorityRenewed", step.why());
            case CertificateStep.Trust trust -> normal(cluster, "AuthorityTrusted", step.why());
            case CertificateStep.ChangeCertificate change -> normal(cluster, "CertificateRenewed", step.why());
            case CertificateStep.Distrust distrust -> normal(cluster, "AuthorityDistrusted", step.why());
        }
    }

    /** The events tell a lost quorum from a leader without a primary. */
    private void availability(OmniSqlCluster cluster, StatusChange change) {
        var before = change.before().condition(Condition.AVAILABLE);
        boolean lackedPrimary = before.filter(ClusterEvents::lacksPrimary).isPresent();
        Condition lost = lackedPrimary
                ? change.isFalseForAnotherReason(Condition.AVAILABLE)
                : change.becameFalse(Condition.AVAILABLE);
        if (lost != null && !lost.reason().equals(UpgradeProgress.UPGRADING)) {
            warning(cluster, lacksPrimary(lost) ? lost.reason() : "QuorumLost", lost.message());
        }
        Optional.ofNullable(change.becameTrue(Condition.AVAILABLE))
                .ifPresent(condition -> normal(cluster, "QuorumRestored", condition.message()));
    }

    private static boolean lacksPrimary(Condition available) {
        return available.reason().equals(PrimaryStatus.NO_PRIMARY);
    }

    /** Publishes events for changes of conditions that may need action by a user. */
    public void transitions(OmniSqlCluster cluster, StatusChange change) {
        Optional.ofNullable(change.becameTrue("Initialized"))
                .ifPresent(condition -> normal(cluster, "Initialized", condition.message()));
        availability(cluster, change);
        Optional.ofNullable(change.becameTrue("Degraded"))
                .ifPresent(condition -> warning(cluster, condition.reason(), condition.message()));
        Optional.ofNullable(change.isNewlyFalse(Condition.CERTIFICATES_VALID))
                .ifPresent(condition -> warning(cluster, "Certificate" + condition.reason(), condition.message()));
        Optional.ofNullable(change.isNewlyFalse("Monitored"))
                .ifPresent(condition -> warning(cluster, condition.reason(), condition.message()));
        Stream.of(Condition.ROLES_READY, Condition.SCHEMAS_READY, Condition.DATABASES_READY)
                .flatMap(type -> Stream.ofNullable(change.isNewlyFalse(type)))
                .forEach(condition -> warning(cluster, condition.reason(), condition.message()));
        Optional.ofNullable(change.isFalseForAnotherReason(Condition.MIGRATED))
                .filter(condition -> condition.reason().equals(MigrationStatus.REFUSED))
                .ifPresent(condition -> warning(cluster, condition.reason(), condition.message()));
        Optional.ofNullable(change.becameTrue(Condition.NEW_CLUSTER_FORCED))
                .ifPresent(condition -> normal(cluster, "NewClusterForced", condition.message()));
        Optional.ofNullable(change.isFalseForAnotherReason(Condition.NEW_CLUSTER_FORCED))
                .ifPresent(condition -> warning(cluster, "NewCluster" + condition.reason(), condition.message()));
        Optional.ofNullable(change.isFalseForAnotherReason(Condition.RECONCILED))
                .ifPresent(condition -> warning(cluster, condition.reason(), condition.message()));
        Stream.of(Condition.READY, Condition.READERS_READY)
                .flatMap(type -> Stream.ofNullable(change.isFalseForAnotherReason(type)))
                .filter(condition -> Obstacle.Reason.isOne(condition.reason()))
                .forEach(condition -> warning(cluster, condition.reason(), condition.message()));
        Stream.of(
                        Condition.VOLUMES_READY,
                        Condition.MEMORY_SUFFICIENT,
                        Condition.CPU_SUFFICIENT,
                        Condition.LEADER_STABLE,
                        Condition.SPEC_PLAUSIBLE)
                .flatMap(type -> Stream.ofNullable(change.isFalseForAnotherReason(type)))
                .filter(condition -> !condition.reason().equals(VolumeStatus.RESIZING))
                .forEach(condition -> warning(cluster, condition.reason(), condition.message()));
        backups(cluster, change);
        upgrade(cluster, change);
        Optional.ofNullable(change.becameTrue("Ready"))
                .ifPresent(condition -> normal(cluster, "Ready", condition.message()));
    }

    private void upgrade(OmniSqlCluster cluster, StatusChange change) {
        Stream.of(change.isFalseForAnotherReason(Condition.UPGRADED), change.becameTrue(Condition.UPGRADED))
                .filter(Objects::nonNull)
                .forEach(condition -> publish(
                        cluster,
                        UpgradeProgress.PROBLEMS.contains(condition.reason()) ? "Warning" : "Normal",
                        condition.reason(),
                        condition.message()));
    }

    private void backups(OmniSqlCluster cluster, StatusChange change) {
        var normalCourse = Set.of(
                BackupStatus.NOT_YET,
                RestoreStatus.RESTORING,
                StandbyPlan.STANDBY,
                ImportStatus.Phase.AwaitingImport.name(),
                ImportStatus.Phase.Importing.name());
        Stream.of(
                        Condition.BACKED_UP,
                        Condition.ARCHIVING,
                        Condition.BACKUP_VERIFIED,
                        Condition.RESTORED,
                        Condition.IMPORTED)
                .flatMap(type -> Stream.ofNullable(change.isFalseForAnotherReason(type)))
                .filter(condition -> !normalCourse.contains(condition.reason()))
                .forEach(condition -> warning(cluster, condition.reason(), condition.message()));
        Stream.of(Condition.ARCHIVING, Condition.RESTORED, Condition.IMPORTED)
                .flatMap(type -> Stream.ofNullable(change.becameTrue(type)))
                .forEach(condition -> normal(cluster, condition.type(), condition.message()));
        change.newTime(OmniSqlClusterStatus.Backup::lastBackupAt)
                .ifPresent(time -> normal(cluster, "BackupCompleted", "a base backup ended at " + time));
        change.newTime(OmniSqlClusterStatus.Backup::lastVerifiedAt)
                .ifPresent(time -> normal(cluster, "BackupVerified", "a verification succeeded at " + time));
    }
}
