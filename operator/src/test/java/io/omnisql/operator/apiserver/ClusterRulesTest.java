package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.omnisql.base.hba.HbaRules;
import io.omnisql.operator.api.ClusterDefinition;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.OmniSqlClusterSpec.Consensus.ReadLevel;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.api.ParameterRules;
import io.omnisql.operator.api.PostgresStatus;
import io.omnisql.operator.api.SampleCluster;
import io.omnisql.operator.api.SchedulingSpec.AntiAffinity;
import io.omnisql.operator.api.TlsSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@WithApiServer
class ClusterRulesTest {
    private final KubernetesClient client;

    ClusterRulesTest(KubernetesClient client) {
        this.client = client;
    }

    private OmniSqlCluster apply(String name, String spec) {
        var resource = Serialization.unmarshal("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlCluster
                metadata: {name: %s, namespace: default}
                spec: %s
                """.formatted(name, spec), GenericKubernetesResource.class);
        client.resource(resource).serverSideApply();
        return client.resources(OmniSqlCluster.class)
                .inNamespace("default")
                .withName(name)
                .require();
    }

    @Test
    void acceptsLoginRulesThatANodeAccepts() {
        var rules = List.of(
                "host all +retired,old-app all reject",
                "hostssl shop,replication billing 10.20.0.255/16 cert",
                "hostssl all all fd00:1:2:3::5:6:7/128  scram-sha-256 clientcert=verify-full",
                "hostnossl sameuser all ::/0 md5");

        var spec = apply(
                        "logins",
                        "{storage: {size: 1Gi}, tls: {clientAuthoritySecretName: c}, postgresql: {pgHba: %s}}"
                                .formatted(Serialization.asJson(rules)))
                .getSpec();

        assertThat(spec.postgresql().pgHba()).isEqualTo(rules);
        assertThat(HbaRules.parse(String.join("\n", rules)).needCertificates()).isTrue();
    }

    @Test
    void refusesLoginRulesThatCannotBeEnforced() {
        String spec = "{storage: {size: 1Gi}, pooler: {enabled: %s}, postgresql: {pgHba: ['%s']}}";
        for (String rule : List.of(
                "local all all peer",
                "host all all all trust",
                "host all all 10.0.0.256/8 md5",
                "host all all ::ffff:a00:0/104 md5",
                "host all /a all md5")) {
            assertThatThrownBy(() -> apply("rule", spec.formatted(false, rule)))
                    .hasMessageContaining("a rule has these fields");
        }
        assertThatThrownBy(() -> apply("rule", spec.formatted(false, "host all all all cert")))
                .hasMessageContaining("must have the type hostssl");
        assertThatThrownBy(() -> apply("rule", spec.formatted(false, "hostssl all all all cert")))
                .hasMessageContaining("needs tls.clientAuthoritySecretName");
        assertThatThrownBy(() -> apply("rule", spec.formatted(true, "host all all all md5")))
                .hasMessageContaining("pooler cannot be used");
    }

    @Test
    void fillsInEveryDefault() {
        var spec = apply("defaults", "{storage: {size: 1Gi}}").getSpec();

        assertThat(spec.replicas()).isEqualTo(3);
        assertThat(spec.postgresql().owner()).isEqualTo("app");
        assertThat(spec.consensus().electionTimeoutMs()).isEqualTo(500);
        assertThat(spec.readers().replicas()).isZero();
        assertThat(spec.readers().readLevel()).isEqualTo(ReadLevel.local);
        assertThat(spec.readers().resources()).isNull();
        assertThat(spec.resources().postgres().memory()).isEqualTo("640Mi");
        assertThat(spec.scheduling().antiAffinity()).isEqualTo(AntiAffinity.preferred);
        assertThat(spec.networkPolicy().enabled()).isTrue();
        assertThat(spec.services().readOnly().enabled()).isTrue();
        assertThat(spec.tls().mode()).isEqualTo(TlsSpec.Mode.Operator);
        assertThat(spec.tls().certificateDays()).isEqualTo(90);
        assertThat(spec.tls().asksClients()).isFalse();
        assertThat(spec.tls().authorityDays()).isEqualTo(1825);
        assertThat(spec.rollout().progressDeadlineSeconds()).isEqualTo(600);
        assertThat(spec.recovery().autoReplace()).isTrue();
    }

    static List<Path> samples() throws IOException {
        try (var files = Files.list(Path.of("../manifests/samples"))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("samples")
    void acceptsTheSamples(Path sample) throws IOException {
        var resource = Serialization.unmarshal(SampleCluster.clusterIn(sample), GenericKubernetesResource.class);
        resource.getMetadata().setNamespace("default");

        var stored = client.resource(resource).serverSideApply();

        assertThat(stored.getMetadata().getUid()).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {replicas: 4, storage: {size: 1Gi}}                                                  | replicas must be odd
            {replicas: 11, storage: {size: 1Gi}}                                                 | less than or equal to 9
            {replicas: 0, storage: {size: 1Gi}}                                                  | greater than or equal to 1
            {storage: {size: 1Gi}, gateway: {}, pooler: {enabled: true}}                         | set pooler.enabled to false
            {storage: {size: 1Gi}, gateway: {resources: {memory: 64Mi}}}                         | at least 512Mi
            {storage: {size: 1Gi}, gateway: {}, bootstrap: {fromBackup: {store: {location: 's3://b', workloadIdentity: true}, standby: {}}}} | until you set standby.promote
            {replicas: 3}                                                                        | Required value
            {storage: {size: banana}}                                                            | size must be a quantity
            {storage: {size: 1Mi}}                                                               | at least 256Mi
            {storage: {size: 1Gi}, postgresql: {parameters: {fsync: 'off'}}}                     | only these of PostgreSQL's parameters
            {storage: {size: 1Gi}, postgresql: {parameters: {ssl_ciphers: x}}}                   | only these of PostgreSQL's parameters
            {storage: {size: 1Gi}, postgresql: {parameters: {full_page_writes: 'f'}}}             | only these of PostgreSQL's parameters
            {storage: {size: 1Gi}, postgresql: {parameters: {statement_timeuot: 1s}}}            | statement_timeuot is unknown or reserved: did you mean statement_timeout?
            {storage: {size: 1Gi}, postgresql: {parameters: {jit: 'off', work_memm: 8MB}}}       | work_memm is unknown or reserved: did you mean work_mem?
            {storage: {size: 1Gi}, postgresql: {parameters: {sharedbuffers: 8MB}}}               | did you mean shared_buffers?
            {storage: {size: 1Gi}, postgresql: {parameters: {TimeZone: UTC}}}                    | did you mean timezone?
            {storage: {size: 1Gi}, postgresql: {parameters: {port: 1}}}                          | port is unknown or reserved;
            {storage: {size: 1Gi}, postgresql: {parameters: {jit: true}}}                        | this value in quotes, such as
            {storage: {size: 1Gi}, postgresql: {parameters: {random_page_cost: 1.5}}}            | this value in quotes, such as
            {storage: {size: 1Gi}, resources: {node: {cpu: 0.5}}}                                | this value in quotes, such as
            {storage: {size: 10}}                                                                | with a unit, such as 10Gi
            {storage: {size: '10'}}                                                              | with a unit, such as 10Gi
            {storage: {size: 1Gi}, postgresql: {parameters: {'a.b': x}}}                         | only these of PostgreSQL's parameters
            {storage: {size: 1Gi}, postgresql: {parameters: {work_mem: '1${x}'}}}                | should match
            {storage: {size: 1Gi}, postgresql: {parameters: {work_mem: "1\\n2"}}}                | should match
            {storage: {size: 1Gi}, postgresql: {owner: omnisql}}                                 | owner must not be
            {storage: {size: 1Gi}, roles: [{name: app, ensure: absent}]}                         | roles must not drop postgresql.owner
            {storage: {size: 1Gi}, roles: [{name: a, memberOf: [pg_execute_server_program]}]}    | memberOf must not name
            {storage: {size: 1Gi}, roles: [{name: postgres}], superuser: {enabled: true}}        | the superuser is called postgres
            {storage: {size: 1Gi}, databases: [{name: template1}]}                               | the name of a database must not
            {storage: {size: 1Gi}, databases: [{name: omnisql, ensure: absent}]}                 | omnisql cannot be dropped
            {storage: {size: 1Gi}, databases: [{name: a, schemas: [{name: pg_mine}]}]}           | the name of a schema must not
            {storage: {size: 1Gi}, databases: [{name: a, extensions: [{name: '../b'}]}]}         | should match
            {storage: {size: 1Gi}, networkPolicy: {egress: [{port: 5432}]}}                      | set either cidr
            {storage: {size: 1Gi}, networkPolicy: {egress: [{cidr: 10.0.0.0/8, podLabels: {}}]}} | set either cidr
            {storage: {size: 1Gi}, networkPolicy: {egress: [{cidr: db.example}]}}                | should match
            {storage: {size: 1Gi}, roles: [{name: omnisql_system}]}                              | must not be one of OmniSQL's
            {storage: {size: 1Gi}, roles: [{name: pg_monitor}]}                                  | must not be one of OmniSQL's
            {storage: {size: 1Gi}, roles: [{name: Shop}]}                                        | should match
            {storage: {size: 1Gi}, roles: [{login: true}]}                                       | spec.roles: element 0: associative list with keys has an element that omits
            {storage: {size: 1Gi}, roles: [{name: shop, ensure: maybe}]}                         | Unsupported value
            {storage: {size: 1Gi}, roles: [{name: shop, connectionLimit: -2}]}                   | greater than or equal to -1
            {storage: {size: 1Gi}, consensus: {electionTimeoutMs: 510}}                          | multiple of 50
            {storage: {size: 1Gi}, consensus: {defaultReadLevel: eventual}}                      | Unsupported value
            {storage: {size: 1Gi}, readers: {replicas: 21}}                                      | less than or equal to 20
            {storage: {size: 1Gi}, readers: {replicas: -1}}                                      | greater than or equal to 0
            {storage: {size: 1Gi}, readers: {readLevel: eventual}}                               | Unsupported value
            {storage: {size: 1Gi}, readers: {resources: {node: {cpu: much}}}}                    | cpu must be a quantity
            {storage: {size: 1Gi}, resources: {node: {cpu: '-1'}}}                               | not negative
            {storage: {size: 1Gi}, resources: {node: {cpu: -1}}}                                 | not negative
            {storage: {size: 1Gi, autoGrow: {limit: much}}}                                      | limit must be a quantity
            {storage: {size: 1Gi, claimMetadata: {annotations: {'a b': c}}}}                     | a key must be a name
            {storage: {size: 1Gi}, scheduling: {nodeSelector: {'a b': c}}}                       | a key must be a name
            {storage: {size: 1Gi}, podMetadata: {labels: {a: 'b c'}}}                            | should match
            {storage: {size: 1Gi}, podMetadata: {labels: {app.kubernetes.io/name: mine}}}        | the operator or Kubernetes sets
            {storage: {size: 1Gi}, monitoring: {prometheusRule: {enabled: true}}}                | prometheusRule needs podMonitor
            {storage: {size: 1Gi}, resources: {node: {memory: much}}}                            | memory must be a quantity
            {storage: {size: 1Gi}, resources: {node: {memory: 64Mi}}}                            | memory of the node must be at least 512Mi
            {storage: {size: 1Gi}, resources: {postgres: {memory: '640'}}}                       | memory of PostgreSQL must be at least 256Mi
            {storage: {size: 1Gi}, tls: {mode: Secret}}                                          | required with tls.mode Secret
            {storage: {size: 1Gi}, tls: {secretName: mine}}                                      | not allowed with the other modes
            {storage: {size: 1Gi}, tls: {mode: Insecure, secretName: mine}}                      | not allowed with the other modes
            {storage: {size: 1Gi}, tls: {mode: Secret, secretName: 'No/Name'}}                   | should match
            {storage: {size: 1Gi}, recovery: {forceNewCluster: {}}}                              | Required value
            {storage: {size: 1Gi}, recovery: {forceNewCluster: {acknowledgeDataLoss: yes}}}      | acknowledgeDataLoss
            {storage: {size: 1Gi}, recovery: {forceNewCluster: {acknowledgeDataLoss: orders}}}   | should match
            {storage: {size: 1Gi}, tls: {mode: None}}                                            | Unsupported value
            {storage: {size: 1Gi}, tls: {clientAuth: Required}}                                  | required with tls.clientAuth Required
            {storage: {size: 1Gi}, tls: {clientAuthoritySecretName: c}}                          | not allowed with None
            {storage: {size: 1Gi}, tls: {mode: Insecure, clientAuth: Required, clientAuthoritySecretName: c}} | must not be Insecure
            {storage: {size: 1Gi}, tls: {clientAuth: Sometimes}}                                 | Unsupported value
            {storage: {size: 1Gi}, tls: {certificateDays: 0}}                                    | greater than or equal to 1
            {storage: {size: 1Gi}, tls: {certificateDays: 90, authorityDays: 269}}               | at least three times
            {storage: {size: 1Gi}, schemas: [{name: pg_mine}]}                                   | the name of a schema must not
            {storage: {size: 1Gi}, schemas: [{name: omnisql}]}                                   | the name of a schema must not
            {storage: {size: 1Gi}, schemas: [{name: shop, owner: 'a b'}]}                        | should match
            {storage: {size: 1Gi}, roles: [{name: omnisql_metrics}]}                             | must not be one of OmniSQL's
            {storage: {size: 1Gi}, pooler: {poolSize: 201}}                                      | less than or equal to 200
            {storage: {size: 1Gi}, pooler: {enabled: true}, tls: {clientAuth: Required, clientAuthoritySecretName: c}} | no client certificate
            {storage: {size: 1Gi}, tls: {dnsNames: [192.0.2.7]}}                                 | write a host name
            {storage: {size: 1Gi}, tls: {mode: Insecure, dnsNames: [db]}}                        | needs the mode Operator
            {storage: {size: 1Gi}, services: {client: {externalTrafficPolicy: Local}}}           | needs the type LoadBalancer or NodePort
            {storage: {size: 1Gi}, services: {readOnly: {loadBalancerSourceRanges: ['::/0']}}}   | needs the type LoadBalancer
            {storage: {size: 1Gi}, services: {readWrite: {type: LoadBalancer, loadBalancerSourceRanges: [192.0.2.7/24]}}} | write a network
            {storage: {size: 1Gi}, podAdditions: {env: [{name: omnisql_insecure}]}}              | belong to the operator
            {storage: {size: 1Gi}, podAdditions: {volumes: [{name: a}]}}                         | set one of configMap
            {storage: {size: 1Gi}, podAdditions: {volumeMounts: [{name: a, mountPath: /var/lib/omnisql/data}]}} | must be below /mnt
            {storage: {size: 1Gi}, podAdditions: {volumeMounts: [{name: a, mountPath: /mnt/../run}]}}           | must be below /mnt
            {storage: {size: 1Gi}, podAdditions: {sidecars: [{name: a, image: a, resources: {memory: 64m}}]}}   | should match
            {storage: {size: 1Gi}, podAdditions: {sidecars: [{name: a, image: a, resources: {memory: 1G}, ports: [{name: pooler, containerPort: 1}]}]}} | belong to the node
            {storage: {size: 1Gi}, fencedOrdinal: 3}                                             | must be less than replicas
            {storage: {size: 1Gi}, postgresql: {version: '16.1'}}                                | or a minor version such as
            {storage: {size: 1Gi}, postgresql: {version: '17.6'}, images: {postgres: mine}}      | set either
            {storage: {size: 1Gi}, monitoring: {queries: [{name: a}]}}                           | Required value
            {storage: {size: 1Gi}, monitoring: {queries: [{name: a, sql: b, labels: [value]}]}}  | a label must not
            {storage: {size: 1Gi}, monitoring: {queries: [{name: a, sql: b, labels: ['c d']}]}}  | should match
            """)
    void refusesInvalidSpecsWithAReason(String spec, String message) {
        assertThatThrownBy(() -> apply("refused", spec)).hasMessageContaining(message);
    }

    @Test
    void acceptsTheSmallestValueOfEachRange() {
        String all = ParameterRules.leastValues().entrySet().stream()
                .map(value -> "%s: '%s'".formatted(value.getKey(), value.getValue()))
                .collect(Collectors.joining(", ", "{", "}"));

        var spec = apply("parameters", "{storage: {size: 1Gi}, postgresql: {parameters: %s}}".formatted(all))
                .getSpec();

        assertThat(spec.postgresql().parameters()).isEqualTo(ParameterRules.leastValues());
    }

    @Test
    void refusesANameThatIsNotAHostName() {
        assertThatThrownBy(() -> apply("a.b", "{storage: {size: 1Gi}}")).hasMessageContaining("host names");
        assertThatThrownBy(() -> apply("a".repeat(41), "{storage: {size: 1Gi}}"))
                .hasMessageContaining("at most 40");
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop-ro", "shop-rw", "shop-readers", "shop-peers"})
    void refusesANameWithAReservedEnding(String name) {
        assertThatThrownBy(() -> apply(name, "{storage: {size: 1Gi}}")).hasMessageContaining("must not end in");
    }

    @Test
    void existingClusterWithAReservedEndingCanBeChanged() {
        // given
        var earlier = ClusterDefinition.definition();
        earlier.getSpec()
                .getVersions()
                .getFirst()
                .getSchema()
                .getOpenAPIV3Schema()
                .setXKubernetesValidations(List.of());
        Definitions.install(client, earlier);
        await().atMost(RunningOperator.TIMEOUT).until(() -> isAccepted("old-ro"));

        // when
        Definitions.install(client);
        await().atMost(RunningOperator.TIMEOUT).until(() -> !isAccepted("new-ro"));

        // then
        assertThat(apply("old-ro", "{replicas: 5, storage: {size: 1Gi}}")
                        .getSpec()
                        .replicas())
                .isEqualTo(5);
    }

    /** The API server applies a changed definition after a delay. */
    private boolean isAccepted(String name) {
        try {
            apply(name, "{storage: {size: 1Gi}}");
            return true;
        } catch (KubernetesClientException refused) {
            return false;
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            shared_buffers: 64GB           | at most half of resources.postgres.memory
            shared_buffers: '100000'       | at most half of resources.postgres.memory
            shared_buffers: 64QB           | shared_buffers must be a number from 16 to 1073741823 (8kB), or with a unit: B, kB, MB, GB, TB
            shared_buffers: 8kB            | shared_buffers must be a number from 16
            work_mem: much                 | work_mem must be a number from 64
            work_mem: '1'                  | work_mem must be a number from 64
            work_mem: 1                    | work_mem must be a number from 64
            work_mem: 1.2.3MB              | work_mem must be a number from 64
            shared_buffers: 100000         | at most half of resources.postgres.memory
            max_connections: 10001         | max_connections must be a number from 1 to 10000
            wal_level: 1                   | wal_level must be one of
            shared_preload_libraries: auto_explain, explain.a: b | only these of PostgreSQL's parameters
            min_wal_size: 16MB             | min_wal_size must be a number from 32
            checkpoint_timeout: 1s         | checkpoint_timeout must be a number from 30 to 86400 (s), or with a unit: us, ms, s, min, h, d
            checkpoint_timeout: 2d         | checkpoint_timeout must be a number from 30 to 86400
            random_page_cost: '-1'         | random_page_cost must be a number of at least 0
            max_parallel_workers: 1.x      | max_parallel_workers must be a number from 0 to 1024
            log_checkpoints: maybe         | log_checkpoints must be on or off
            huge_pages: 'on'               | huge_pages must be one of off, try
            max_wal_senders: '0'           | max_wal_senders must be a number from
            max_slot_wal_keep_size: 1.5GB  | max_slot_wal_keep_size must be a number from -1
            wal_level: minimal             | wal_level must be one of replica, logical
            shared_preload_libraries: /a/b | must be names of libraries
            auto_explain.log_analyze: 'on' | only these of PostgreSQL's parameters
            pg_stat_statements.a=b: c      | only these of PostgreSQL's parameters
            """)
    void refusesAValueWithWhichPostgresDoesNotStart(String parameter, String message) {
        assertThatThrownBy(() ->
                        apply("refused", "{storage: {size: 1Gi}, postgresql: {parameters: {%s}}}".formatted(parameter)))
                .hasMessageContaining(message);
    }

    @Test
    void acceptsTheUsualNotationsOfValues() {
        var spec = apply(
                        "notations",
                        "{storage: {size: 1Gi}, resources: {postgres: {memory: 8Gi}}, postgresql: {parameters: {shared_buffers: 4GB,"
                                + " work_mem: 1.5 MB, checkpoint_timeout: 15min, log_min_duration_statement: '-1', log_lock_waits: 'ON'}}}")
                .getSpec();

        assertThat(spec.postgresql().parameters()).hasSize(5);
    }

    @Test
    void acceptsTheParametersOfPreloadedLibraries() {
        var spec = apply("libraries", """
                        {storage: {size: 1Gi}, postgresql: {parameters: {shared_preload_libraries: 'pg_cron, auto_explain', cron.timezone: UTC,
                          auto_explain.log_min_duration: 1s, pg_stat_statements.track: all}}}""").getSpec();

        assertThat(spec.postgresql().parameters()).hasSize(4);
    }

    @Test
    void refusesChangesOfImmutableFields() {
        var cluster = apply("fixed", "{storage: {size: 2Gi, storageClassName: fast}, postgresql: {owner: shop}}");
        cluster.setStatus(OmniSqlClusterStatus.empty()
                .withConditions(List.of(new Condition(
                        Condition.INITIALIZED, Condition.TRUE, 1, "2026-01-01T00:00:00Z", "Bootstrapped", "exists"))));
        client.resource(cluster).updateStatus();

        assertThatThrownBy(() ->
                        apply("fixed", "{storage: {size: 2Gi, storageClassName: slow}, postgresql: {owner: shop}}"))
                .hasMessageContaining("storageClassName cannot be changed");
        assertThatThrownBy(() -> apply("fixed", "{storage: {size: 2Gi}, postgresql: {owner: shop}}"))
                .hasMessageContaining("storageClassName cannot be changed");
        assertThatThrownBy(() -> apply("fixed", "{storage: {size: 2Gi, storageClassName: fast}}"))
                .hasMessageContaining("owner cannot be changed");
        assertThatThrownBy(() ->
                        apply("fixed", "{storage: {size: 1Gi, storageClassName: fast}, postgresql: {owner: shop}}"))
                .hasMessageContaining("storage can only grow");
    }

    @Test
    void majorVersionCanRiseAndGoBackUntilTheFirstWrite() {
        String spec = "{storage: {size: 1Gi}, postgresql: {version: '%s'}}";
        report(apply("major", "{storage: {size: 1Gi}}"), new PostgresStatus(17, 17, null));
        report(apply("major", spec.formatted("18")), new PostgresStatus(18, 17, null));
        report(apply("major", spec.formatted("17")), new PostgresStatus(18, 18, null));
        apply("major", spec.formatted("17.6")); // A write came first. That must not block other changes.
        apply("major", spec.formatted("18.6"));

        assertThatThrownBy(() -> apply("major", "{storage: {size: 1Gi}}"))
                .hasMessageContaining("only until the first write");
    }

    private void report(OmniSqlCluster cluster, PostgresStatus versions) {
        cluster.setStatus(OmniSqlClusterStatus.empty().withPostgresql(versions));
        client.resource(cluster).updateStatus();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            parameters: {io_workers: 4}                      | 17
            version: '18.6', parameters: {io_max_workers: 4} | 18
            version: '19', parameters: {io_workers: 4}       | 19
            """)
    void refusesParametersOfOtherVersions(String fields, int version) {
        assertThatThrownBy(() -> apply("other-version", "{storage: {size: 1Gi}, postgresql: {%s}}".formatted(fields)))
                .hasMessageContaining("PostgreSQL %d has none of these parameters", version);
    }

    @Test
    void onlyTheMinorVersionOfPostgresCanChangeBeforeTheBootstrap() {
        apply("seventeen", "{storage: {size: 1Gi}}");
        apply("seventeen", "{storage: {size: 1Gi}, postgresql: {version: '17.6'}}");
        apply("eighteen", "{storage: {size: 1Gi}, postgresql: {version: '18'}, images: {postgres: mine}}");
        apply("eighteen", "{storage: {size: 1Gi}, postgresql: {version: '18.6', parameters: {io_workers: 4}}}");

        assertThatThrownBy(() -> apply("seventeen", "{storage: {size: 1Gi}, postgresql: {version: '18'}}"))
                .hasMessageContaining("major version of PostgreSQL cannot be changed");
        assertThatThrownBy(() -> apply("eighteen", "{storage: {size: 1Gi}}"))
                .hasMessageContaining("major version of PostgreSQL cannot be changed");
    }

    @Test
    void storageClassCanBeCorrectedBeforeTheBootstrap() {
        apply("corrected", "{storage: {size: 1Gi, storageClassName: fats}}");

        var corrected = apply("corrected", "{storage: {size: 1Gi, storageClassName: fast}}");

        assertThat(corrected.getSpec().storage().storageClassName()).isEqualTo("fast");
        assertThat(apply("corrected", "{storage: {size: 1Gi}}")
                        .getSpec()
                        .storage()
                        .storageClassName())
                .isNull();
    }

    @Test
    void encryptionCanChangeOnlyWhileHibernated() {
        apply("encrypted", "{storage: {size: 1Gi}}");

        assertThatThrownBy(() -> apply("encrypted", "{storage: {size: 1Gi}, tls: {mode: Insecure}}"))
                .hasMessageContaining("set hibernate to true before");
        assertThatThrownBy(() -> apply("encrypted", "{storage: {size: 1Gi}, hibernate: true, tls: {mode: Insecure}}"))
                .hasMessageContaining("set hibernate to true before");
        apply("encrypted", "{storage: {size: 1Gi}, tls: {mode: Secret, secretName: mine}}");
        apply("encrypted", "{storage: {size: 1Gi}, hibernate: true, tls: {mode: Secret, secretName: mine}}");
        apply("encrypted", "{storage: {size: 1Gi}, hibernate: true, tls: {mode: Insecure}}");
        var woken = apply("encrypted", "{storage: {size: 1Gi}, tls: {mode: Insecure}}");

        assertThat(woken.getSpec().tls().encrypted()).isFalse();
        assertThatThrownBy(() -> apply("encrypted", "{storage: {size: 1Gi}}"))
                .hasMessageContaining("set hibernate to true before");
    }

    @Test
    void growsStorage() {
        apply("growing", "{storage: {size: 1Gi}}");

        var grown = apply("growing", "{storage: {size: 1500Mi}}");

        assertThat(grown.getSpec().storage().size()).isEqualTo("1500Mi");
    }

    @Test
    void scaleSubresourceAcceptsOnlyOddNumbers() {
        apply("scaled", "{storage: {size: 1Gi}}");
        var clusters =
                client.resources(OmniSqlCluster.class).inNamespace("default").withName("scaled");

        clusters.scale(5);

        assertThat(clusters.require().getSpec().replicas()).isEqualTo(5);
        assertThatThrownBy(() -> clusters.scale(4)).hasMessageContaining("replicas must be odd");
    }

    @Test
    void acceptsNumbersWithoutQuotesAndNamesWithHyphens() {
        var spec = apply("plain", """
                {storage: {size: 1Gi}, resources: {node: {cpu: 1}}, roles: [{name: my-app}], databases: [{name: my-db, owner: my-app}],
                  postgresql: {owner: my-owner, parameters: {max_connections: 200, shared_buffers: 4096, log_temp_files: -1,
                  track_io_timing: 1, max_slot_wal_keep_size: 100, pg_stat_statements.max: 1000}}}""").getSpec();

        assertThat(spec.resources().node().cpu()).isEqualTo("1");
        assertThat(spec.postgresql().parameters()).containsEntry("max_connections", "200");
    }

    /** Flux takes a resource without an observed generation for ready. */
    @Test
    void newClusterSaysThatNoOperatorHasObservedIt() {
        assertThat(apply("unobserved", "{storage: {size: 1Gi}}").getStatus())
                .extracting(OmniSqlClusterStatus::observedGeneration)
                .isEqualTo(-1L);
    }
}
