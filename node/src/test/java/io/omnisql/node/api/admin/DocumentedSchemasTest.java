package io.omnisql.node.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.DatabaseRequest;
import io.omnisql.admin.DrainRequest;
import io.omnisql.admin.DrainState;
import io.omnisql.admin.JoinRequest;
import io.omnisql.admin.LeadershipRequest;
import io.omnisql.admin.Member;
import io.omnisql.admin.MembershipView;
import io.omnisql.admin.ParametersRequest;
import io.omnisql.admin.PriorityRequest;
import io.omnisql.admin.PromoteRequest;
import io.omnisql.admin.ReconfigureRequest;
import io.omnisql.admin.RecoveryRequest;
import io.omnisql.admin.Refusal;
import io.omnisql.admin.RoleRequest;
import io.omnisql.admin.RollbackRequest;
import io.omnisql.admin.SchemaRequest;
import io.omnisql.admin.SessionList;
import io.omnisql.admin.SuperuserRequest;
import io.omnisql.admin.UpgradeRequest;
import io.omnisql.admin.UpgradeStatus;
import io.omnisql.backup.leader.Job;
import io.omnisql.backup.leader.Report;
import io.omnisql.node.api.insights.GenericPlan;
import io.omnisql.node.api.insights.InsightsReport;
import io.omnisql.node.api.insights.InsightsRequest;
import io.omnisql.node.api.insights.PlanRequest;
import io.omnisql.node.api.shards.ShardReport;
import io.omnisql.node.replication.damage.Finding;
import io.omnisql.node.replication.damage.FullCheck;
import io.omnisql.node.runtime.recovery.QuorumLossRecovery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Compares the schemas in docs/openapi.yaml with the records of the bodies. */
class DocumentedSchemasTest {
    private static final ObjectMapper YAML = YAMLMapper.builder()
            .changeDefaultVisibility(visible -> visible.withIsGetterVisibility(Visibility.NONE))
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    static JsonNode document() throws IOException {
        return YAML.readTree(Files.readString(Path.of("../docs/openapi.yaml")));
    }

    @Test
    void everyReferenceHasItsTarget() throws IOException {
        JsonNode document = document();

        assertThat(document.findValuesAsString("$ref"))
                .isNotEmpty()
                .allMatch(reference -> document.at(reference.substring(1)).isObject());
    }

    @Test
    void schemasHaveTheFieldsOfTheirRecords() throws IOException, ClassNotFoundException {
        JsonNode schemas = document().at("/components/schemas");

        records().forEach((name, type) -> {
            var classes = YAML.serializationConfig().classIntrospectorInstance();
            var record = YAML.constructType(type);
            var fields = classes
                    .introspectForSerialization(record, classes.introspectClassAnnotations(record))
                    .findProperties()
                    .stream()
                    .map(field -> field.getName())
                    .toList();
            assertThat(schemas.path(name).path("properties").propertyNames())
                    .as(name)
                    .containsExactlyInAnyOrderElementsOf(fields);
        });
    }

    /** By the name of their schema. */
    private static Map<String, Class<?>> records() throws ClassNotFoundException {
        Map<String, Class<?>> records = new HashMap<>();
        Stream.<Class<?>>of(
                        MembershipView.class,
                        ClusterMembership.class,
                        Member.class,
                        JoinRequest.class,
                        ReconfigureRequest.class,
                        PriorityRequest.class,
                        LeadershipRequest.class,
                        DrainRequest.class,
                        DrainState.class,
                        PromoteRequest.class,
                        UpgradeRequest.class,
                        RollbackRequest.class,
                        UpgradeStatus.class,
                        ParametersRequest.class,
                        RecoveryRequest.class,
                        RoleRequest.class,
                        SchemaRequest.class,
                        DatabaseRequest.class,
                        DatabaseRequest.Extension.class,
                        SuperuserRequest.class,
                        Refusal.class,
                        Finding.class,
                        SessionList.class,
                        ShardReport.class)
                .forEach(type -> records.put(type.getSimpleName(), type));
        records.put("RefusalCause", Refusal.Cause.class);
        records.put("RecoveryResult", QuorumLossRecovery.Outcome.class);
        records.put("ListedSession", SessionList.Session.class);
        records.put("SessionGap", SessionList.Gap.class);
        records.put("InsightsRequest", InsightsRequest.class);
        records.put("InsightsReport", InsightsReport.class);
        records.put("CostlyStatement", InsightsReport.Statement.class);
        records.put("UnscannedIndex", InsightsReport.Index.class);
        records.put("OverdueTable", InsightsReport.Table.class);
        records.put("PinCount", SessionList.PinCount.class);
        records.put("PlanRequest", PlanRequest.class);
        records.put("GenericPlan", GenericPlan.class);
        records.put("CopyCheck", FullCheck.Report.class);
        records.put("BackupSummary", Report.Summary.class);
        records.put("ArchivedWal", Report.Wal.class);
        records.put("BackupJob", Job.View.class);
        records.putAll(recordsOfHttpPort());
        return records;
    }

    private static Map<String, Class<?>> recordsOfHttpPort() throws ClassNotFoundException {
        Map<String, Class<?>> records = new HashMap<>();
        records.put("NodeStatus", NodeStatus.class);
        for (Class<?> part : NodeStatus.class.getDeclaredClasses()) {
            records.put(
                    part.getSimpleName().replace("Status", "").replaceAll("^(Election|Gateway|Version)$", "$1s"), part);
        }
        for (String name : List.of("SqlRequest", "SqlResponse", "ErrorResponse")) {
            records.put(name, ofHttpPort(name));
        }
        records.put("Statement", ofHttpPort("SqlRequest$Statement"));
        records.put("Error", ofHttpPort("ErrorResponse$Problem"));
        records.put("Result", ofHttpPort("ResultTable"));
        records.put("Column", ofHttpPort("ResultTable$Column"));
        records.put("Notice", ofHttpPort("ResultTable$Notice"));
        return records;
    }

    private static Class<?> ofHttpPort(String name) throws ClassNotFoundException {
        return Class.forName("io.omnisql.node.api.http." + name);
    }
}
