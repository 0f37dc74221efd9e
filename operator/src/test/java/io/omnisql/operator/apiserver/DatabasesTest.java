package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.api.Condition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The operator sends the databases, extensions and the superuser of the spec to the leader. */
@WithApiServer
class DatabasesTest {
    private final RunningOperator operator;

    DatabasesTest(KubernetesClient client) throws IOException {
        operator = new RunningOperator(client);
    }

    @AfterEach
    void stop() {
        operator.close();
    }

    private void apply(String fields) {
        operator.apply("{replicas: 1, storage: {size: 1Gi}, %s}".formatted(fields));
    }

    private void awaitRequest(String request) {
        await().atMost(RunningOperator.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(operator.nodes().databases().requests()).contains(request));
    }

    @Test
    void databaseGetsItsSchemasBeforeItsExtensionsAndARefusalIsNamed() {
        // when
        apply("""
                roles: [{name: app, replication: true, createdb: false, memberOf: [pg_monitor]}],
                  databases: [{name: maps, extensions: [{name: postgis}]}, {name: former, ensure: absent},
                  {name: shop, owner: sales, schemas: [{name: tools}], extensions: [{name: vector, schema: tools}]}]""");
        var status =
                operator.awaitStatus(found -> RunningOperator.holds(found, Condition.DATABASES_READY, Condition.FALSE));

        // then
        assertThat(RunningOperator.condition(status, Condition.DATABASES_READY).map(Condition::message))
                .contains("database maps: " + FakeDatabases.REFUSAL);
        assertThat(operator.nodes().databases().requests())
                .containsExactlyElementsOf("""
                superuser {"enabled":false}
                databases {"name":"maps","present":true}
                databases {"name":"former","present":false}
                databases {"name":"shop","owner":"sales","present":true}
                schemas {"database":"shop","name":"tools","owner":"sales","present":true}
                databases {"extensions":[{"name":"vector","present":true,"schema":"tools"}],"name":"shop","owner":"sales","present":true}
                """.lines().toList());
        assertThat(operator.events()).contains("DatabaseRefused");
        // Each reconciliation sends the first role twice: with its password, and then with these attributes.
        await().atMost(RunningOperator.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(operator.nodes().roles().get("app")).hasToString("""
                {"name":"app","login":true,"createdb":false,"replication":true,"connectionLimit":-1,"memberOf":["pg_monitor"]}"""));

        // when
        apply("databases: [{name: maps}]");

        // then
        operator.awaitStatus(found -> RunningOperator.holds(found, Condition.DATABASES_READY, Condition.TRUE));
    }

    @Test
    void superuserAndItsSecretExistOnlyOnRequest() {
        // when
        apply("superuser: {enabled: true}");
        operator.awaitStatus(found -> RunningOperator.holds(found, Condition.ROLES_READY, Condition.TRUE));

        // then
        var secret = operator.secret("db-superuser");
        String password = new String(
                Base64.getDecoder().decode(secret.require().getData().get("password")), StandardCharsets.UTF_8);
        assertThat(operator.nodes().databases().requests())
                .containsExactly("superuser {\"enabled\":true,\"password\":\"%s\"}".formatted(password));

        // when
        apply("superuser: {enabled: false}");

        // then
        awaitRequest("superuser {\"enabled\":false}");
        await().atMost(RunningOperator.TIMEOUT).until(() -> secret.get() == null);
    }
}
