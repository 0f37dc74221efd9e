package io.omnisql.cli.command;

import io.omnisql.admin.DrainState;
import io.omnisql.cli.cluster.Node;
import io.omnisql.cli.output.Progress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "drain",
        abbreviateSynopsis = true,
        description = "Move the leadership and the clients away from a node, so that it can be stopped.")
final class DrainCommand implements Runnable {
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    private final Invocation invocation;

    @Parameters(arity = "0..1", paramLabel = "NODE", description = "Its name or member id, if several nodes are known.")
    @Nullable
    String chosen;

    @Option(names = "--cancel", description = "Let the node accept clients again.")
    boolean cancels;

    DrainCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        Node node = invocation.namedNode(chosen);
        if (cancels) {
            invocation.print(node.admin().drain(false), node.name() + " accepts clients again.");
            return;
        }
        DrainState answer = drain(node);
        invocation.print(
                answer,
                node.admin().membership().leads()
                        ? node.name()
                                + " has no clients, but still leads: no other member has taken over. Writes stop if you stop it."
                                + " If it still runs a checkpoint, or a member rewinds from it, the handover follows after that."
                        : node.name() + " is drained and can be stopped.");
    }

    private DrainState drain(Node node) {
        try (Progress progress = invocation.progress(WAIT_MAX)) {
            progress.show("Draining " + node.name());
            while (true) {
                DrainState answer = node.admin().drain(true);
                long sessions = answer.sessions();
                if (sessions == 0) {
                    return answer;
                }
                progress.waitFor("Sessions with an open transaction at " + node.name() + ": " + sessions);
            }
        }
    }
}
