package io.omnisql.cli.machine;

import io.omnisql.cli.system.Installation;
import io.omnisql.cli.system.Program;

/** The process of this machine's node, which outlives the command. */
public sealed interface NodeProcess permits UserProcess, SystemdService {
    /** The process for this folder. */
    static NodeProcess of(MachineFolder folder, Installation installation) {
        return folder.equals(MachineFolder.OF_SERVICE)
                ? new SystemdService(installation)
                : new UserProcess(folder, installation);
    }

    /** Fails if this user cannot set the node up on this machine. Creates no file of the node. */
    void checkPossible();

    /** Starts the node unless it runs. Does not wait until it answers. */
    void launch();

    /** Fails with the end of the node's output if it has ended. */
    void checkRuns();

    /** The program that {@code omnisql start} must become. */
    Program starter();

    /** Returns when the node does not run. */
    void stop();
}
