package io.omnisql.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.omnisql.admin.client.AdminClient;
import io.omnisql.cli.output.Progress;
import io.omnisql.cli.output.Table;
import io.omnisql.cli.report.BackupList;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        abbreviateSynopsis = true,
        description = "Take a base backup now, or list or verify the backups.")
final class BackupCommand implements Runnable {
    private static final Duration JOB_MAX = Duration.ofDays(1);

    private final Invocation invocation;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "If a backup has this name already, no other is taken.")
    @Nullable
    String name;

    BackupCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        JsonNode job = runJob("backups", name == null ? Map.of() : Map.of("name", name));
        invocation.print(job, "The backup " + job.path("id").asText() + " is complete.");
    }

    @Command(
            name = "list",
            abbreviateSynopsis = true,
            description = "List the backups, and the periods that can be restored.")
    void list() {
        JsonNode status = invocation.node(null).admin().get("backups");
        invocation.print(status, BackupList.text(status));
    }

    @Command(
            name = "verify",
            abbreviateSynopsis = true,
            description = "Restore a backup into a scratch folder of a node, and check it.")
    void verify(
            @Parameters(arity = "0..1", paramLabel = "ID", description = "Default: the newest.") @Nullable String id) {
        JsonNode job = runJob("backups/verify", id == null ? Map.of() : Map.of("backupId", id));
        invocation.print(job, "The backup is good: " + job.path("message").asText());
    }

    @Command(
            name = "point",
            abbreviateSynopsis = true,
            description = "Give this moment a name, to which you can restore.")
    void point(@Parameters(paramLabel = "NAME") String pointName) {
        JsonNode point = invocation.node(null).admin().post("backups/restore-points", Map.of("name", pointName));
        invocation.print(point, "The restore point " + pointName + " is archived.");
    }

    private JsonNode runJob(String call, Map<String, String> request) {
        AdminClient admin = invocation.node(null).admin();
        JsonNode job = admin.post(call, request);
        try (Progress progress = invocation.progress(JOB_MAX)) {
            while (!job.path("state").asText().equals("succeeded")) {
                if (job.path("state").asText().equals("failed")) {
                    throw new Failure(
                            ExitCode.FAILED,
                            "The " + job.path("kind").asText() + " has failed: "
                                    + job.path("message").asText());
                }
                progress.waitFor(step(job));
                job = admin.get("backups/jobs/" + job.path("id").asText());
            }
        }
        return job;
    }

    private static String step(JsonNode job) {
        String phase = job.path("phase").asText(job.path("state").asText());
        long total = job.path("totalBytes").asLong();
        return total == 0
                ? phase
                : "%s, %s of %s"
                        .formatted(phase, Table.size(job.path("doneBytes").asLong()), Table.size(total));
    }
}
