package io.omnisql.cli.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.omnisql.cli.cluster.NodeSettings;
import io.omnisql.cli.system.BackgroundProcess;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Installation;
import io.omnisql.cli.system.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

/** A node that runs as the user of the command. Nothing restarts it. */
record UserProcess(MachineFolder folder, Installation installation) implements NodeProcess {
    private static final Duration STOP_MAX = Duration.ofMinutes(2);
    private static final String JAVA_OPTIONS = "OMNISQL_JAVA_OPTS";
    private static final String PID_FILE = "pid";
    private static final String OUTPUT_FILE = "errors.log";

    @Override
    public void checkPossible() {
        if (Files.exists(folder.path())) {
            folder.checkOwner();
        }
    }

    @Override
    public void launch() {
        if (process().pid().isEmpty()) {
            installation.build("node");
            folder.write(PID_FILE, "");
            folder.write(OUTPUT_FILE, "");
            // The whole log is in a file that the node rotates.
            Program node = installation.launchInBackground("node").with(Map.of("QUARKUS_LOG_CONSOLE_LEVEL", "ERROR"));
            process().start(forFolder(node), folder.path());
        }
    }

    @Override
    public void checkRuns() {
        if (process().pid().isEmpty()) {
            throw new Failure(
                    ExitCode.FAILED,
                    "The node has ended. The end of " + process().logFile() + ":\n"
                            + process().logTail());
        }
    }

    @Override
    public Program starter() {
        folder.checkOwner();
        if (process().pid().isPresent()) {
            throw new Failure(
                    ExitCode.FAILED, "The node in " + folder.path() + " runs already. 'omnisql stop' stops it");
        }
        folder.write(PID_FILE, Long.toString(ProcessHandle.current().pid()));
        return forFolder(installation.launch("node"));
    }

    @Override
    public void stop() {
        if (!process().stop(STOP_MAX)) {
            throw new Failure(
                    ExitCode.TIMEOUT, "The node still runs after " + STOP_MAX.toSeconds() + " s. See 'omnisql logs'");
        }
    }

    private BackgroundProcess process() {
        return new BackgroundProcess(
                folder.path().resolve(PID_FILE), folder.path().resolve(OUTPUT_FILE), marker());
    }

    private Program forFolder(Program node) {
        String options = installation.variable(JAVA_OPTIONS).orElse("") + " " + marker();
        return node.with(NodeSettings.environmentFor(folder.settingsFile())).with(Map.of(JAVA_OPTIONS, options));
    }

    /** An option that only the node of this folder has. After a reboot, another node may have the process id of the file. */
    private String marker() {
        try {
            return "-Dmember.folder="
                    + UUID.nameUUIDFromBytes(
                            folder.path().toRealPath().toString().getBytes(UTF_8));
        } catch (IOException e) {
            throw Failure.cannot("read " + folder.path(), e);
        }
    }
}
