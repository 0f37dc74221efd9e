package io.omnisql.cli.cluster;

import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.TextFiles;
import java.nio.file.Files;
import java.nio.file.Path;

/** The default ports plus an offset. Node N of the local cluster adds N to the cluster's offset; its router and a single node add nothing. */
public record LocalPorts(int offset) {
    /** The highest offset of a cluster. Its ports stay below 65536. */
    public static final int OFFSET_MAX = 46_000;

    /** The highest number of a node. */
    public static final int NODES_MAX = 9;

    /** Parses a cluster's offset. The error names the source of the text. */
    public static LocalPorts parse(String text, String source) {
        if (!text.matches("\\d{1,5}") || Integer.parseInt(text) > OFFSET_MAX) {
            throw new Failure(
                    ExitCode.FAILED, "'" + text + "' (" + source + ") must be a number from 0 to " + OFFSET_MAX);
        }
        return new LocalPorts(Integer.parseInt(text));
    }

    /** The ports with which the local cluster in this folder was started. */
    public static LocalPorts storedIn(Path folder) {
        Path file = folder.resolve("port-offset");
        String text = Files.exists(file) ? TextFiles.read(file) : "";
        return text.isEmpty() ? new LocalPorts(0) : parse(text, file.toString());
    }

    /** The ports that are this much higher. */
    public LocalPorts plus(int distance) {
        return new LocalPorts(offset + distance);
    }

    /** The port for PostgreSQL's protocol. */
    public int sql() {
        return 15430 + offset;
    }

    /** The port for SQL over HTTP and the console. */
    public int http() {
        return 18080 + offset;
    }

    /** The management port. */
    public int admin() {
        return 19080 + offset;
    }

    /** The port for other nodes. */
    public int peer() {
        return 17000 + offset;
    }
}
