package io.omnisql.cli.cluster;

import io.omnisql.admin.client.AdminClient;
import io.omnisql.cli.system.Program;
import java.util.Optional;

/** A node that the command line can manage. */
public interface Node {
    /** Whose log is meant. */
    enum Log {
        NODE,
        POSTGRES
    }

    /** The name by which users choose it, such as {@code node-1} or the name of its pod. */
    String name();

    /** The client of its management port. Fails if there is no way to it. */
    AdminClient admin();

    /** A program that prints the last lines of a log, and with {@code follows} all later ones. */
    Program logs(Log log, int lines, boolean follows);

    /** psql at this node, to which the caller adds the user's arguments. */
    Program psql(boolean isInteractive);

    /** The address of its web console, for a browser on this machine. Fails if there is no way to it. */
    WebConsole console();

    /** The address of a web console, and the process on which that address depends, if any. */
    record WebConsole(String url, Optional<Process> forwarder) {}
}
