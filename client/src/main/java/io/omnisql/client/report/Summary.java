package io.omnisql.client.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The JSON summary of one client's load run.
 *
 * @param settings the settings in force, including defaults and overrides, without secrets
 * @param notStarted number of requests in the profile that were never sent because the run ended first
 * @param byKind counts and latencies per kind; the next components group them by phase, by node, and by all three
 */
public record Summary(
        String client,
        String location,
        String startedAt,
        double seconds,
        Map<String, String> settings,
        long notStarted,
        Group total,
        Map<String, Group> byKind,
        Map<String, Group> byPhase,
        Map<String, Group> byNode,
        Map<String, Group> byKindPhaseAndNode) {
    /** File name in the client's result folder. */
    public static final String FILE_NAME = "summary.json";

    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(SerializationFeature.INDENT_OUTPUT)
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .build();

    /**
     * The counts and latencies of a set of requests.
     *
     * @param emptyReads successful reads that found no row: the write of the key was not acknowledged yet, or the read was
     *     stale
     * @param donePerSecond successful requests per second of the phase or of the whole run
     * @param sqlStates number of failed and unknown requests per SQLSTATE code
     * @param latencyMicros latencies of the successful requests, from the intended start
     */
    public record Group(
            long ok,
            long failed,
            long unknown,
            long emptyReads,
            double donePerSecond,
            Map<String, Long> sqlStates,
            Latencies latencyMicros) {}

    /** Writes the file. */
    public void write(Path file) throws IOException {
        Files.write(file, JSON.writeValueAsBytes(this));
    }
}
