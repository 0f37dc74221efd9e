package io.omnisql.operator.reconcile.execute;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.admin.RoleRequest;
import io.omnisql.admin.SuperuserRequest;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.RoleSpec;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.node.QueryExporter;
import io.omnisql.operator.dependent.secret.SuperuserSecret;
import io.omnisql.operator.plan.status.RolesReport;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import io.omnisql.operator.reconcile.admin.NodeAdminClient.Access;
import io.omnisql.operator.reconcile.admin.NodeRefusal;
import io.omnisql.operator.reconcile.kubernetes.PasswordSecret;
import io.omnisql.operator.reconcile.kubernetes.PasswordSecret.UnusableSecret;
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
    private final KubernetesClient client;
    private final NodeAdminClient admin;

    public DatabaseRoles(KubernetesClient client, NodeAdminClient admin) {
        this.client = client;
        this.admin = admin;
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
            String password = PasswordSecret.read(client, cluster, SuperuserSecret.ROLE, secret);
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
            String password = PasswordSecret.usable(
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
            String password = secret == null ? null : PasswordSecret.read(client, cluster, name, secret);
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
}
