package io.omnisql.cli.cluster;

import io.omnisql.cli.output.Terminal;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Secrets;
import io.omnisql.cli.system.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Stream;

/** The folder of a cluster with one member, which only this machine can reach. It has the settings, the secrets and the data. */
public final class SingleNode {
    private SingleNode() {}

    /** Returns the file with the settings. In a new or empty folder it creates that file and the secrets; other folders are refused. */
    public static Path prepare(Path folder, int portOffset, Terminal terminal) {
        Path file = folder.resolve(NodeSettings.FILE);
        if (Files.exists(file)) {
            return file;
        }
        if (portOffset > LocalPorts.OFFSET_MAX) {
            throw new Failure(ExitCode.USAGE, "--port-offset must be at most " + LocalPorts.OFFSET_MAX);
        }
        try {
            checkEmpty(Files.createDirectories(folder));
            Files.writeString(TextFiles.createPrivate(folder.resolve("password")), Secrets.password());
            Files.writeString(TextFiles.createPrivate(folder.resolve("peer-secret")), Secrets.key());
            Files.writeString(TextFiles.createPrivate(file), settings(folder, new LocalPorts(portOffset)));
        } catch (IOException e) {
            throw Failure.cannot("create the node's files in " + folder, e);
        }
        terminal.note("Created %s, and the password of the role app in %s".formatted(file, folder.resolve("password")));
        return file;
    }

    private static void checkEmpty(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            if (files.anyMatch(file -> !file.endsWith("lost+found"))) {
                throw new Failure(
                        ExitCode.USAGE,
                        folder + " is not empty and has no " + NodeSettings.FILE + ". Choose a new folder with --data");
            }
        }
    }

    private static String settings(Path folder, LocalPorts ports) {
        String path = NodeSettings.escape(folder.toString());
        return String.format(
                Locale.ROOT,
                """
                # Settings of this node. Environment variables take precedence.
                config_ordinal=270
                omnisql.node.id=1
                omnisql.node.data-folder=%1$s/node
                omnisql.cluster.id=single-%2$s
                omnisql.cluster.members.1=127.0.0.1:%6$d
                omnisql.sql.port=%3$d
                omnisql.http.port=%4$d
                omnisql.admin.port=%5$d
                omnisql.peer.port=%6$d
                omnisql.peer.secret-file=%1$s/peer-secret
                omnisql.bootstrap.password-file=%1$s/password
                quarkus.log.file.enabled=true
                quarkus.log.file.path=%1$s/node.log
                """,
                path,
                Secrets.random(Long.BYTES),
                ports.sql(),
                ports.http(),
                ports.admin(),
                ports.peer());
    }
}
