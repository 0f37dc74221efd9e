package io.omnisql.cli.cluster;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The local sharded database. Its nodes are those of group 1, which has the sizes and the moves of all groups. */
record LocalGroups(Path folder, Cluster first, Optional<Node> router) implements Cluster {
    @Override
    public String description() {
        return "group 1 of the sharded database in " + folder;
    }

    @Override
    public List<Node> nodes() {
        return first.nodes();
    }

    @Override
    public Optional<String> remark() {
        return Optional.of("Using %s. For group G, add --data %s".formatted(description(), folder.resolve("group-G")));
    }

    @Override
    public Optional<String> startAdvice() {
        return first.startAdvice();
    }

    @Override
    public List<String> secrets() {
        return first.secrets();
    }
}
