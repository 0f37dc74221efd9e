package io.omnisql.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.cli.command.CommandTree;
import io.omnisql.cli.output.Terminal;
import io.omnisql.cli.system.Installation;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code demo} and {@code load} do without a running node. */
class DemoTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            demo --unknown                        | unknown option --unknown
            demo strat                            | unknown command strat
            demo stop 1 2                         | unexpected arguments: 2
            demo status 1                         | 'status' has no argument: 1
            demo kill                             | 'kill' needs the number of a node: 1 2 3
            demo kill 2                           | node 2 does not run
            demo add-node 10                      | 'add-node' needs a number from 1 to 9
            demo replace-node 1                   | no other member is running
            demo url 1                            | there is no cluster in
            demo url router                       | there is no sharded database in
            demo --data                           | --data needs a folder
            demo --port-offset 46001              | must be a number from 0 to 46000
            demo --groups 5                       | --groups needs a number from 1 to 4
            demo --fresh --groups 2 --readers 1   | cannot be used with groups
            demo --readers 1 stop                 | can only be used with 'start' without a number
            demo --until 2026-05-01T12:00:00Z     | '--until' needs '--restore'
            demo --fresh --restore DATA           | --restore needs a folder with backups
            demo --fresh --backup DATA/node-1/b   | backups must not be in the folder of a node
            demo --postgres-programs DATA         | needs a folder that contains the program postgres
            demo --postgres-version 16            | needs one of 17, 18, 19
            demo --postgres-version 19 --groups 2 | needs PostgreSQL 17 or 18
            load --unknown                        | unknown option --unknown
            load --output check                   | no cluster is running. Start one with omnisql demo
            load check                            | check needs a workload
            load --remote                         | --remote needs a profile
            """)
    void wrongArgumentsAreExplainedAndChangeNothing(String arguments, String message) {
        assertThat(run(arguments)).isEqualTo(1);
        assertThat(err.toString()).contains(message);
        assertThat(out.toString()).isEmpty();
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void filesAreReadAsTheNodeReadsThem() throws IOException {
        Files.writeString(folder.resolve("password"), "\uFEFFzü r@1/  \r\n");
        Files.writeString(folder.resolve("port-offset"), "\uFEFF7  \r\n");

        assertThat(run("demo url 1")).isZero();
        assertThat(out).hasToString("postgresql://app:z%C3%BC%20r%401%2F@127.0.0.1:15438/omnisql\n");
    }

    @Test
    void fileInUtf16IsRefusedByName() throws IOException {
        Path file = Files.writeString(folder.resolve("password"), "secret", StandardCharsets.UTF_16);

        assertThat(run("demo url 1")).isEqualTo(1);
        assertThat(err.toString()).contains(file + ":1: the text is not UTF-8");
    }

    @Test
    void valueOfAnOptionMayBeTheNameOfACommand() {
        assertThat(run("demo --port-offset 0 --data logs admin 2")).isZero();
        assertThat(out).hasToString("http://127.0.0.1:19082\n");
    }

    @Test
    void groupHasHigherPorts() throws IOException {
        Files.writeString(folder.resolve("groups"), "2");

        assertThat(run("demo --port-offset 5 --group 2 http 3 --port-offset 100"))
                .isZero();
        assertThat(out).hasToString("http://127.0.0.1:18193\n");
        assertThat(run("demo --group 3 http 3")).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"., start", "., start 2", "., add-node 4", "., replace-node 2", "group-1, start"})
    void existingClusterRefusesOtherPorts(String cluster, String command) {
        var data = new DataFolder(folder);
        data.write("port-offset", 7);
        createSecondNode(data.child(cluster), 17009);
        if (cluster.equals("group-1")) {
            data.write("groups", 1);
        }

        assertThat(run("demo --port-offset 100 " + command)).isEqualTo(1);
        assertThat(err.toString()).contains("Use --port-offset 7 instead of 100");
        assertThat(data.read("port-offset")).contains("7");
        assertThat(run("demo --port-offset 100 stop")).isZero();
    }

    @Test
    void clusterMayReturnToItsOriginalPorts() {
        var data = new DataFolder(folder);
        data.write("port-offset", 100);
        createSecondNode(data, 17009);

        assertThat(run("demo")).isEqualTo(1);
        assertThat(err.toString()).contains("Use --port-offset 7 instead of 100");
        assertThat(run("demo --port-offset 7 start 9")).isEqualTo(1);
        assertThat(err.toString()).contains("'start' needs the number of a node: 2");
    }

    @Test
    void stopSparesProgramThatHasTheIdOfFormerNode() throws IOException {
        Process other = new ProcessBuilder("cat").start();
        try {
            new DataFolder(folder.resolve("node-1")).write("node.pid", other.pid());

            assertThat(run("demo stop")).isZero();
            assertThat(other.isAlive()).isTrue();
        } finally {
            other.destroyForcibly();
        }
    }

    @Test
    void deletionKeepsOtherFilesAndTargetsOfLinks() throws IOException {
        var data = new DataFolder(folder);
        data.createPassword();
        data.child("mine").write("notes", "keep");
        data.child("node-1").create();
        Files.createSymbolicLink(folder.resolve("node-1/link"), folder.resolve("mine"));

        new Place(data, Optional.empty()).cluster(caller()).delete();

        assertThat(folder.toFile().list()).containsExactly("mine");
        assertThat(folder.resolve("mine/notes")).hasContent("keep");
    }

    private static void createSecondNode(DataFolder cluster, int peerPort) {
        cluster.child("node-2").write("identity.json", """
                {"memberId": 2, "beginning": {"configuration": {"members": [
                  {"memberId": 1, "address": "127.0.0.1:%d"}, {"memberId": 2, "address": "127.0.0.1:%d"}]}}}
                """.formatted(peerPort - 1, peerPort));
    }

    private int run(String line) {
        String[] arguments = Stream.of(line.split(" ", -1))
                .map(word -> word.replace("DATA", folder.toString()))
                .toArray(String[]::new);
        return CommandTree.execute(caller().installation(), caller().terminal(), arguments);
    }

    private Caller caller() {
        return Caller.of(
                "demo",
                new Installation("omnisql", folder, folder, folder, Map.of()),
                new Terminal(InputStream.nullInputStream(), new PrintWriter(out), new PrintWriter(err), false));
    }
}
