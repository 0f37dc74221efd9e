package io.omnisql.cli.command;

import io.omnisql.admin.MembershipView;
import io.omnisql.admin.client.AdminClient;
import io.omnisql.admin.join.JoinToken;
import io.omnisql.cli.machine.Endpoints;
import io.omnisql.cli.machine.Setup;
import io.omnisql.cli.output.Progress;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "init",
        abbreviateSynopsis = true,
        description = "Create an encrypted cluster on this machine, and print the commands that add two more.")
final class InitCommand implements Runnable {
    private static final Duration SETUP_MAX = Duration.ofHours(1);

    private final Invocation invocation;

    @Mixin
    MachineOptions machine = new MachineOptions();

    record Result(MembershipView member, List<TokenCommand.Issued> tokens) {}

    InitCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        Setup setup = machine.setup(invocation, true, Endpoints::onlyAddress);
        MembershipView member;
        try (Progress progress = invocation.progress(SETUP_MAX)) {
            member = setup.init(progress);
        }
        AdminClient node = setup.node();
        var second = TokenCommand.issue(node, JoinToken.USUAL_VALIDITY, machine.isService);
        var third = TokenCommand.issue(node, JoinToken.USUAL_VALIDITY, machine.isService);
        invocation.print(new Result(member, List.of(second, third)), """
                The cluster runs, and this machine is member %d.

                %s

                On the second machine, run:
                  %s
                Then, on the third:
                  %s
                Each token works once, until %s. 'omnisql token' prints another.""".formatted(
                        member.memberId(), setup.access(), second.command(), third.command(), second.expiresAt()));
    }
}
