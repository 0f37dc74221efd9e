package io.omnisql.cli.machine;

import io.omnisql.cli.cluster.NodeSettings;
import io.omnisql.cli.system.BackgroundProcess;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Installation;
import io.omnisql.cli.system.Program;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;

/** A node that runs as the user of the command. Nothing restarts it. */
record UserProcess(MachineFolder folder, Installation installation) implements NodeProcess {
    private static final Duration STOP_MAX = Duration.ofMinutes(2);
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
            process().start(node.with(NodeSettings.environmentFor(folder.settingsFile())), folder.path());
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
        return installation.launch("node").with(NodeSettings.environmentFor(folder.settingsFile()));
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
                folder.path().resolve(PID_FILE), folder.path().resolve(OUTPUT_FILE), "quarkus-run.jar");
    }
}
