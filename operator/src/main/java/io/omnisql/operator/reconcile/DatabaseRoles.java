package io.omnisql.operator.reconcile;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.RoleSpec;
import io.omnisql.operator.dependent.ConnectionSecret;
import io.omnisql.operator.dependent.Names;
import io.omnisql.operator.dependent.QueryExporter;
import io.omnisql.operator.dependent.SuperuserSecret;
import io.omnisql.operator.plan.RolesReport;
import io.omnisql.operator.reconcile.NodeAdminClient.Access;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Gives the roles and the superuser of the spec, and the password of the first role, their wanted state in the database. The leader compares and
 * changes them. The operator keeps no record of earlier passwords, so a repeated request is harmless.
 */
public final class DatabaseRoles {
    private static final String USERNAME = "username";

    private final KubernetesClient client;
    private final NodeAdminClient admin;

    DatabaseRoles(KubernetesClient client, NodeAdminClient admin) {
        this.client = client;
        this.admin = admin;
    }

    /** A Secret that cannot be used. The message names it and contains no value of it. */
    private static final class UnusableSecret extends Exception {
        private static final long serialVersionUID = 1L;

        private UnusableSecret(String message) {
            super(message);
        }
    }

    /**
     * Changes the roles that differ. A refused role does not stop the others. A leader that does not answer ends the comparison, so that
     * the reconciliation waits only once.
     */
    RolesReport follow(OmniSqlCluster cluster, Observation observation) {
        Optional<Access> leader = observation.leader();
        if (leader.isEmpty()) {
            return new RolesReport.Unknown("the operator compares roles while the cluster has a leader");
        }
        List<String> problems = new ArrayList<>();
        try {
            String owner = cluster.getSpec().postgresql().owner();
            String secret = Names.of(cluster).connection();
            String password = observation.credentials().ownerPassword();
            change(leader.get(), owner, () -> Map.of("password", usable(secret, password)))
                    .ifPresent(problems::add);
            if (!cluster.getSpec().monitoring().queries().isEmpty()) {
                String generated = QueryExporter.rolePassword(observation.credentials());
                change(leader.get(), QueryExporter.ROLE, () -> Map.of("login", true, "password", generated))
                        .ifPresent(problems::add);
            }
            superuser(cluster, leader.get()).ifPresent(problems::add);
            for (RoleSpec role : cluster.getSpec().roles()) {
                change(leader.get(), role.name(), () -> attributes(cluster, role))
                        .ifPresent(problems::add);
            }
        } catch (NodeRefusal refusal) {
            return new RolesReport.Unknown(String.valueOf(refusal.getMessage()));
        }
        return new RolesReport.Compared(problems);
    }

    /** Returns the problem with the superuser, if there is one. */
    private Optional<String> superuser(OmniSqlCluster cluster, Access leader) throws NodeRefusal {
        var wanted = cluster.getSpec().superuser();
        if (!wanted.enabled()) {
            return admin.change(leader, "superuser", Map.of("enabled", false))
                    .filter(reason -> !reason.equals(NodeAdminClient.UNKNOWN_REQUEST)) // Such a node has no superuser.
                    .map(reason -> "superuser: " + reason);
        }
        try {
            String secret = Objects.requireNonNullElse(
                    wanted.passwordSecretName(), Names.of(cluster).superuser());
            String password = password(cluster, SuperuserSecret.ROLE, secret);
            return admin.change(leader, "superuser", Map.of("enabled", true, "password", password))
                    .map(reason -> "superuser: " + reason);
        } catch (UnusableSecret unusable) {
            return Optional.of("superuser: " + unusable.getMessage());
        }
    }

    /** The wanted attributes of a role, by their names in the admin API. */
    @FunctionalInterface
    private interface Attributes {
        Map<String, Object> get() throws UnusableSecret;
    }

    /** Returns the problem with this role, if there is one. */
    private Optional<String> change(Access leader, String role, Attributes wanted) throws NodeRefusal {
        try {
            var request = new TreeMap<>(wanted.get());
            request.put("name", role);
            return admin.change(leader, "roles", request).map(reason -> "role %s: %s".formatted(role, reason));
        } catch (UnusableSecret unusable) {
            return Optional.of("role %s: %s".formatted(role, unusable.getMessage()));
        }
    }

    private Map<String, Object> attributes(OmniSqlCluster cluster, RoleSpec role) throws UnusableSecret {
        if (role.ensure() == RoleSpec.Ensure.absent) {
            return Map.of("present", false);
        }
        var attributes = new TreeMap<String, Object>();
        attributes.put("login", role.login());
        attributes.put("connectionLimit", role.connectionLimit());
        if (role.createdb() != null) {
            attributes.put("createdb", role.createdb());
        }
        if (role.replication() != null) {
            attributes.put("replication", role.replication());
        }
        if (role.memberOf() != null) {
            attributes.put("memberOf", role.memberOf());
        }
        if (role.passwordSecretName() != null) {
            attributes.put("password", password(cluster, role.name(), role.passwordSecretName()));
        }
        return attributes;
    }

    private String password(OmniSqlCluster cluster, String role, String name) throws UnusableSecret {
        var secret = client.secrets()
                .inNamespace(cluster.getMetadata().getNamespace())
                .withName(name)
                .get();
        if (secret == null) {
            throw new UnusableSecret("the Secret %s does not exist".formatted(name));
        }
        if (SecretText.of(secret, USERNAME).filter(user -> !user.equals(role)).isPresent()) {
            throw new UnusableSecret("the Secret %s has another username".formatted(name));
        }
        return usable(name, SecretText.of(secret, ConnectionSecret.PASSWORD).orElse(""));
    }

    /** Most clients cannot send a control character. It is usually a line end at the end of a file. */
    private static String usable(String secret, String password) throws UnusableSecret {
        if (password.isEmpty()) {
            throw new UnusableSecret("the Secret %s has no password".formatted(secret));
        }
        if (password.chars().anyMatch(Character::isISOControl)) {
            throw new UnusableSecret(
                    "the password in the Secret %s contains a line end or another control character".formatted(secret));
        }
        return password;
    }
}
