package io.omnisql.operator.api;

import static io.omnisql.operator.api.ClusterDefinition.at;

import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import java.nio.file.Path;
import java.util.List;

/** The custom resource definition of {@link OmniSqlShardedDatabase}. The fields of its template have the schemas of a cluster's. */
public final class ShardedDefinition {
    /** The checked-in file, relative to the module. */
    static final Path FILE = Path.of("../crds/omnisqlshardeddatabases.omnisql.io.yaml");

    private ShardedDefinition() {}

    /** As an object. */
    public static CustomResourceDefinition definition() {
        var definition = ClusterDefinition.generate(
                OmniSqlShardedDatabase.class, List.of("Groups", "Routers", "Phase", "Message", "Age"));
        var schema = schema(definition);
        var cluster = schema(ClusterDefinition.definition());
        var template = at(schema, "spec", "template");
        template.getProperties().replaceAll((field, generated) -> at(cluster, "spec", field));
        template.getXKubernetesValidations().add(ParameterRules.sharedBuffers(false));
        template.getXKubernetesValidations().add(ParameterRules.noSessionDefaults());
        at(schema, "spec", "networkPolicy", "clients").setMaxItems(32L);
        ClusterDefinition.keyed(at(schema, "spec", "bootstrap", "fromBackup", "groups"), "number");
        ClusterDefinition.boundMetadata(at(schema, "spec", "appSecretMetadata"));
        ExposureRules.restrictService(at(schema, "spec", "service"));
        ExposureRules.restrictCertifiedNames(at(schema, "spec", "tls"));
        ClusterDefinition.completeStatus(at(schema, "status"));
        var groups = at(schema, "status", "groups");
        ClusterDefinition.keyed(groups, "number");
        groups.setMaxItems(99L);
        groups.getItems().getSchema().setRequired(List.of("number", "stage"));
        return definition;
    }

    private static JSONSchemaProps schema(CustomResourceDefinition definition) {
        return definition.getSpec().getVersions().getFirst().getSchema().getOpenAPIV3Schema();
    }
}
