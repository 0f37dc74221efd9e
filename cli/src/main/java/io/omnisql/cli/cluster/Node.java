package io.omnisql.cli.cluster;

import io.omnisql.admin.client.AdminClient;
import io.omnisql.cli.system.Program;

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
}
