package io.omnisql.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code kubectl omnisql} of this checkout in a working folder. The first call builds the program. */
public record KubectlPlugin(Path kubeconfig, String namespace, Path folder) {
    private static final Path PROGRAMS = Path.of("../bin").toAbsolutePath();
    private static final Duration RUN_MAX = Duration.ofMinutes(12);

    /** Checks that the command succeeds, and returns its output with its messages. */
    public String run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("kubectl", "omnisql", "--namespace", namespace));
        command.addAll(List.of(arguments));
        Path output = Files.createTempFile(folder, "output", "");
        var builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("KUBECONFIG", kubeconfig.toAbsolutePath().toString());
        builder.environment().put("PATH", PROGRAMS + ":" + System.getenv("PATH"));
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            boolean succeeded = process.waitFor(RUN_MAX) && process.exitValue() == 0;
            String text = Files.readString(output);
            assertThat(succeeded).as("%s%n%s", command, text).isTrue();
            return text;
        } finally {
            process.destroy();
        }
    }
}
