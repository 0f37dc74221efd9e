package io.omnisql.cli.command;

import io.omnisql.admin.MembershipView;
import io.omnisql.cli.machine.Endpoints;
import io.omnisql.cli.machine.Invitation;
import io.omnisql.cli.machine.Setup;
import io.omnisql.cli.output.Progress;
import io.omnisql.cli.system.TextFiles;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "join",
        abbreviateSynopsis = true,
        description = {
            "Make this machine a member of a cluster that 'init' has created.",
            "If the command is interrupted, repeat it."
        })
final class JoinCommand implements Runnable {
    private static final Duration SETUP_MAX = Duration.ofDays(1);

    private final Invocation invocation;

    @Mixin
    MachineOptions machine = new MachineOptions();

    @Parameters(paramLabel = "HOST:PORT", description = "Management port of the member that has issued the token.")
    String issuer = "";

    @Option(
            names = "--token",
            required = true,
            paramLabel = "TOKEN",
            description = "The join token, or - to read it from the standard input.")
    String token = "";

    @Option(names = "--replace", paramLabel = "ID", description = "Remove this lost member in the same step.")
    @Nullable
    Long replaced;

    JoinCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        var invitation = Invitation.parse(
                issuer, token.equals("-") ? TextFiles.read(invocation.terminal().in(), "the standard input") : token);
        Setup setup = machine.setup(invocation, false, () -> Endpoints.addressTowards(invitation.member()));
        MembershipView member;
        try (Progress progress = invocation.progress(SETUP_MAX)) {
            member = setup.join(invitation, replaced, progress);
        }
        int members = Objects.requireNonNull(member.configuration()).members().size();
        String advice = members == 2 ? " It stops if either fails, so add a third." : "";
        invocation.print(
                Map.of("member", member),
                "This machine is member %d. The cluster has %d members.%s%n%n%s"
                        .formatted(member.memberId(), members, advice, setup.access()));
    }
}
