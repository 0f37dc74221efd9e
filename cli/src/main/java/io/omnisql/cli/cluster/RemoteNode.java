package io.omnisql.cli.cluster;

import io.omnisql.admin.client.AdminClient;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Program;

/** A node of which only the management port is known. */
record RemoteNode(String name, AdminClient admin) implements Node {
    @Override
    public Program logs(Log log, int lines, boolean follows) {
        throw new Failure(ExitCode.USAGE, "The admin API has no logs. Run this command on the machine of " + name);
    }

    @Override
    public Program psql(boolean isInteractive) {
        throw new Failure(
                ExitCode.USAGE, "The SQL port of " + name + " is not known. Run psql -h HOST -U ROLE omnisql");
    }

    @Override
    public WebConsole console() {
        throw new Failure(
                ExitCode.USAGE, "The HTTP port of " + name + " is not known. Open /console/ at that port in a browser");
    }
}
