package io.omnisql.operator.dependent.node;

import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.ShardedNames;
import io.omnisql.operator.dependent.secret.RouterSecret;

/** Mounts the {@link RouterSecret} in the pods of routers and of the nodes of their groups. */
public final class RouterSecretMount {
    private static final String VOLUME = "router-secret";
    private static final String FOLDER = "/etc/omnisql-secrets/routers";

    /** The mounted file. */
    public static final String FILE = FOLDER + "/" + RouterSecret.SECRET;

    private RouterSecretMount() {}

    /** The volume with the Secret of this database. */
    public static Volume volume(ShardedNames names) {
        return NodePod.secret(VOLUME, names.routers(), RouterSecret.SECRET);
    }

    /** The mount that contains {@link #FILE}. */
    public static VolumeMount mount() {
        return PostgresContainer.readOnly(VOLUME, FOLDER);
    }

    /** The template of a node's pod, with the routers' secret if the cluster is a group. */
    static PodTemplateSpec admittingRouters(PodTemplateSpec template, DesiredState desired) {
        var metadata = desired.cluster().getMetadata();
        String database = metadata.getLabels().get(ShardedNames.DATABASE);
        if (database == null) {
            return template;
        }
        return new PodTemplateSpecBuilder(template)
                .editMetadata()
                .addToLabels(ShardedNames.DATABASE, database)
                .addToAnnotations(RouterSecret.DIGEST, metadata.getAnnotations().getOrDefault(RouterSecret.DIGEST, ""))
                .endMetadata()
                .editSpec()
                .addToVolumes(volume(new ShardedNames(metadata.getNamespace(), database)))
                .editFirstContainer()
                .addToEnv(NodeContainer.env("OMNISQL_SQL_ROUTER_SECRET_FILE", FILE))
                .addToVolumeMounts(mount())
                .endContainer()
                .endSpec()
                .build();
    }
}
