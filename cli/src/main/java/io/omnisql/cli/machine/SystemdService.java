package io.omnisql.cli.machine;

import io.omnisql.cli.cluster.Discovery;
import io.omnisql.cli.cluster.NodeSettings;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Installation;
import io.omnisql.cli.system.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** A node that systemd runs. The archive's {@code install.sh} installs it, with Debian's PostgreSQL. */
record SystemdService(Installation installation) implements NodeProcess {
    @Override
    public void checkPossible() {
        require(Files.isExecutable(installer()), "the unpacked archive, which scripts/package.sh builds");
        require(System.getProperty("user.name").equals("root"), "root: use sudo");
        require(Files.isDirectory(Path.of("/run/systemd/system")), "a machine that runs systemd");
        require(
                !Files.exists(Discovery.SERVICE_SETTINGS)
                        || NodeSettings.of(Discovery.SERVICE_SETTINGS, Map.of())
                                .text(NodeSettings.FILE_VARIABLE)
                                .equals(Optional.of(
                                        MachineFolder.OF_SERVICE.settingsFile().toString())),
                "a machine without another node's " + Discovery.SERVICE_SETTINGS);
    }

    @Override
    public void launch() {
        run(Program.of(installer().toString()));
    }

    @Override
    public void checkRuns() {
        if (!runs()) {
            String log = Program.of("journalctl", "--no-pager", "-o", "cat", "-n", "20", "-u", Discovery.SERVICE)
                    .output();
            throw new Failure(ExitCode.FAILED, "The service has ended. The end of its log:\n" + log.strip());
        }
    }

    @Override
    public Program starter() {
        return systemctl("start");
    }

    @Override
    public void stop() {
        if (runs()) {
            run(systemctl("stop"));
        }
    }

    private static boolean runs() {
        return !systemctl("show")
                .with("--property=ActiveState", "--value")
                .output()
                .strip()
                .matches("inactive|failed");
    }

    private static Program systemctl(String verb) {
        return Program.of("systemctl", verb, Discovery.SERVICE);
    }

    private Path installer() {
        return installation.home().toAbsolutePath().resolveSibling("install.sh");
    }

    private static void require(boolean holds, String what) {
        if (!holds) {
            throw new Failure(ExitCode.USAGE, "--service needs " + what);
        }
    }

    /** All output goes to the standard error, because the standard output is for the command's result. */
    private static void run(Program program) {
        if (Program.of("sh", "-c", "exec \"$@\" >&2", "sh")
                        .with(program.command())
                        .runInForeground()
                != 0) {
            throw new Failure(ExitCode.FAILED, program + " has failed");
        }
    }
}
