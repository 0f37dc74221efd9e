package io.omnisql.cli.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Another program with its arguments. No shell interprets them.
 *
 * @param environment variables in addition to those of this process. Secrets belong here, because all users can see arguments
 */
public record Program(List<String> command, Map<String, String> environment) {
    private static final int OUTPUT_BYTES_MAX = 16 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A program with the environment of this process. */
    public static Program of(String... command) {
        return new Program(List.of(command), Map.of());
    }

    /** This program with further arguments. */
    public Program with(String... arguments) {
        return with(List.of(arguments));
    }

    /** This program with further arguments. */
    public Program with(List<String> arguments) {
        return new Program(Stream.concat(command.stream(), arguments.stream()).toList(), environment);
    }

    /** This program with further environment variables. */
    public Program with(Map<String, String> variables) {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(variables);
        return new Program(command, all);
    }

    /** Starts the program without input. The caller reads its output and ends it. */
    public Process start() {
        var builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        try {
            Process process = builder.start();
            process.getOutputStream().close();
            return process;
        } catch (IOException e) {
            throw notInstalled();
        }
    }

    /** Runs the program for at most a minute, and returns at most 16 MiB of its output. Fails with its error text. */
    public String output() {
        Process process = start();
        try {
            var output = text(process.getInputStream());
            var errors = text(process.getErrorStream());
            if (!process.waitFor(TIMEOUT)) {
                throw new Failure(ExitCode.TIMEOUT, name() + " did not end within " + TIMEOUT.toSeconds() + " s");
            }
            if (process.exitValue() != 0) {
                throw new Failure(
                        ExitCode.FAILED,
                        name() + " has failed: " + errors.join().strip());
            }
            return output.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Failure(ExitCode.FAILED, "Interrupted while " + name() + " ran");
        } finally {
            process.destroyForcibly();
        }
    }

    /** Runs the program with the standard streams of this process, and returns its exit code. A signal ends both, the program first. */
    public int runInForeground() {
        var builder = new ProcessBuilder(command).inheritIO();
        builder.environment().putAll(environment);
        try {
            Process process = builder.start();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> terminate(process)));
            return process.onExit().join().exitValue();
        } catch (IOException e) {
            throw notInstalled();
        }
    }

    /** Replaces this process, so that the program gets its terminal and signals and sets its exit code. Returns only by an exception. */
    public void replaceThisProcess() {
        try (Arena arena = Arena.ofConfined()) {
            var pointer = ValueLayout.ADDRESS;
            MethodHandle setenv = function("setenv", pointer, pointer, ValueLayout.JAVA_INT);
            for (var variable : environment.entrySet()) {
                int _ = (int) setenv.invoke(
                        arena.allocateFrom(variable.getKey()), arena.allocateFrom(variable.getValue()), 1);
            }
            MemorySegment arguments = arena.allocate(pointer, command.size() + 1L); // The last one stays null.
            for (int i = 0; i < command.size(); i++) {
                arguments.setAtIndex(pointer, i, arena.allocateFrom(command.get(i)));
            }
            int _ = (int) function("execvp", pointer, pointer).invoke(arguments.getAtIndex(pointer, 0), arguments);
        } catch (Throwable e) {
            throw new IllegalStateException("Cannot call the C library", e);
        }
        throw notInstalled();
    }

    @Override
    public String toString() {
        return String.join(" ", command); // The environment may contain a password.
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, ValueLayout... parameters) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(ValueLayout.JAVA_INT, parameters));
    }

    private static CompletableFuture<String> text(InputStream in) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (in) {
                        byte[] kept = in.readNBytes(OUTPUT_BYTES_MAX);
                        in.transferTo(OutputStream.nullOutputStream());
                        return new String(kept, UTF_8);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                Thread.ofPlatform().daemon()::start);
    }

    private static void terminate(Process process) {
        if (process.isAlive()) {
            process.descendants().forEach(ProcessHandle::destroy);
            process.destroy();
            process.onExit()
                    .completeOnTimeout(process, TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
        }
    }

    private String name() {
        return command.getFirst();
    }

    private Failure notInstalled() {
        String advice = name().equals("psql") ? " (Debian: apt-get install postgresql-client)" : "";
        return new Failure(ExitCode.FAILED, "Cannot run " + name() + ". Install it, or add it to the PATH" + advice);
    }
}
