package io.omnisql.operator.reconcile.execute;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.admin.RoleRequest;
import io.omnisql.admin.SuperuserRequest;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.RoleSpec;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.node.QueryExporter;
import io.omnisql.operator.dependent.secret.ConnectionSecret;
import io.omnisql.operator.dependent.secret.SuperuserSecret;
import io.omnisql.operator.plan.status.RolesReport;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import io.omnisql.operator.reconcile.admin.NodeAdminClient.Access;
import io.omnisql.operator.reconcile.admin.NodeRefusal;
import io.omnisql.operator.reconcile.kubernetes.SecretText;
import io.omnisql.operator.reconcile.observe.Observation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives the roles and the superuser of the spec, and the password of the first role, their wanted state in the database. The leader compares and
 * changes them. The operator keeps no record of earlier passwords, so a repeated request is harmless.
 */
public final class DatabaseRoles {
    private static final String USERNAME = "username";

    private final KubernetesClient client;
    private final NodeAdminClient admin;

    public DatabaseRoles(KubernetesClient client, NodeAdminClient admin) {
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
    public RolesReport follow(OmniSqlCluster cluster, Observation observation) {
        Optional<Access> leader = observation.leader();
        if (leader.isEmpty()) {
            return new RolesReport.Unknown("the operator compares roles while the cluster has a leader");
        }
        List<String> problems = new ArrayList<>();
        try {
            firstRole(cluster, observation, leader.get()).ifPresent(problems::add);
            if (!cluster.getSpec().monitoring().queries().isEmpty()) {
                String generated = QueryExporter.rolePassword(observation.credentials());
                change(
                                leader.get(),
                                QueryExporter.ROLE,
                                () -> new RoleRequest(
                                        QueryExporter.ROLE, null, generated, true, null, null, null, null))
                        .ifPresent(problems::add);
            }
            superuser(cluster, leader.get()).ifPresent(problems::add);
            for (RoleSpec role : cluster.getSpec().roles()) {
                role(cluster, role, leader.get()).ifPresent(problems::add);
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
            return admin.change(leader, "superuser", () -> new SuperuserRequest(false, null))
                    .filter(reason -> !reason.equals(NodeAdminClient.UNKNOWN_REQUEST)) // Such a node has no superuser.
                    .map(reason -> "superuser: " + reason);
        }
        try {
            String secret = Objects.requireNonNullElse(
                    wanted.passwordSecretName(), Names.of(cluster).superuser());
            String password = password(cluster, SuperuserSecret.ROLE, secret);
            return admin.change(leader, "superuser", () -> new SuperuserRequest(true, password))
                    .map(reason -> "superuser: " + reason);
        } catch (UnusableSecret unusable) {
            return Optional.of("superuser: " + unusable.getMessage());
        }
    }

    private Optional<String> firstRole(OmniSqlCluster cluster, Observation observation, Access leader)
            throws NodeRefusal {
        String name = cluster.getSpec().postgresql().owner();
        try {
            String password = usable(
                    Names.of(cluster).connection(), observation.credentials().ownerPassword());
            return change(leader, name, () -> new RoleRequest(name, null, password, null, null, null, null, null));
        } catch (UnusableSecret unusable) {
            return Optional.of(problem(name, unusable.getMessage()));
        }
    }

    private Optional<String> role(OmniSqlCluster cluster, RoleSpec role, Access leader) throws NodeRefusal {
        String name = role.name();
        if (role.ensure() == RoleSpec.Ensure.absent) {
            return change(leader, name, () -> new RoleRequest(name, false, null, null, null, null, null, null));
        }
        try {
            String secret = role.passwordSecretName();
            String password = secret == null ? null : password(cluster, name, secret);
            return change(
                    leader,
                    name,
                    () -> new RoleRequest(
                            name,
                            null,
                            password,
                            role.login(),
                            role.createdb(),
                            role.replication(),
                            role.connectionLimit(),
                            role.memberOf()));
        } catch (UnusableSecret unusable) {
            return Optional.of(problem(name, unusable.getMessage()));
        }
    }

    /** Returns the problem with this role, if there is one. */
    private Optional<String> change(Access leader, String role, Supplier<Record> wanted) throws NodeRefusal {
        return admin.change(leader, "roles", wanted).map(reason -> problem(role, reason));
    }

    private static String problem(String role, @Nullable String reason) {
        return "role %s: %s".formatted(role, reason);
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
