package io.omnisql.operator.dependent.desired;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.OmniSqlClusterSpec;
import io.omnisql.operator.api.OmniSqlClusterSpec.Resources;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The input from which all Kubernetes objects of a cluster are generated.
 *
 * @param parameters take the place of those in the spec
 * @param images default images of this release
 * @param pods number of pods of the StatefulSet
 * @param claimSize size in the volume claim template; it cannot be changed in an existing StatefulSet
 * @param initialMembers number of initial members
 * @param initialized the cluster is bootstrapped; the bootstrap settings are then removed, so that nodes with empty disks cannot create
 *     another cluster
 * @param credentials secrets that are generated once, when the cluster is created
 * @param readers the read replicas; null if they need no objects
 * @param tls certificates; null if nodes do not encrypt or no certificate is available yet
 * @param leader pod of the leader; null while none is known and healthy
 * @param gateways null if they need no objects
 */
public record DesiredState(
        OmniSqlCluster cluster,
        AcceptedParameters parameters,
        PodVersions versions,
        ReleaseImages images,
        int pods,
        String claimSize,
        int initialMembers,
        boolean initialized,
        Credentials credentials,
        @Nullable Readers readers,
        @Nullable TlsMaterial tls,
        @Nullable String leader,
        @Nullable Gateways gateways) {
    /** Default images of a release. */
    public record ReleaseImages(String node, String postgres) {
        /** The image in the spec, or else that of the release. */
        public String nodeFor(OmniSqlClusterSpec.Images chosen) {
            return Objects.requireNonNullElse(chosen.node(), node);
        }

        /** The image in the spec, or else that of the release. A minor version replaces its tag and digest; a major one extends its tag. */
        public String postgresFor(OmniSqlClusterSpec.Images chosen, OmniSqlClusterSpec.PostgreSql settings) {
            String version = settings.version();
            if (version != null && version.contains(".")) {
                return postgres.replaceFirst("[:@][^/]*$", "") + ":" + version;
            }
            return Objects.requireNonNullElse(chosen.postgres(), postgresOf(settings.majorVersion()));
        }

        private String postgresOf(PostgresVersion major) {
            if (major == PostgresVersion.DEFAULT) {
                return postgres;
            }
            String name = postgres.replaceFirst("@.*", "");
            return name + (name.matches(".*:[^/]*") ? "" : ":latest") + "-pg" + major;
        }
    }

    /**
     * The read replicas.
     *
     * @param pods number of pods of their StatefulSet
     * @param claimSize size in their volume claim template; it cannot be changed in an existing StatefulSet
     * @param serving at least one read replica is ready
     */
    public record Readers(int pods, String claimSize, boolean serving) {}

    /**
     * The gateways.
     *
     * @param pods wanted number; 0 while the last ones stop
     * @param serving at least one of the wanted gateways is ready
     */
    public record Gateways(int pods, String image, boolean serving) {}

    /** Secrets that are generated once. */
    public record Credentials(String ownerPassword, String adminToken, String peerSecret) {
        /** A secret for one purpose. It is the same in every reconciliation and does not reveal the admin token. */
        public byte[] derived(String purpose) {
            return Hmac.of(adminToken, purpose);
        }

        @Override
        public String toString() {
            return "Credentials[…]"; // They must not reach a log.
        }
    }

    /** The spec of the cluster. */
    public OmniSqlClusterSpec spec() {
        return cluster.getSpec();
    }

    /** Whether the pods run PgBouncer. */
    public boolean pooled() {
        return spec().pooler().enabled();
    }

    /** Whether the spec has queries for metrics. */
    public boolean hasQueries() {
        return !spec().monitoring().queries().isEmpty();
    }

    /** The image of the PostgreSQL container. */
    public String postgresImage() {
        return Objects.requireNonNullElse(versions.image(), images.postgresFor(spec().images(), spec().postgresql()));
    }

    /** Whether the nodes use TLS. */
    public boolean encrypted() {
        return spec().tls().encrypted();
    }

    /** The resources of a pod. Read replicas get those of the members unless they have their own. */
    public Resources resources(Role role) {
        return switch (role) {
            case MEMBER -> spec().resources();
            case READER -> Objects.requireNonNullElse(spec().readers().resources(), spec().resources());
        };
    }

    /** Whether the read-only Service selects the read replicas: only while at least one of them is ready. */
    public boolean readsAtReaders() {
        return readers != null && readers.serving() && readers.pods() > 0;
    }

    /** Whether the Service for clients selects the gateways. */
    public boolean servesAtGateways() {
        return gateways != null && gateways.serving();
    }

    /** The names of the cluster's objects. */
    public Names names() {
        return Names.of(cluster);
    }

    /** Metadata of an object that Kubernetes deletes with the cluster. */
    public ObjectMeta owned(String name) {
        return owned(name, Role.MEMBER);
    }

    /** Metadata of an object for nodes of this role. Kubernetes deletes it with the cluster. */
    public ObjectMeta owned(String name, Role role) {
        return Metadata.owned(cluster, name, names().labels(role));
    }

    /** Metadata of an object that only the gateways need. Kubernetes deletes it with the cluster. */
    public ObjectMeta ofGateways() {
        return Metadata.owned(cluster, names().gateways(), names().gatewayLabels());
    }

    /** Metadata of an object that is kept or deleted together with the volumes. */
    public ObjectMeta kept(String name) {
        return Metadata.kept(owned(name), spec().storage());
    }
}
