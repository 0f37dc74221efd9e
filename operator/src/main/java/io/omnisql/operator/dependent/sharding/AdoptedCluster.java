package io.omnisql.operator.dependent.sharding;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.operator.api.BootstrapSpec;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.GroupStage;
import io.omnisql.operator.api.GroupTemplate;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.OmniSqlClusterSpec;
import io.omnisql.operator.api.OmniSqlShardedDatabase;
import io.omnisql.operator.api.OmniSqlShardedDatabaseSpec;
import io.omnisql.operator.api.TlsSpec;
import io.omnisql.operator.dependent.desired.DesiredRouters;
import io.omnisql.operator.dependent.desired.ShardedNames;
import io.omnisql.operator.dependent.secret.ConnectionSecret;
import io.omnisql.operator.dependent.secret.RouterSecret;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An existing cluster as group 1. Its spec stays its administrator's, and it is not deleted with the database. */
public final class AdoptedCluster {
    /** Annotation with the name of the database. Routers can log in as any role, so the cluster's administrator must agree. */
    private static final String CONSENT = "omnisql.io/first-group-of";

    private AdoptedCluster() {}

    /**
     * Why a cluster, or null for a missing one, cannot be group 1. Once its nodes admit the routers, only its version is checked:
     * an upgrade of the other groups alone would stop the database.
     */
    public static Optional<String> obstacle(@Nullable OmniSqlCluster cluster, OmniSqlShardedDatabase database) {
        if (cluster == null) {
            return Optional.of("does not exist");
        }
        PostgresVersion version = database.getSpec().template().postgresql().majorVersion();
        if (cluster.getSpec().postgresql().majorVersion() != version) {
            return Optional.of("needs the same postgresql.version as the template, which has " + version);
        }
        String name = database.getMetadata().getName();
        String present = cluster.getMetadata().getLabels().get(ShardedNames.DATABASE);
        if (present != null) {
            return present.equals(name) ? Optional.empty() : Optional.of("is a group of " + present);
        }
        if (!name.equals(cluster.getMetadata().getAnnotations().get(CONSENT))) {
            return Optional.of("needs the annotation " + CONSENT + "=" + name);
        }
        return mismatch(cluster.getSpec(), database.getSpec().template())
                .or(() -> lostProtection(cluster.getSpec(), database.getSpec()))
                .or(() -> managedObjects(cluster.getSpec()))
                .or(() -> unfinishedWork(cluster));
    }

    private static Optional<String> mismatch(OmniSqlClusterSpec cluster, GroupTemplate template) {
        var own = cluster.postgresql();
        if (cluster.tls().mode() != TlsSpec.Mode.Operator || cluster.tls().asksClients()) {
            return Optional.of("needs tls.mode Operator and tls.clientAuth None");
        }
        if (cluster.gateway() != null && cluster.gateway().replicas() > 0) {
            return Optional.of("has gateways, which cannot serve a group. Remove spec.gateway");
        }
        // The API server has checked that the nodes of a group start with the template's parameters.
        return own.owner().equals(template.postgresql().owner())
                        && own.parameters().equals(template.postgresql().parameters())
                ? Optional.empty()
                : Optional.of("needs the same postgresql.owner and postgresql.parameters as the template");
    }

    /** Rows move to other groups, and clients come through the routers. Neither has the cluster's spec. */
    private static Optional<String> lostProtection(OmniSqlClusterSpec cluster, OmniSqlShardedDatabaseSpec database) {
        if (cluster.backup() != null && database.template().backup() == null) {
            return Optional.of("has backups, so the other groups need template.backup");
        }
        if (cluster.postgresql().pgHba() != null
                && database.template().postgresql().pgHba() == null) {
            return Optional.of("has login rules, so the routers need template.postgresql.pgHba");
        }
        var own = cluster.networkPolicy();
        var routers = database.networkPolicy();
        return own.enabled()
                        && (!routers.enabled()
                                || (!own.clients().isEmpty()
                                        && routers.clients().isEmpty()))
                ? Optional.of("restricts its clients, so the database needs such a networkPolicy too")
                : Optional.empty();
    }

    /** The operator would change them in this group alone, and there undo what clients change through a router. */
    private static Optional<String> managedObjects(OmniSqlClusterSpec cluster) {
        return cluster.roles().isEmpty()
                        && cluster.schemas().isEmpty()
                        && cluster.databases().stream()
                                .noneMatch(each -> each.name().equals(ConnectionSecret.DATABASE))
                ? Optional.empty()
                : Optional.of(
                        "must not list roles, schemas or the database omnisql. Remove these entries: their objects stay");
    }

    private static Optional<String> unfinishedWork(OmniSqlCluster cluster) {
        if (BootstrapSpec.Standby.of(cluster.getSpec())
                .filter(standby -> !standby.promote())
                .isPresent()) {
            return Optional.of("is a standby cluster");
        }
        var status = cluster.getStatus();
        if (status == null
                || !status.holds(Condition.READY)
                || !Objects.equals(
                        status.observedGeneration(), cluster.getMetadata().getGeneration())) {
            return Optional.of("is not Ready");
        }
        return Optional.ofNullable(status.postgresql())
                .filter(data -> data.version()
                                != cluster.getSpec().postgresql().majorVersion().major()
                        || data.upgrade() != null)
                .map(_ -> "has begun an upgrade of PostgreSQL");
    }

    /** The cluster's metadata, with the label and the annotations that make its nodes admit the routers. */
    public static ObjectMeta metadata(OmniSqlCluster cluster, DesiredRouters desired, GroupStage stage) {
        return new ObjectMetaBuilder(cluster.getMetadata())
                .addToLabels(ShardedNames.DATABASE, desired.names().database())
                .addToAnnotations(GroupCluster.STAGE, stage.name())
                .addToAnnotations(RouterSecret.DIGEST, RouterSecret.digest(desired))
                .build();
    }
}
