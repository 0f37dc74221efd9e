package io.omnisql.operator.apiserver;

import io.omnisql.operator.OperatorImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The packaged operator in its own process, with the JVM options and the memory limit of its container. */
final class OperatorProcess implements AutoCloseable {
    private static final Path PROGRAM = Path.of("target/quarkus-app/quarkus-run.jar");
    private static final long KIBIBYTE = 1024;

    private final Process process;
    private final Path log;

    /** Starts the operator with that kubeconfig. Its log is written to the folder. */
    OperatorProcess(long memoryBytes, String kubeconfig, int adminPort, String logLevel, Path folder)
            throws IOException {
        this(memoryBytes, kubeconfig, adminPort, logLevel, folder, Map.of());
    }

    /** Sets further environment variables. If they enable the election, the lease is in the namespace {@code default}. */
    OperatorProcess(
            long memoryBytes,
            String kubeconfig,
            int adminPort,
            String logLevel,
            Path folder,
            Map<String, String> variables)
            throws IOException {
        log = folder.resolve("operator.log");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(OperatorImage.javaOptions());
        command.add("-XX:MaxRAM=" + memoryBytes); // In a container the JVM reads this from the memory limit.
        command.addAll(List.of("-jar", PROGRAM.toString()));
        var builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        var environment = builder.environment();
        environment.remove("JDK_JAVA_OPTIONS");
        environment.remove("JAVA_TOOL_OPTIONS");
        environment.put(
                "KUBECONFIG",
                Files.writeString(folder.resolve("kubeconfig"), kubeconfig).toString());
        environment.put("QUARKUS_HTTP_HOST", "127.0.0.1");
        environment.put("QUARKUS_HTTP_PORT", "0");
        environment.put("QUARKUS_LOG_LEVEL", logLevel);
        environment.put("MALLOC_ARENA_MAX", "2"); // As in the image.
        environment.put("OMNISQL_OPERATOR_LEADER_ELECTION", "false");
        environment.put("KUBERNETES_NAMESPACE", "default");
        environment.put("OMNISQL_OPERATOR_ADMIN_PORT", Integer.toString(adminPort));
        environment.putAll(variables);
        process = builder.start();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGTERM. */
    void terminate() {
        process.destroy();
    }

    /** Returns the peak resident memory, including mapped files. */
    long mostBytes() throws IOException {
        return status("VmHWM:") * KIBIBYTE;
    }

    int threads() throws IOException {
        return (int) status("Threads:");
    }

    /** The names of its threads in the operating system. */
    List<String> threadNames() throws IOException {
        try (Stream<Path> tasks = Files.list(Path.of("/proc", Long.toString(process.pid()), "task"))) {
            return tasks.flatMap(OperatorProcess::name).sorted().toList();
        }
    }

    private static Stream<String> name(Path task) {
        try {
            return Stream.of(Files.readString(task.resolve("comm")).strip());
        } catch (IOException hasEnded) {
            return Stream.empty();
        }
    }

    private long status(String field) throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(process.pid()), "status")).stream()
                .filter(line -> line.startsWith(field))
                .map(line -> line.substring(field.length()).replace("kB", "").trim())
                .mapToLong(Long::parseLong)
                .findFirst()
                .orElseThrow();
    }

    String log() throws IOException {
        return Files.readString(log);
    }

    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(20, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
