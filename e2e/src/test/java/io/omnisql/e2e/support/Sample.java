package io.omnisql.e2e.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A sample manifest with its cluster name and number of voters. */
enum Sample {
    /** For development. */
    ONE_NODE("one-node.yaml", "notes", 1),

    /** Tolerates the failure of one node. */
    THREE_NODES("three-nodes.yaml", "orders", 3),
    /** With a schema, PgBouncer and a metric from a query. */
    APPLICATION("application.yaml", "orders", 3),
    /** With a second database, pgvector and the rights for a subscription. */
    DATABASES("databases.yaml", "orders", 3);

    private static final Path FOLDER = Path.of("..", "manifests", "samples");

    private final String file;
    private final String cluster;
    private final int voters;

    Sample(String file, String cluster, int voters) {
        this.file = file;
        this.cluster = cluster;
        this.voters = voters;
    }

    String manifest() throws IOException {
        return Files.readString(FOLDER.resolve(file));
    }

    String cluster() {
        return cluster;
    }

    int voters() {
        return voters;
    }
}
