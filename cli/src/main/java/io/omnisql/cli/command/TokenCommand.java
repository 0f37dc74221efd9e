package io.omnisql.cli.command;

import io.omnisql.admin.client.AdminClient;
import io.omnisql.admin.join.JoinToken;
import io.omnisql.cli.cluster.Discovery;
import io.omnisql.cli.cluster.Node;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

@Command(name = "token", abbreviateSynopsis = true, description = "Print a command that lets one more machine join.")
final class TokenCommand implements Runnable {
    private final Invocation invocation;

    @Option(
            names = "--valid",
            paramLabel = "SECONDS",
            converter = Positive.class,
            description = "How long its token works. Default: an hour; at most a week.")
    int validSeconds = Math.toIntExact(JoinToken.USUAL_VALIDITY.toSeconds());

    /** Scripts read it as JSON, so the names must not change. */
    record Issued(String address, String token, String expiresAt, String command) {}

    TokenCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        if (validSeconds > JoinToken.VALIDITY_MAX.toSeconds()) {
            throw new Failure(ExitCode.USAGE, "--valid must be at most " + JoinToken.VALIDITY_MAX.toSeconds());
        }
        invocation.cluster().checkMembersAreUnmanaged();
        Node node = invocation.node(null);
        Issued issued = issue(
                node.admin(), Duration.ofSeconds(validSeconds), node.name().equals(Discovery.SERVICE));
        invocation.print(
                issued,
                "On the new machine, run:%n  %s%nThe token works once, until %s. To replace a lost member, add --replace ID."
                        .formatted(issued.command(), issued.expiresAt()));
    }

    static Issued issue(AdminClient member, Duration validity, boolean isService) {
        JsonNode answer = member.post("join-tokens", Map.of("validSeconds", validity.toSeconds()));
        String address = answer.path("address").asString();
        String token = answer.path("token").asString();
        String program = isService ? "sudo omnisql join --service " : "omnisql join ";
        return new Issued(address, token, answer.path("expiresAt").asString(), program + address + " --token " + token);
    }
}
