package io.omnisql.operator.apiserver;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** The audit log of the API server. */
final class AuditLog implements AutoCloseable {
    private static final Set<String> READS = Set.of("get", "list", "watch");
    private static final String POLICY = """
            apiVersion: audit.k8s.io/v1
            kind: Policy
            omitStages: [RequestReceived, ResponseStarted]
            rules: [{level: Metadata}]
            """;

    private final ObjectMapper json = new ObjectMapper();
    private final Path folder;
    private final Path policy;
    private final Path log;

    AuditLog() {
        try {
            folder = Files.createTempDirectory("omnisql-audit-");
            policy = Files.writeString(folder.resolve("policy.yaml"), POLICY);
            log = Files.createFile(folder.resolve("log.json"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes the files. Call it after the API server has stopped. */
    @Override
    public void close() {
        try {
            Files.deleteIfExists(policy);
            Files.deleteIfExists(log);
            Files.deleteIfExists(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the API server's flags for this audit log. */
    List<String> flags() {
        return List.of(
                "--audit-policy-file=" + policy,
                "--audit-log-path=" + log,
                "--audit-log-mode=blocking",
                "--audit-log-maxsize=10000");
    }

    /** Returns the user's write requests in the namespace, including those that changed nothing. */
    List<String> writes(String user, String namespace) {
        return requests(user, namespace, false);
    }

    /** Returns the user's read requests in the namespace. */
    List<String> reads(String user, String namespace) {
        return requests(user, namespace, true);
    }

    private List<String> requests(String user, String namespace, boolean reads) {
        String quoted = '"' + namespace + '"';
        try {
            String text = Files.readString(log);
            // The API server may be writing the last line.
            return text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .filter(line -> line.contains(quoted))
                    .map(this::parse)
                    .filter(entry ->
                            entry.at("/impersonatedUser/username").asText().equals(user))
                    .filter(entry -> entry.at("/objectRef/namespace").asText().equals(namespace))
                    .filter(entry -> READS.contains(entry.path("verb").asText()) == reads)
                    .map(entry -> entry.path("verb").asText() + " "
                            + entry.path("requestURI").asText())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private JsonNode parse(String line) {
        try {
            return json.readTree(line);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
