package io.omnisql.cli.command;

import io.omnisql.admin.UpgradeRequest;
import io.omnisql.admin.UpgradeStatus;
import io.omnisql.admin.UpgradeStatus.Phase;
import io.omnisql.cli.cluster.Node;
import io.omnisql.cli.output.Progress;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "upgrade",
        abbreviateSynopsis = true,
        description = "Upgrade the cluster to another major version of PostgreSQL. Clients are disconnected meanwhile.")
final class UpgradeCommand implements Runnable {
    private static final Duration WAIT_MAX = Duration.ofDays(1);
    private static final Duration SILENCE_MAX = Duration.ofMinutes(2);

    private final Invocation invocation;

    @Option(names = "--to", paramLabel = "VERSION", description = "The new major version, such as 18.")
    @Nullable
    Integer version;

    @Option(
            names = "--programs",
            paramLabel = "FOLDER",
            description = "Its programs on every node. Default: /usr/lib/postgresql/VERSION/bin.")
    @Nullable
    Path programs;

    @Option(
            names = "--old-programs",
            paramLabel = "FOLDER",
            description = "An installation of the current version, if the nodes run the embedded one.")
    @Nullable
    Path oldPrograms;

    @Option(names = "--check", description = "Only run the checks.")
    boolean isCheckOnly;

    @Option(
            names = "--consumer-timeout",
            paramLabel = "SECONDS",
            description = "How long change feeds may take to confirm the last writes. Default: 30.")
    @Nullable
    Integer consumerSeconds;

    @Option(
            names = "--keep-lexemes",
            description = "Upgrade although you must compute columns for text search again afterwards.")
    boolean keepsLexemes;

    UpgradeCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        if (version == null) {
            throw new Failure(ExitCode.USAGE, "Name the new version with --to");
        }
        var request = new UpgradeRequest(
                        version, absolute(programs), absolute(oldPrograms), isCheckOnly, consumerSeconds, null)
                .keepingLexemes(keepsLexemes);
        if (!isCheckOnly) {
            invocation.cluster().checkVersionIsUnmanaged();
        }
        Node node = invocation.node(null);
        node.admin().upgrade(request);
        report(await(node, Phase::isRunning), Phase.CHECKED, Phase.UPGRADED, Phase.FINISHED);
    }

    @Command(name = "status", abbreviateSynopsis = true, description = "Show the state of the last upgrade.")
    void status() {
        report(invocation.node(null).admin().upgradeStatus(), Phase.values());
    }

    @Command(
            name = "rollback",
            abbreviateSynopsis = true,
            description = "Return to the old version. That is refused after the first write.")
    void rollback(@Option(names = "--force", description = "Discard all writes since the upgrade.") boolean forces) {
        Node node = invocation.node(null);
        node.admin().rollBackUpgrade(forces);
        UpgradeStatus status = await(node, Phase::isRunning);
        if (status.phase() == Phase.UPGRADED) {
            throw new Failure(
                    ExitCode.FAILED,
                    "not_reversible",
                    "A write has come first, so the cluster keeps PostgreSQL " + status.version());
        }
        report(status, Phase.ROLLED_BACK);
    }

    @Command(
            name = "finish",
            abbreviateSynopsis = true,
            description = "Delete the old data, and with them the way back.")
    void finish() {
        Node node = invocation.node(null);
        node.admin().finishUpgrade();
        report(await(node, phase -> phase.isRunning() || phase == Phase.UPGRADED), Phase.FINISHED);
    }

    private static @Nullable String absolute(@Nullable Path folder) {
        return folder == null ? null : folder.toAbsolutePath().normalize().toString();
    }

    /** The nodes go on without this command, and continue after a restart. */
    private UpgradeStatus await(Node node, Predicate<Phase> goesOn) {
        try (Progress progress = invocation.progress(WAIT_MAX)) {
            UpgradeStatus status = ask(node, progress);
            while (goesOn.test(status.phase())) {
                progress.waitFor(step(status));
                status = ask(node, progress);
            }
            return status;
        }
    }

    private static UpgradeStatus ask(Node node, Progress progress) {
        long start = System.nanoTime();
        while (true) {
            try {
                return node.admin().upgradeStatus();
            } catch (Failure failure) {
                if (System.nanoTime() - start > SILENCE_MAX.toNanos()) {
                    throw new Failure(
                            failure.exitCode(),
                            failure.code(),
                            failure.getMessage() + ". Ask another member with 'upgrade status'");
                }
                progress.waitFor("Waiting for " + node.name() + " to answer");
            }
        }
    }

    private void report(UpgradeStatus status, Phase... successes) {
        String text = text(status)
                + status.problems().stream().map("\n  - "::concat).collect(Collectors.joining())
                + status.warnings().stream().map("\nWarning: "::concat).collect(Collectors.joining());
        if (!List.of(successes).contains(status.phase())) {
            throw new Failure(
                    ExitCode.FAILED, "upgrade_" + status.phase().name().toLowerCase(Locale.ROOT), text);
        }
        invocation.print(status, text);
    }

    private static String step(UpgradeStatus status) {
        return status.phase().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                + (status.detail().isEmpty() ? "" : ": " + status.detail());
    }

    private static String text(UpgradeStatus status) {
        String runs = "The cluster runs PostgreSQL " + status.version() + ". ";
        return switch (status.phase()) {
            case NONE -> runs + "No upgrade is in progress.";
            case CHECKED -> runs + "It has passed the checks for " + status.target() + ".";
            case REFUSED -> runs + "The upgrade to " + status.target() + " is refused, and nothing was changed:";
            case ROLLED_BACK -> runs + "The upgrade to " + status.target() + " was rolled back:";
            case FINISHED -> runs + "The old data are given up.";
            case UPGRADED ->
                runs + (status.reversible() ? "Until the first write, 'upgrade rollback' undoes that. " : "")
                        + "'upgrade finish' deletes the old data.";
            case CHECKING, STOPPING, CONVERTING, COPYING, ANALYZING, ROLLING_BACK ->
                "The upgrade to PostgreSQL " + status.target() + " is " + step(status);
        };
    }
}
