package io.omnisql.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.client.Json;
import io.omnisql.cli.output.Terminal;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Installation;
import io.omnisql.cli.system.Program;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandTreeTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            statsu                         | Did you mean: omnisql status
            status --timeout 0             | is not a number from 1
            status --url db1               | An address has the form
            --data a status --config b     | Use only one of
            start --kubernetes             | runs nodes on this machine
            router                         | --config FILE
            gateway                        | --config FILE
            restore a --delay 1h           | --delay needs --standby
            restore a --standby --point p  | --standby takes neither
            import                         | --source-file FILE
            import --kubernetes            | spec.bootstrap.fromImport
            api ../../q/metrics            | A call is the path
            api roles {password            | The body is not a JSON object
            """)
    void wrongArgumentsAreExplained(String arguments, String message) {
        assertThat(run(arguments.split(" ", -1))).isEqualTo(2);
        assertThat(err.toString()).contains(message);
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void errorForScriptsIsJson() {
        assertThat(run("-o", "json", "status", "--data", folder.toString())).isEqualTo(3);
        assertThat(Json.parse(err.toString()).orElseThrow().at("/error/code").asString())
                .isEqualTo("unreachable");
    }

    @Test
    void startLeavesFolderWithOtherFilesAlone() throws IOException {
        Files.writeString(folder.resolve("notes"), "mine");

        assertThat(run("start", "--data", folder.toString())).isEqualTo(2);
        assertThat(folder.toFile().list()).containsExactly("notes");
    }

    @Test
    void folderWithGroupsMeansTheFirstGroup() throws IOException {
        Files.writeString(folder.resolve("groups"), "2");
        Files.createDirectories(folder.resolve("group-1/node-1"));
        Files.createDirectories(folder.resolve("group-2/node-2"));

        assertThat(run("logs", "node-2", "--data", folder.toString())).isEqualTo(2);
        assertThat(err.toString())
                .contains("Using group 1 of the sharded database in " + folder, "The nodes are: node-1");
    }

    @Test
    void consoleIsAtTheHttpPortOfTheNode() throws IOException {
        Files.writeString(folder.resolve("node.properties"), "omnisql.node.data-folder=data\nomnisql.http.port=1234\n");

        assertThat(run("console", "--data", folder.toString())).isZero();
        assertThat(out.toString()).isEqualTo("http://127.0.0.1:1234/console/\n");
    }

    @Test
    void bashCompletesCommands() {
        assertThat(run("completion")).isZero();

        String ask =
                "COMP_WORDS=(omnisql leader tr); COMP_CWORD=2; COMP_LINE='omnisql leader tr'; _complete_omnisql; echo $COMPREPLY";
        assertThat(new Program(List.of("bash", "-c", "source \"$0\"; " + ask, script()), Map.of()).output())
                .isEqualTo("transfer\n");
    }

    @Test
    void manualHasEveryExitCode() throws IOException {
        String manual = Files.readString(Path.of("../docs/cli.md"));
        for (ExitCode code : ExitCode.values()) {
            assertThat(manual).contains("| " + code.number() + " | " + code.meaning());
        }
    }

    private String script() {
        try {
            return Files.writeString(folder.resolve("completion"), out.toString())
                    .toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int run(String... arguments) {
        var installation = new Installation("omnisql", folder, folder, folder, Map.of());
        var terminal = new Terminal(InputStream.nullInputStream(), new PrintWriter(out), new PrintWriter(err), false);
        return CommandTree.execute(installation, terminal, arguments);
    }
}
