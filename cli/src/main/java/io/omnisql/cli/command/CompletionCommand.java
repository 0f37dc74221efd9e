package io.omnisql.cli.command;

import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
        name = "completion",
        abbreviateSynopsis = true,
        description = "Print the completion script for bash and zsh: source <(omnisql completion)")
final class CompletionCommand implements Runnable {
    private final Invocation invocation;
    private final CommandLine root;

    CompletionCommand(Invocation invocation, CommandLine root) {
        this.invocation = invocation;
        this.root = root;
    }

    @Override
    public void run() {
        invocation.terminal().out().println(AutoComplete.bash("omnisql", root));
    }
}
