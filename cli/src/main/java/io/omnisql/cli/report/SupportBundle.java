package io.omnisql.cli.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.omnisql.admin.client.Json;
import io.omnisql.cli.cluster.Cluster;
import io.omnisql.cli.cluster.Node;
import io.omnisql.cli.cluster.Survey;
import io.omnisql.cli.output.Progress;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Installation;
import io.omnisql.cli.system.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Collects what is needed to analyse a problem into a ZIP file. It copies no file of a data folder except the logs. */
public final class SupportBundle {
    /**
     * The outcome.
     *
     * @param missing why a part could not be collected, by its name
     */
    public record Contents(String file, List<String> parts, Map<String, String> missing) {}

    private final Cluster cluster;
    private final int logLines;

    /** A bundle with the last {@code logLines} lines of each log. */
    public SupportBundle(Cluster cluster, int logLines) {
        this.cluster = cluster;
        this.logLines = logLines;
    }

    /** Creates the file, which only its owner can read. A part that cannot be collected is named in {@code missing.json}. */
    public Contents write(Path file, Progress progress) {
        try (var zip = new ZipOutputStream(Files.newOutputStream(TextFiles.createPrivate(file)))) {
            var contents = new Contents(file.toString(), new ArrayList<>(), new TreeMap<>());
            var redaction = new Redaction(secrets());
            for (var part : parts().entrySet()) {
                progress.show("Collecting " + part.getKey());
                try {
                    add(zip, part.getKey(), redaction.apply(part.getValue().get()));
                    contents.parts().add(part.getKey());
                } catch (Failure failure) {
                    contents.missing().put(part.getKey(), redaction.apply(failure.getMessage()));
                }
            }
            add(zip, "missing.json", Json.text(contents.missing()));
            return contents;
        } catch (IOException e) {
            throw Failure.cannot("write " + file, e);
        }
    }

    private Map<String, Supplier<String>> parts() {
        Map<String, Supplier<String>> parts = new TreeMap<>(cluster.diagnostics());
        parts.put("about.json", this::about);
        parts.put("status.json", () -> Json.text(ClusterReport.of(Survey.of(cluster))));
        for (Node node : cluster.nodes()) {
            String folder = node.name().replaceAll("[^\\w.-]", "_") + "/";
            parts.put(folder + "membership.json", () -> Json.text(node.admin().get("membership")));
            parts.put(
                    folder + "readiness.json",
                    () -> Json.text(node.admin().readiness().json()));
            parts.put(folder + "metrics.txt", () -> node.admin().metrics().text());
            parts.put(folder + "node.log", () -> log(node, Node.Log.NODE));
            parts.put(folder + "postgres.log", () -> log(node, Node.Log.POSTGRES));
        }
        return parts;
    }

    private String log(Node node, Node.Log log) {
        return node.logs(log, logLines, false).output();
    }

    private String about() {
        return Json.text(Json.object()
                .put("created", Instant.now().toString())
                .put("cluster", cluster.description())
                .put("commandLine", Installation.version())
                .put("system", System.getProperty("os.name") + " " + System.getProperty("os.version"))
                .put("architecture", System.getProperty("os.arch")));
    }

    private List<String> secrets() {
        return Stream.concat(
                        cluster.secrets().stream(), cluster.nodes().stream().flatMap(SupportBundle::token))
                .toList();
    }

    private static Stream<String> token(Node node) {
        try {
            return Stream.of(node.admin().token());
        } catch (Failure unknown) {
            return Stream.empty();
        }
    }

    private static void add(ZipOutputStream zip, String name, String text) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(text.getBytes(UTF_8));
        zip.closeEntry();
    }
}
