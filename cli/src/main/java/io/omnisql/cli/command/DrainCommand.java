package io.omnisql.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.omnisql.cli.cluster.Node;
import io.omnisql.cli.output.Progress;
import java.time.Duration;
import java.util.Map;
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
            invocation.print(
                    node.admin().post("drain", Map.of("drain", false)), node.name() + " accepts clients again.");
            return;
        }
        JsonNode answer = drain(node);
        invocation.print(
                answer,
                node.admin().membership().leads()
                        ? node.name()
                                + " has no clients, but still leads: no other member has taken over. Writes stop if you stop it."
                        : node.name() + " is drained and can be stopped.");
    }

    private JsonNode drain(Node node) {
        try (Progress progress = invocation.progress(WAIT_MAX)) {
            progress.show("Draining " + node.name());
            while (true) {
                JsonNode answer = node.admin().post("drain", Map.of("drain", true));
                long sessions = answer.path("sessions").asLong();
                if (sessions == 0) {
                    return answer;
                }
                progress.waitFor("Sessions with an open transaction at " + node.name() + ": " + sessions);
            }
        }
    }
}
