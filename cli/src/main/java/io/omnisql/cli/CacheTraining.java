package io.omnisql.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.omnisql.cli.cluster.NodeSettings;
import io.omnisql.cli.command.CommandTree;
import io.omnisql.cli.output.Terminal;
import io.omnisql.cli.system.Installation;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * Loads the classes of the most frequent commands, so that the Java runtime writes them to the cache that shortens later starts. No node runs
 * at that time, so {@code status} asks a port of this process. The output is discarded.
 */
public final class CacheTraining {
    private static final String ANSWER = """
            HTTP/1.0 200 OK\r
            \r
            {"status": "UP", "state": "Voting", "memberId": 1, "leader": 1, "incarnation": "0-0-0-0-0", "address": "localhost:1", "version": "0",
             "checks": [{"name": "node", "data": {"postgres": true, "diskSizeBytes": 1, "diskFreeBytes": 1}}],
             "configuration": {"members": [{"memberId": 1, "incarnation": "0-0-0-0-0", "address": "localhost:1"}]}}""";

    private CacheTraining() {}

    /** The only argument is an empty folder for temporary files. */
    public static void main(String... arguments) throws IOException {
        run(Path.of(arguments[0]), new PrintWriter(Writer.nullWriter()));
    }

    static void run(Path folder, PrintWriter output) throws IOException {
        var terminal = new Terminal(InputStream.nullInputStream(), output, output, false);
        var installation =
                new Installation("omnisql", folder, folder, folder, Map.of("OMNISQL_DATA", folder.toString()));
        try (var port = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"))) {
            Thread.ofPlatform().daemon().start(() -> answerUntilClosed(port));
            Files.writeString(folder.resolve("admin-header"), "none");
            var settings = new Properties();
            settings.setProperty("omnisql.node.data-folder", folder.toString());
            settings.setProperty("omnisql.admin.port", Integer.toString(port.getLocalPort()));
            try (Writer file = Files.newBufferedWriter(folder.resolve(NodeSettings.FILE))) {
                settings.store(file, null);
            }
            for (String command : List.of("status", "status --output json", "demo status")) {
                CommandTree.execute(installation, terminal, command.split(" ", -1));
            }
        }
    }

    private static void answerUntilClosed(ServerSocket port) {
        while (true) {
            try (Socket client = port.accept()) {
                client.getOutputStream().write(ANSWER.getBytes(UTF_8));
                client.shutdownOutput();
                // With an unread request, closing would reset the connection.
                client.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException closed) {
                return;
            }
        }
    }
}
