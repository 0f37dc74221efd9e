package io.omnisql.cli.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The nodes that the command line knows. They need not be all members, and need not run. */
public interface Cluster extends AutoCloseable {
    /** Says where the cluster is, for people. */
    String description();

    /** At least one node. */
    List<Node> nodes();

    /** The names of the nodes, for messages. */
    default String names() {
        return nodes().stream().map(Node::name).collect(Collectors.joining(", "));
    }

    /** The router, if this is a group of a sharded database whose router is known. Only its psql is of use. */
    default Optional<Node> router() {
        return Optional.empty();
    }

    /** Says that these nodes are only a part of what the user has named. */
    default Optional<String> remark() {
        return Optional.empty();
    }

    /** Says how to start the nodes, if the command line can do that. */
    default Optional<String> startAdvice() {
        return Optional.empty();
    }

    /** Fails with advice if something else than the user manages the members. */
    default void checkMembersAreUnmanaged() {}

    /** Fails with advice if something else than the user manages the version of PostgreSQL. */
    default void checkVersionIsUnmanaged() {}

    /** Further texts for a support bundle, by file name. */
    default Map<String, Supplier<String>> diagnostics() {
        return Map.of();
    }

    /** Passwords and keys that this program can read, so that it can remove them from a support bundle. */
    default List<String> secrets() {
        return List.of();
    }

    @Override
    default void close() {}
}
