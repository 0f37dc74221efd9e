package io.omnisql.operator.dependent.desired;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.omnisql.operator.api.GroupTemplate;
import io.omnisql.operator.api.OmniSqlShardedDatabase;
import io.omnisql.operator.api.OmniSqlShardedDatabaseSpec;
import io.omnisql.operator.dependent.desired.DesiredState.ReleaseImages;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The input from which the Kubernetes objects of a sharded database are generated.
 *
 * @param images default images of this release
 * @param tls the routers' certificate; null if none is available
 * @param running whether the routers have pods
 */
public record DesiredRouters(
        OmniSqlShardedDatabase database,
        ReleaseImages images,
        Credentials credentials,
        @Nullable TlsMaterial tls,
        Groups groups,
        boolean running) {
    /** Secrets that are generated once. */
    public record Credentials(String ownerPassword, String routerSecret) {
        /** What a router of this database sends with this report of its groups, in answer to this challenge. */
        public String signature(String challenge, String report) {
            return HexFormat.of().formatHex(Hmac.of(routerSecret.strip(), "groups\n" + challenge + "\n" + report));
        }

        @Override
        public String toString() {
            return "Credentials[…]"; // They must not reach a log.
        }
    }

    /**
     * What the routers are told about the groups, and how a new one begins.
     *
     * @param offered the groups whose addresses they get
     * @param retired the groups that they empty
     * @param authorities the certificate authorities of the offered groups, in PEM
     * @param restoresNew a cluster that is created now begins with the backup of the spec, if that has one
     */
    public record Groups(List<Integer> offered, List<Integer> retired, String authorities, boolean restoresNew) {}

    /** The spec of the database. */
    public OmniSqlShardedDatabaseSpec spec() {
        return database.getSpec();
    }

    /** The template of the groups. */
    public GroupTemplate template() {
        return spec().template();
    }

    /** The names of the database's objects. */
    public ShardedNames names() {
        return ShardedNames.of(database);
    }

    /** Metadata of an object that Kubernetes deletes with the database. */
    public ObjectMeta owned(String name) {
        return Metadata.owned(database, name, names().labels());
    }

    /** Metadata of an object that is kept or deleted together with the volumes of the groups. */
    public ObjectMeta kept(String name) {
        return Metadata.kept(owned(name), template().storage());
    }
}
