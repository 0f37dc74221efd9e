package io.omnisql.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs installed programs. */
public final class Program {
    private Program() {}

    /** The exit code and the output of both streams. */
    public record Result(int exitCode, String output) {}

    /** Runs a program in this folder. After the limit it is killed, and its exit code is -1. */
    public static Result run(Path folder, Duration limit, String... command) {
        return run(folder, limit, Map.of(), command);
    }

    /** Runs a program with additional environment variables. */
    public static Result run(Path folder, Duration limit, Map<String, String> environment, String... command) {
        try {
            Path output = Files.createTempFile("program", ".log");
            var builder = new ProcessBuilder(command)
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile());
            builder.environment().putAll(environment);
            Process process = builder.start();
            boolean ended = process.waitFor(limit.toSeconds(), TimeUnit.SECONDS);
            if (!ended) {
                process.destroyForcibly().waitFor();
            }
            String text = Files.readString(output, StandardCharsets.UTF_8);
            Files.delete(output);
            return new Result(ended ? process.exitValue() : -1, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Result(-1, "interrupted");
        }
    }

    /** Whether the program is installed. With CI=true a missing program is an error. */
    public static boolean isInstalled(String name) {
        boolean found = Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, name)));
        return found || "true".equals(System.getenv("CI"));
    }

    /** Copies these files from one folder to another, which it creates. */
    public static void copy(Path from, Path to, List<String> files) throws IOException {
        Files.createDirectories(to);
        for (String file : files) {
            Files.copy(from.resolve(file), to.resolve(file));
        }
    }
}
