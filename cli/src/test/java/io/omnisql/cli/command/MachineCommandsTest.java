package io.omnisql.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.cli.output.Terminal;
import io.omnisql.cli.system.Installation;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the commands for a machine do without a running node. */
class MachineCommandsTest {
    private static final String TOKEN = "a".repeat(64) + "." + "b".repeat(32);

    private final Map<String, String> environment = new HashMap<>();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            init --address 0.0.0.0                              | Use that with --listen
            init --address localhost:7000                       | Leave the port out
            init --address localhost --alias a,b                | is not a DNS name
            init --address localhost --port-offset 60000        | must be at most
            init --address localhost --set work_mem=1MB         | is not the key of a setting
            init --address localhost --set omnisql.sql.port=1   | decides omnisql.sql.port itself
            init --address localhost --service                  | needs the unpacked archive
            init --service --data x                             | the service keeps its data
            init --config x                                     | Use --set
            join localhost --token TOKEN                        | must be HOST:PORT
            join https://localhost:9000 --token TOKEN           | must be HOST:PORT
            join localhost:9000 --token abc                     | not a whole join token
            join localhost:9000 --token -                       | not a whole join token
            restore s3://b --store-ca-file absent.crt           | absent.crt is not a file
            token --valid 604801                                | must be at most
            """)
    void wrongArgumentsLeaveNoFile(String arguments, String message) {
        assertThat(run(arguments.replace("TOKEN", TOKEN))).isEqualTo(2);
        assertThat(err.toString()).contains(message);
        assertThat(folder).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({"notes, is not empty", "node.properties, has a node already", "node.properties, here by mistake"})
    void folderInUseIsLeftAlone(String file, String message) throws IOException {
        Path member = Files.createDirectory(folder.resolve("member"));
        Files.createFile(member.resolve(file));

        assertThat(run("init --address localhost")).isEqualTo(2);
        assertThat(err.toString()).contains(message);
        assertThat(member.toFile().list()).containsExactly(file);
    }

    /** The empty setting chooses the embedded PostgreSQL also on a machine that has Debian's. */
    @ParameterizedTest
    @CsvSource({"init", "join localhost:9000 --token TOKEN"})
    void embeddedPostgresDoesNotServeTheNetwork(String command) {
        String options = " --address localhost --listen 0.0.0.0 --set omnisql.postgres.programs-folder=";

        assertThat(run(command.replace("TOKEN", TOKEN) + options)).isEqualTo(2);
        assertThat(err.toString()).contains("must not serve the network");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void initDoesNotContinueAJoin() throws IOException {
        Path member = Files.createDirectory(folder.resolve("member"));
        Files.createFile(member.resolve("unfinished"));
        Files.writeString(member.resolve("node.properties"), "omnisql.peer.address=localhost:7000");

        assertThat(run("init --address localhost")).isEqualTo(2);
        assertThat(err.toString()).contains("has an unfinished setup");
    }

    @Test
    void portInUseLeavesNoFile() throws IOException {
        try (var taken = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            assertThat(run("init --address 127.0.0.1 --port-offset " + (taken.getLocalPort() - 5432)))
                    .isEqualTo(1);
            assertThat(err.toString()).contains("Cannot listen on 127.0.0.1:" + taken.getLocalPort());
        }
        assertThat(folder).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({"false, ''", "true, ''", "true, group-1"})
    void statusOfAStoppedLocalClusterSaysHowToStartIt(boolean isSharded, String chosen) throws IOException {
        Path cluster = isSharded ? folder.resolve("group-1") : folder;
        Files.writeString(Files.createDirectories(cluster.resolve("node-1")).resolve("admin-header"), "secret");
        if (isSharded) {
            Files.writeString(folder.resolve("groups"), "1");
        }
        try (Socket closed = portWithoutServer()) {
            Files.writeString(cluster.resolve("port-offset"), Integer.toString(closed.getLocalPort() - 19081));

            assertThat(run("status --data " + folder.resolve(chosen))).isEqualTo(3);
        }
        assertThat(err.toString()).contains("If it is stopped, run: omnisql demo --data '" + folder + "'");
    }

    @Test
    void statusOfAStoppedNodeSaysHowToStartIt() throws IOException {
        Files.writeString(folder.resolve("admin-header"), "secret");
        try (Socket closed = portWithoutServer()) {
            Files.writeString(
                    folder.resolve("node.properties"),
                    "omnisql.node.data-folder=" + folder + "\nomnisql.admin.port=" + closed.getLocalPort());

            assertThat(run("status --data " + folder)).isEqualTo(3);
        }
        assertThat(err.toString()).contains("If it is stopped, run: omnisql start --data '" + folder + "'");
    }

    @Test
    void restoreNeedsAFolderWhereStartWouldRunAnotherNode() throws IOException {
        createMember();

        assertThat(run("restore backups")).isEqualTo(2);
        assertThat(err.toString()).contains("--data");
        assertThat(folder.resolve("single")).doesNotExist();
    }

    /** The refusal of a restore names the folder, and starts no process. */
    @ParameterizedTest
    @CsvSource({"other, other", "single, single", "single other, other"})
    void singleNodeIsThatOfTheEnvironmentUnlessOnlyTheUsualFolderHasOne(String existing, String chosen)
            throws IOException {
        for (String name : existing.split(" ", -1)) {
            Path data = Files.createDirectories(folder.resolve(name).resolve("node"));
            Files.createFile(data.resolve("identity"));
            Files.writeString(data.resolveSibling("node.properties"), "omnisql.node.data-folder=" + data);
        }
        environment.put("OMNISQL_DATA", folder.resolve("other").toString());

        assertThat(run("restore backups")).isNotZero();
        assertThat(err.toString())
                .contains(folder.resolve(chosen).resolve("node").toString());
    }

    @Test
    void startChecksTheFolderOfTheEnvironmentForANewNode() throws IOException {
        Path other = Files.createDirectory(folder.resolve("other"));
        Files.createFile(other.resolve("notes"));
        environment.put("OMNISQL_DATA", other.toString());

        assertThat(run("start")).isEqualTo(2);
        assertThat(err.toString()).contains(other + " is not empty");
        assertThat(folder.resolve("single")).doesNotExist();
    }

    @Test
    void stopSaysThatStartNeedsTheSameFolder() throws IOException {
        createMember();

        assertThat(run("stop --data " + folder.resolve("member"))).isZero();
        assertThat(out.toString()).contains("'omnisql start' with the same --data");
    }

    @Test
    void stopLooksWhereStatusDoes() throws IOException {
        createMember();
        environment.put("OMNISQL_DATA", folder.resolve("other").toString());

        assertThat(run("stop")).isNotZero();
        assertThat(err.toString()).contains("No node of 'init' or 'join' was found");
    }

    @Test
    void stopSparesAnotherNodeThatHasGotTheProcessId() throws IOException {
        createMember();
        Process other = new ProcessBuilder("sh", "-c", "read line", "quarkus-run.jar").start();
        try {
            Files.writeString(folder.resolve("member/pid"), other.pid() + "\n");

            assertThat(run("stop")).isZero();
            assertThat(other.isAlive()).isTrue();
        } finally {
            other.destroyForcibly();
        }
    }

    private static Socket portWithoutServer() throws IOException {
        var socket = new Socket();
        socket.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
        return socket;
    }

    private void createMember() throws IOException {
        Path member = Files.createDirectory(folder.resolve("member"));
        Files.writeString(member.resolve("node.properties"), "omnisql.authority.folder=" + member);
    }

    private int run(String arguments) {
        var installation = new Installation(
                "omnisql", folder.resolve("lib"), folder.resolve("demo"), folder.resolve("single"), environment);
        var terminal = new Terminal(InputStream.nullInputStream(), new PrintWriter(out), new PrintWriter(err), false);
        return CommandTree.execute(installation, terminal, arguments.split(" ", -1));
    }
}
