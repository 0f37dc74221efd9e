package io.omnisql.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.client.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The archive, unpacked in a folder with a space in its name. Its commands run as an ordinary user without Java, Maven and Git. */
final class Unpacked {
    static final Duration DEADLINE = Duration.ofMinutes(8);

    private static final String NOBODY = "65534";
    private static final Pattern BUILD_TOOLS = Pattern.compile("java.*|jar|jlink|mvn.*|git.*");

    private final Path home;
    private final Path scratch;
    private final Path tools;
    private final boolean isRoot = System.getProperty("user.name").equals("root");

    /** How a command has ended. */
    record Result(int exitCode, String out, String err) {
        JsonNode json() {
            return Json.parse(out).orElseThrow(() -> new AssertionError("No JSON: " + this));
        }
    }

    /** A command that may still run. */
    record Started(Process process, Path out, Path err) {
        Result await() throws Exception {
            try {
                assertThat(process.waitFor(DEADLINE))
                        .as("ended: %s", Files.readString(err))
                        .isTrue();
                return new Result(process.exitValue(), Files.readString(out).strip(), Files.readString(err));
            } finally {
                process.destroyForcibly();
            }
        }

        void stop() throws Exception {
            process.destroy();
            await();
        }
    }

    /** Builds the archive and unpacks it below this empty folder. */
    Unpacked(Path folder) throws Exception {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        scratch = Files.createDirectory(folder.resolve("scratch"));
        home = Files.createDirectory(folder.resolve("my home"));
        tools = Files.createDirectory(folder.resolve("tools"));
        linkTools();
        String archive = asTester("../scripts/package.sh", scratch.toString());
        assertThat(archive).matches(".*/omnisql-\\d.*\\.tar\\.gz");
        asTester(
                "tar",
                "-xzf",
                archive,
                "--strip-components=1",
                "-C",
                Files.createDirectory(home.resolve("the archive")).toString());
        asTester("chmod", "-R", "a+rX", folder.toString());
        if (isRoot) {
            asTester("chown", NOBODY + ":" + NOBODY, home.toString());
        }
    }

    /** The user's home, and the working folder of the commands. */
    Path home() {
        return home;
    }

    /** Runs a line of bash. */
    Result run(String line) throws Exception {
        return start(line).await();
    }

    /** Runs a line of bash that must succeed. */
    Result ok(String line) throws Exception {
        Result result = run(line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isZero();
        return result;
    }

    Started start(String line) throws IOException {
        return start(List.of(), line);
    }

    /** Starts the line through a program that still has the privileges of the test. */
    Started start(List<String> wrapper, String line) throws IOException {
        List<String> command = new ArrayList<>(wrapper);
        if (isRoot) {
            command.addAll(List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups"));
        }
        command.addAll(List.of("bash", "-o", "pipefail", "-c", line));
        var builder = new ProcessBuilder(command).directory(home.toFile());
        builder.environment().clear();
        builder.environment().put("HOME", home.toString());
        builder.environment().put("PATH", home.resolve("the archive/bin") + ":" + tools);
        builder.environment().put("OMNISQL_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        builder.environment().put("OMNISQL_READY_SECONDS", "400");
        return launch(builder);
    }

    /** An offset with which the ports of nodes 0 to 4 are free. They are below those that the kernel assigns. */
    static int freePortOffset() {
        return ThreadLocalRandom.current()
                .ints(1000, 5000, 13_000)
                .filter(offset -> IntStream.of(15430, 17000, 18080, 19080)
                        .flatMap(base -> IntStream.rangeClosed(base + offset, base + offset + 4))
                        .allMatch(Unpacked::isFree))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isFree(int port) {
        try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }

    private String asTester(String... command) throws Exception {
        Result result = launch(new ProcessBuilder(command)).await();
        assertThat(result.exitCode()).as("%s", result).isZero();
        return result.out();
    }

    private Started launch(ProcessBuilder builder) throws IOException {
        Path out = Files.createTempFile(scratch, "out", "");
        Path err = Files.createTempFile(scratch, "err", "");
        Process process =
                builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
        process.getOutputStream().close();
        return new Started(process, out, err);
    }

    /** JUnit would warn of each link when it deletes the folder. */
    void unlinkTools() throws IOException {
        try (Stream<Path> links = Files.list(tools)) {
            for (Path link : links.toList()) {
                Files.delete(link);
            }
        }
    }

    private void linkTools() throws IOException {
        try (Stream<Path> programs = Files.list(Path.of("/usr/bin"))) {
            for (Path program : programs.toList()) {
                if (!BUILD_TOOLS.matcher(program.getFileName().toString()).matches()) {
                    Files.createSymbolicLink(tools.resolve(program.getFileName()), program);
                }
            }
        }
    }
}
