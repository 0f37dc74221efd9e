package io.omnisql.operator.api;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import io.fabric8.crdv2.generator.CRDGenerator;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceColumnDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaPropsBuilder;
import io.fabric8.kubernetes.api.model.apiextensions.v1.ValidationRule;
import io.fabric8.kubernetes.api.model.apiextensions.v1.ValidationRuleBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.omnisql.base.settings.PostgresVersion;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The custom resource definition: generated from the classes, plus rules that the generator does not support. */
public final class ClusterDefinition {
    /** The checked-in file, relative to the module. */
    public static final Path FILE = Path.of("../crds/omnisqlclusters.omnisql.io.yaml");

    private static final List<String> COLUMNS =
            List.of("Ready", "Leader", "Config", "Version", "Phase", "Storage", "Age");

    private static final String JSON = Serialization.asJson(generate());

    private ClusterDefinition() {}

    /** As YAML. */
    public static String yaml() {
        return yaml(definition());
    }

    static String yaml(CustomResourceDefinition definition) {
        return "# Generated from io.omnisql.operator.api by CustomResourceDefinitionTest; do not edit.\n"
                + Serialization.asYaml(definition).replaceFirst("^---\n", "");
    }

    /** As an object that the caller may change. */
    public static CustomResourceDefinition definition() {
        return Serialization.unmarshal(JSON, CustomResourceDefinition.class);
    }

    private static CustomResourceDefinition generate() {
        var definition = generate(OmniSqlCluster.class, COLUMNS);
        complete(definition);
        return definition;
    }

    /** The generator's output for a resource, simplified, and with its columns in this order. */
    static CustomResourceDefinition generate(Class<? extends HasMetadata> resource, List<String> columns) {
        var output = new MemoryOutput();
        new CRDGenerator()
                .customResourceClasses(resource)
                .forCRDVersions("v1")
                .withOutput(output)
                .generate();
        var definition =
                Serialization.unmarshal(output.bytes.toString(StandardCharsets.UTF_8), CustomResourceDefinition.class);
        var version = definition.getSpec().getVersions().getFirst();
        version.getAdditionalPrinterColumns()
                .sort(Comparator.comparingInt(
                        (CustomResourceColumnDefinition column) -> columns.indexOf(column.getName())));
        simplify(version.getSchema().getOpenAPIV3Schema());
        return definition;
    }

    private static JSONSchemaProps parameters(JSONSchemaProps schema) {
        return at(schema, "spec", "postgresql", "parameters");
    }

    private static void complete(CustomResourceDefinition definition) {
        var schema = definition.getSpec().getVersions().getFirst().getSchema().getOpenAPIV3Schema();
        completeStatus(at(schema, "status"));
        keyed(at(schema, "status", "members"), "ordinal");
        at(schema, "status", "members").getItems().getSchema().setRequired(List.of("ordinal", "pod", "state"));
        // The cost of a rule is estimated from the largest possible value.
        var parameters = parameters(schema);
        parameters.setMaxProperties(64L);
        var value = parameters.getAdditionalProperties().getSchema();
        allowIntegersAndAskForQuotes(value);
        value.setMaxLength(200L);
        value.setPattern("^([^$\\\\[:cntrl:]]|[$]user)*$");
        boundMetadata(at(schema, "spec", "appSecretMetadata"));
        boundMetadata(at(schema, "spec", "podMetadata"));
        boundMetadata(at(schema, "spec", "storage", "claimMetadata"));
        parameters.getXKubernetesValidations().addFirst(ParameterRules.names());
        parameters.getXKubernetesValidations().addAll(ParameterRules.all());
        at(schema, "spec").getXKubernetesValidations().add(ParameterRules.sharedBuffers(true));
        at(schema, "spec", "postgresql")
                .setXKubernetesValidations(Stream.of(PostgresVersion.values())
                        .map(ParameterRules::namesOf)
                        .toList());
        HbaSyntax.restrict(at(schema, "spec", "postgresql", "pgHba").getItems().getSchema());
        keyed(at(schema, "spec", "roles"), "name");
        var role = at(schema, "spec", "roles").getItems().getSchema();
        simplify(role);
        at(role, "memberOf").getItems().getSchema().setMaxLength(63L);
        at(schema, "spec", "services").getProperties().values().forEach(ExposureRules::restrictService);
        ExposureRules.restrictCertifiedNames(at(schema, "spec", "tls"));
        completeSchemasAndQueries(at(schema, "spec"));
        completeDatabases(at(schema, "spec", "databases"));
        simplify(at(schema, "spec", "networkPolicy", "egress").getItems().getSchema());
        at(schema, "spec", "backup", "encryption", "recipients")
                .getItems()
                .getSchema()
                .setPattern("^age1[02-9ac-hj-np-z]{58}$");
        allowIntegers(at(schema, "spec", "storage", "size")); // Its rule then refuses them, with an example.
        at(schema, "spec", "storage", "storageClassName").setMaxLength(253L);
        completeAdditions(at(schema, "spec", "podAdditions"));
        completeScheduling(at(schema, "spec", "scheduling"));
        at(schema, "spec", "networkPolicy", "clients").setMaxItems(32L);
    }

    private static void completeAdditions(JSONSchemaProps additions) {
        for (var list : List.of(at(additions, "sidecars"), at(additions, "volumes"))) {
            keyed(list, "name");
            simplify(list.getItems().getSchema());
        }
        var sidecar = at(additions, "sidecars").getItems().getSchema();
        keyed(at(sidecar, "ports"), "containerPort");
        simplify(at(sidecar, "ports").getItems().getSchema());
        for (var container : List.of(additions, sidecar)) {
            keyed(at(container, "env"), "name");
            keyed(at(container, "volumeMounts"), "mountPath");
        }
    }

    private static void completeScheduling(JSONSchemaProps scheduling) {
        at(scheduling, "nodeSelector").setMaxProperties(256L);
        checkLabelValues(at(scheduling, "nodeSelector"));
        at(scheduling, "tolerations").setMaxItems(32L);
        var preferred = at(scheduling, "nodeAffinity", "preferredDuringSchedulingIgnoredDuringExecution");
        preferred.setMaxItems(32L);
        var weight = at(preferred.getItems().getSchema(), "weight");
        weight.setMinimum(1.0);
        weight.setMaximum(100.0);
    }

    /**
     * The generator emits each rule of a record component twice, for the field and for the accessor. It also writes out
     * the complete default of an object; {@code {}} is enough, because the API server applies the defaults inside.
     */
    private static void simplify(JSONSchemaProps schema) {
        if (schema.getXKubernetesValidations() != null) {
            schema.setXKubernetesValidations(new ArrayList<>(new LinkedHashSet<>(schema.getXKubernetesValidations())));
        }
        if (schema.getProperties() == null || schema.getProperties().isEmpty()) {
            return;
        }
        if (schema.getDefault() != null) {
            schema.setDefault(JsonNodeFactory.instance.objectNode());
        }
        Optional.ofNullable(schema.getProperties().get("cpu"))
                .ifPresent(ClusterDefinition::allowIntegersAndAskForQuotes);
        schema.getProperties().values().forEach(ClusterDefinition::simplify);
    }

    /** The operator reads such a number as text. A schema that has rules cannot also allow fractions or booleans. */
    private static void allowIntegers(JSONSchemaProps text) {
        text.setType(null);
        text.setXKubernetesIntOrString(true);
        text.setAnyOf(Stream.of("integer", "string")
                .map(type -> new JSONSchemaPropsBuilder().withType(type).build())
                .toList());
    }

    /** No rule runs for a value of another type, but the refusal prints the values of an enum. This refuses nothing that the types allow. */
    private static void allowIntegersAndAskForQuotes(JSONSchemaProps text) {
        allowIntegers(text);
        var advice = new JSONSchemaProps();
        advice.setEnum(List.of(new TextNode("this value in quotes, such as 'on' or '0.5'")));
        var booleans = new JSONSchemaProps();
        booleans.setEnum(
                List.of(JsonNodeFactory.instance.booleanNode(true), JsonNodeFactory.instance.booleanNode(false)));
        var allowed = new JSONSchemaProps();
        allowed.setNot(booleans);
        allowed.setMultipleOf(1.0);
        var either = new JSONSchemaProps();
        either.setAnyOf(List.of(advice, allowed));
        text.setAllOf(List.of(either));
    }

    private static void checkLabelValues(JSONSchemaProps labels) {
        labels.getAdditionalProperties().getSchema().setPattern("^([A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?$");
    }

    static void boundMetadata(JSONSchemaProps metadata) {
        metadata.getProperties().values().forEach(entries -> entries.setMaxProperties(32L));
        checkLabelValues(at(metadata, "labels"));
        at(metadata, "annotations").getAdditionalProperties().getSchema().setMaxLength(4096L);
    }

    static void completeStatus(JSONSchemaProps status) {
        // Tools such as Flux take a resource without an observed generation for ready.
        status.setDefault(JsonNodeFactory.instance.objectNode().put("observedGeneration", -1));
        var conditions = at(status, "conditions");
        keyed(conditions, "type");
        conditions.setMaxItems(32L);
        var condition = conditions.getItems().getSchema();
        condition.setRequired(List.of("lastTransitionTime", "message", "reason", "status", "type"));
        at(condition, "type").setMaxLength(316L);
        at(condition, "lastTransitionTime").setFormat("date-time");
        at(condition, "status").setEnum(List.of(new TextNode("True"), new TextNode("False"), new TextNode("Unknown")));
    }

    private static void completeSchemasAndQueries(JSONSchemaProps spec) {
        var queries = at(spec, "monitoring", "queries");
        for (var list : List.of(at(spec, "schemas"), queries)) {
            keyed(list, "name");
            simplify(list.getItems().getSchema());
        }
        var labels = at(queries.getItems().getSchema(), "labels");
        labels.setXKubernetesListType("set");
        var label = labels.getItems().getSchema();
        label.setMaxLength(63L);
        label.setPattern("^[a-z][a-z0-9_]*$");
        label.setXKubernetesValidations(
                List.of(rule("!(self in ['value', 'server'])", "a label must not have the name value or server")));
    }

    private static void completeDatabases(JSONSchemaProps databases) {
        var database = databases.getItems().getSchema();
        for (var list : List.of(databases, at(database, "schemas"), at(database, "extensions"))) {
            keyed(list, "name");
            simplify(list.getItems().getSchema());
        }
    }

    static ValidationRule rule(String holds, String message) {
        return new ValidationRuleBuilder().withRule(holds).withMessage(message).build();
    }

    static void keyed(JSONSchemaProps list, String key) {
        list.setXKubernetesListType("map");
        list.setXKubernetesListMapKeys(List.of(key));
    }

    static JSONSchemaProps at(JSONSchemaProps schema, String... path) {
        var found = schema;
        for (String name : path) {
            found = Objects.requireNonNull(found.getProperties().get(name), name);
        }
        return found;
    }

    private static final class MemoryOutput implements CRDGenerator.CRDOutput<OutputStream> {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        @Override
        public OutputStream outputFor(String crdName) {
            return bytes;
        }

        @Override
        public void close() throws IOException {
            bytes.close();
        }
    }
}
