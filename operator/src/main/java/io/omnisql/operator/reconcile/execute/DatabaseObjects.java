package io.omnisql.operator.reconcile.execute;

import io.omnisql.admin.DatabaseRequest;
import io.omnisql.admin.SchemaRequest;
import io.omnisql.operator.api.DatabaseSpec;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.RoleSpec.Ensure;
import io.omnisql.operator.api.SchemaSpec;
import io.omnisql.operator.plan.status.RolesReport;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import io.omnisql.operator.reconcile.admin.NodeAdminClient.Access;
import io.omnisql.operator.reconcile.admin.NodeRefusal;
import io.omnisql.operator.reconcile.observe.Observation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Gives the schemas, databases and extensions of the spec their wanted state. The leader compares and changes them, so a repeated request
 * is harmless. A refused object does not stop the others. Their owners must exist: see {@link DatabaseRoles}.
 */
public final class DatabaseObjects {
    private final NodeAdminClient admin;

    public DatabaseObjects(NodeAdminClient admin) {
        this.admin = admin;
    }

    /** Sends requests to the leader, and returns one sentence for each that it has refused. */
    @FunctionalInterface
    private interface Comparison {
        List<String> at(Access leader) throws NodeRefusal;
    }

    /** Changes the schemas of the first database that differ. */
    public RolesReport followSchemas(OmniSqlCluster cluster, Observation observation) {
        var spec = cluster.getSpec();
        return compare(
                observation,
                leader ->
                        schemas(leader, null, spec.schemas(), spec.postgresql().owner()));
    }

    /** Changes the databases that differ. Call it after {@link #followSchemas}, because an extension may belong into such a schema. */
    public RolesReport followDatabases(OmniSqlCluster cluster, Observation observation) {
        var spec = cluster.getSpec();
        return compare(observation, leader -> {
            List<String> problems = new ArrayList<>();
            for (DatabaseSpec database : spec.databases()) {
                database(leader, database, spec.postgresql().owner())
                        .forEach(problem -> problems.add("database %s: %s".formatted(database.name(), problem)));
            }
            return problems;
        });
    }

    private static RolesReport compare(Observation observation, Comparison comparison) {
        Optional<Access> leader = observation.leader();
        try {
            return leader.isEmpty()
                    ? new RolesReport.Unknown("the operator compares them while the cluster has a leader")
                    : new RolesReport.Compared(comparison.at(leader.get()));
        } catch (NodeRefusal refusal) {
            return new RolesReport.Unknown(String.valueOf(refusal.getMessage()));
        }
    }

    private List<String> database(Access leader, DatabaseSpec database, String firstRole) throws NodeRefusal {
        boolean present = database.ensure() == Ensure.present;
        String wantedOwner = present ? database.owner() : null;
        var refusal = admin.change(
                leader, "databases", () -> new DatabaseRequest(database.name(), present, wantedOwner, null));
        if (refusal.isPresent() || !present) {
            return refusal.stream().toList();
        }
        String owner = Objects.requireNonNullElse(database.owner(), firstRole);
        var problems = new ArrayList<>(schemas(leader, database.name(), database.schemas(), owner));
        if (!database.extensions().isEmpty()) {
            admin.change(leader, "databases", () -> withExtensions(database)).ifPresent(problems::add);
        }
        return problems;
    }

    private static DatabaseRequest withExtensions(DatabaseSpec database) {
        var extensions =
                database.extensions().stream().map(DatabaseObjects::extension).toList();
        return new DatabaseRequest(database.name(), true, database.owner(), extensions);
    }

    private static DatabaseRequest.Extension extension(DatabaseSpec.Extension extension) {
        return extension.ensure() == Ensure.present
                ? new DatabaseRequest.Extension(extension.name(), true, extension.version(), extension.schema())
                : new DatabaseRequest.Extension(extension.name(), false, null, null);
    }

    /** Null stands for the first database. */
    private List<String> schemas(Access leader, @Nullable String database, List<SchemaSpec> schemas, String owner)
            throws NodeRefusal {
        List<String> problems = new ArrayList<>();
        for (SchemaSpec schema : schemas) {
            boolean present = schema.ensure() == Ensure.present;
            String wantedOwner = Objects.requireNonNullElse(schema.owner(), owner);
            admin.change(leader, "schemas", () -> new SchemaRequest(schema.name(), present, wantedOwner, database))
                    .ifPresent(reason -> problems.add("schema %s: %s".formatted(schema.name(), reason)));
        }
        return problems;
    }
}
