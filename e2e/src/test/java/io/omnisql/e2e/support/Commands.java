package io.omnisql.e2e.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs programs on this machine. */
public final class Commands {
    private static final long MINUTES_MAX = 10;

    private Commands() {}

    /** Whether the command ends with exit code 0. Its output is discarded. */
    public static boolean succeeds(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            return process.waitFor(MINUTES_MAX, TimeUnit.MINUTES) && process.exitValue() == 0;
        } finally {
            process.destroyForcibly();
        }
    }

    /** Runs a command and checks its exit code. */
    public static void run(List<String> command) throws IOException, InterruptedException {
        await(new ProcessBuilder(command).inheritIO().start(), command);
    }

    /** Runs a command in a folder, checks its exit code, and returns its standard output. */
    public static String read(Path folder, List<String> command) throws IOException, InterruptedException {
        Path output = Files.createTempFile("omnisql-output-", "");
        try {
            var builder = new ProcessBuilder(command).directory(folder.toFile()).inheritIO();
            await(builder.redirectOutput(output.toFile()).start(), command);
            return Files.readString(output);
        } finally {
            Files.delete(output);
        }
    }

    private static void await(Process process, List<String> command) throws IOException, InterruptedException {
        if (!process.waitFor(MINUTES_MAX, TimeUnit.MINUTES) || process.exitValue() != 0) {
            process.destroyForcibly();
            throw new IOException("Failed: " + String.join(" ", command));
        }
    }
}
