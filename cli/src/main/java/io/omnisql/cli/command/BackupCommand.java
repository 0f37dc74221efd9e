package io.omnisql.cli.command;

import io.omnisql.admin.backup.Job;
import io.omnisql.admin.backup.Report;
import io.omnisql.admin.client.AdminClient;
import io.omnisql.cli.output.Progress;
import io.omnisql.cli.output.Table;
import io.omnisql.cli.report.BackupList;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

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
        Job job = runJob(admin -> admin.startBackup(name));
        invocation.print(job.json(), "The backup " + job.id() + " is complete.");
    }

    @Command(
            name = "list",
            abbreviateSynopsis = true,
            description = "List the backups, and the periods that can be restored.")
    void list() {
        Report report = invocation.node(null).admin().backups();
        invocation.print(report.json(), BackupList.text(report));
    }

    @Command(
            name = "verify",
            abbreviateSynopsis = true,
            description = "Restore a backup into a scratch folder of a node, and check it.")
    void verify(
            @Parameters(arity = "0..1", paramLabel = "ID", description = "Default: the newest.") @Nullable String id) {
        Job job = runJob(admin -> admin.verifyBackup(id));
        invocation.print(job.json(), "The backup is good: " + job.message());
    }

    @Command(
            name = "point",
            abbreviateSynopsis = true,
            description = "Give this moment a name, to which you can restore.")
    void point(@Parameters(paramLabel = "NAME") String pointName) {
        JsonNode point = invocation.node(null).admin().post("backups/restore-points", Map.of("name", pointName));
        invocation.print(point, "The restore point " + pointName + " is archived.");
    }

    private Job runJob(Function<AdminClient, Job> start) {
        AdminClient admin = invocation.node(null).admin();
        Job job = start.apply(admin);
        try (Progress progress = invocation.progress(JOB_MAX)) {
            while (!job.hasSucceeded()) {
                if (job.hasFailed()) {
                    throw new Failure(ExitCode.FAILED, "The " + job.kind() + " has failed: " + job.message());
                }
                progress.waitFor(step(job));
                job = admin.backupJob(job.id());
            }
        }
        return job;
    }

    private static String step(Job job) {
        String phase = Objects.requireNonNullElse(job.phase(), job.state());
        return job.totalBytes() == 0
                ? phase
                : "%s, %s of %s".formatted(phase, Table.size(job.doneBytes()), Table.size(job.totalBytes()));
    }
}
