package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The operator sends the roles of the spec and the passwords of their Secrets to the leader. */
@WithApiServer
class RolesTest {
    private static final String PASSWORD = "password";

    private final KubernetesClient client;
    private final RunningOperator operator;

    RolesTest(KubernetesClient client) throws IOException {
        this.client = client;
        operator = new RunningOperator(client);
    }

    @AfterEach
    void stop() {
        operator.close();
    }

    private void apply(String roles) {
        operator.apply("{replicas: 1, storage: {size: 1Gi}, roles: [%s]}".formatted(roles));
    }

    private void secret(String name, Map<String, String> values) {
        client.resource(new SecretBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .withNamespace(operator.namespace())
                        .endMetadata()
                        .withStringData(values)
                        .build())
                .serverSideApply();
    }

    private void awaitPassword(String role, String password) {
        await().atMost(RunningOperator.TIMEOUT)
                .until(
                        () -> Optional.ofNullable(operator.nodes().roles().get(role))
                                .map(sent -> sent.path(PASSWORD).asText()),
                        sent -> sent.equals(Optional.of(password)));
    }

    private String message(String status) {
        OmniSqlClusterStatus seen =
                operator.awaitStatus(found -> RunningOperator.holds(found, Condition.ROLES_READY, status));
        return RunningOperator.condition(seen, Condition.ROLES_READY)
                .orElseThrow()
                .message();
    }

    private String owner(String key) {
        String value = operator.secret("db-app").require().getData().get(key);
        return new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8);
    }

    @Test
    void passwordOfARoleFollowsItsSecret() {
        // given
        secret("shop-password", Map.of("username", "shop", PASSWORD, "first"));

        // when
        apply("{name: readers, login: false}, {name: shop, passwordSecretName: shop-password, connectionLimit: 5, "
                + "memberOf: [readers]}, {name: former, ensure: absent}");
        awaitPassword("shop", "first");

        // then
        assertThat(message(Condition.TRUE)).isNotEmpty();
        var sent = operator.nodes().roles();
        assertThat(sent).containsOnlyKeys("app", "former", "readers", "shop");
        assertThat(sent.get("shop")).hasToString("""
                {"name":"shop","password":"first","login":true,"connectionLimit":5,"memberOf":["readers"]}""");
        assertThat(sent.get("readers")).hasToString("""
                {"name":"readers","login":false,"connectionLimit":-1}""");
        assertThat(sent.get("former")).hasToString("""
                {"name":"former","present":false}""");

        // when
        secret("shop-password", Map.of("username", "shop", PASSWORD, "second"));

        // then
        awaitPassword("shop", "second");
    }

    @Test
    void passwordOfTheOwnerFollowsTheConnectionSecret() {
        // given
        apply("");
        operator.awaitReady(1);
        awaitPassword("app", owner(PASSWORD));

        // when
        MergePatch.apply(operator.secret("db-app"), """
                {"stringData": {"password": "new & better"}}""");

        // then
        awaitPassword("app", "new & better");
        await().atMost(RunningOperator.TIMEOUT)
                .untilAsserted(() -> assertThat(owner("uri")).contains("//app:new%20%26%20better@"));
        assertThat(owner(PASSWORD)).isEqualTo("new & better");
    }

    @Test
    void failedRoleChangeDoesNotBlockOtherRoles() {
        // given
        operator.nodes().refuseRole("former", "role \"former\" cannot be dropped: owner of table kept");
        secret("foreign", Map.of("username", "somebody", PASSWORD, "unseen"));
        secret("two-lines", Map.of(PASSWORD, "unseen\n"));
        secret("good", Map.of(PASSWORD, "unseen"));

        // when
        apply(
                "{name: former, ensure: absent}, {name: a, passwordSecretName: missing}, {name: b, passwordSecretName: foreign}, "
                        + "{name: c, passwordSecretName: two-lines}, {name: shop, passwordSecretName: good}");
        String message = message(Condition.FALSE);

        // then
        assertThat(message)
                .contains("role former: role \"former\" cannot be dropped: owner of table kept")
                .contains("role a: the Secret missing does not exist")
                .contains("role b: the Secret foreign has another username")
                .contains("role c: the password in the Secret two-lines contains a line end");
        awaitPassword("shop", "unseen");
        operator.awaitReady(1);
        await().atMost(RunningOperator.TIMEOUT)
                .untilAsserted(() -> assertThat(operator.events()).contains("RoleRefused"));
        assertThat(client.events()
                        .v1()
                        .events()
                        .inNamespace(operator.namespace())
                        .list()
                        .getItems())
                .noneMatch(event -> event.toString().contains("unseen"));
        assertThat(operator.cluster().require().getStatus().toString()).doesNotContain("unseen");
    }

    @Test
    void connectionSecretFollowsTheOwnersOwnSecretAndKeepsThePasswordWithoutIt() {
        apply("{name: app, passwordSecretName: from-vault}");
        assertThat(message(Condition.FALSE)).contains("role app: the Secret from-vault does not exist");

        secret("from-vault", Map.of(PASSWORD, "rotated"));
        operator.reconcileUntil(
                status -> status.holds(Condition.ROLES_READY) && owner("uri").contains("//app:rotated@"));
        awaitPassword("app", "rotated");

        operator.secret("from-vault").delete();
        operator.reconcileUntil(status -> RunningOperator.holds(status, Condition.ROLES_READY, Condition.FALSE));
        assertThat(owner(PASSWORD)).isEqualTo("rotated");

        MergePatch.apply(operator.cluster(), """
                {"metadata": {"ownerReferences": [{"apiVersion": "omnisql.io/v1alpha1", "kind": "OmniSqlShardedDatabase", "name": "a", "uid": "a"}]}}""");
        operator.reconcileUntil(status ->
                status.condition(Condition.ROLES_READY).orElseThrow().message().contains("from its sharded database"));
    }
}
