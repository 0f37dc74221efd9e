package io.omnisql.operator.dependent.desired;

import io.omnisql.operator.api.OmniSqlShardedDatabase;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Names and labels of the objects of a sharded database.
 *
 * @param firstGroup the existing cluster that is group 1; null if the operator creates that
 */
public record ShardedNames(
        String namespace, String database, @Nullable String firstGroup) {
    /** Label with the name of the database, on the clusters of its groups and on their pods. It makes the nodes admit routers. */
    public static final String DATABASE = "omnisql.io/sharded-database";

    /** Value of the label {@link Names#SOFTWARE}. No Service or NetworkPolicy takes routers for nodes. */
    public static final String ROUTER = "omnisql-router";

    /** For a database whose groups the operator creates. */
    public ShardedNames(String namespace, String database) {
        this(namespace, database, null);
    }

    /** The names for this database. */
    public static ShardedNames of(OmniSqlShardedDatabase database) {
        return new ShardedNames(
                database.getMetadata().getNamespace(),
                database.getMetadata().getName(),
                database.getSpec().firstGroup());
    }

    /** The names that are as for a cluster: those of the Service for clients, and of the Secrets for connections and certificates. */
    public Names shared() {
        return new Names(namespace, database);
    }

    /** The names of the cluster of a group. */
    public Names group(int number) {
        return new Names(namespace, number == 1 && firstGroup != null ? firstGroup : database + "-g" + number);
    }

    /** The Deployment of the routers, and their ConfigMap, Secret, NetworkPolicy and PodDisruptionBudget. */
    public String routers() {
        return database + "-routers";
    }

    /** The host names in the routers' certificate. */
    public List<String> certified() {
        return Stream.concat(shared().hosts(database), Stream.of(Names.LOCALHOST))
                .sorted()
                .toList();
    }

    /** Labels that select the routers. */
    public Map<String, String> selector() {
        return new TreeMap<>(Map.of(Names.SOFTWARE, ROUTER, Names.INSTANCE, database));
    }

    /** Labels of the routers and their objects. */
    public Map<String, String> labels() {
        var labels = selector();
        labels.put(Names.MANAGED_BY, Names.OPERATOR);
        return labels;
    }

    /** Labels of the clusters of the groups. */
    public Map<String, String> groupLabels() {
        return new TreeMap<>(Map.of(DATABASE, database, Names.INSTANCE, database, Names.MANAGED_BY, Names.OPERATOR));
    }
}
