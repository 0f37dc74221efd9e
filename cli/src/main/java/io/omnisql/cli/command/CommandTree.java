package io.omnisql.cli.command;

import io.omnisql.cli.output.Terminal;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Installation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;

/** Parses the arguments, runs the command, and turns its outcome into an exit code. */
public final class CommandTree {
    private CommandTree() {}

    /** Runs one command and returns its exit code. A command that hands over to another program does not return. */
    public static int execute(Installation installation, Terminal terminal, String... arguments) {
        try (var invocation = new Invocation(installation, terminal)) {
            return tree(invocation, List.of(arguments)).execute(arguments);
        }
    }

    private static CommandLine tree(Invocation invocation, List<String> arguments) {
        var root = new CommandLine(invocation.options());
        root.setCommandName(invocation.installation().command());
        root.getCommandSpec().version("omnisql " + Installation.version());
        root.getCommandSpec()
                .usageMessage()
                .exitCodeListHeading("%nExit codes:%n")
                .exitCodeList(exitCodes());
        needed(commands(invocation, root), arguments).forEach(root::addSubcommand);
        CommandLine psql = root.getSubcommands().get("psql");
        if (psql != null) {
            psql.setUnmatchedOptionsArePositionalParams(true).setStopAtPositional(true);
        }
        return root.setExpandAtFiles(false)
                .setUsageHelpWidth(120)
                .setOut(invocation.terminal().out())
                .setErr(invocation.terminal().err())
                .setParameterExceptionHandler((wrong, _) -> refuse(wrong, invocation))
                .setExecutionExceptionHandler((cause, _, _) -> {
                    if (cause instanceof Failure failure) {
                        return invocation.report(failure);
                    }
                    throw cause;
                });
    }

    private static List<Object> commands(Invocation invocation, CommandLine root) {
        return List.of(
                new DemoCommand(invocation),
                new InitCommand(invocation),
                new JoinCommand(invocation),
                new TokenCommand(invocation),
                new StartCommand(invocation),
                new StopCommand(invocation),
                new GatewayCommand(invocation),
                new RouterCommand(invocation),
                new LoadCommand(invocation),
                new StatusCommand(invocation),
                new SessionsCommand(invocation),
                new ShardsCommand(invocation),
                new MembersCommand(invocation),
                new LeaderCommand(invocation),
                new DrainCommand(invocation),
                new PsqlCommand(invocation),
                new ImportCommand(invocation),
                new ConsoleCommand(invocation),
                new LogsCommand(invocation),
                new MetricsCommand(invocation),
                new InsightsCommand(invocation),
                new SupportBundleCommand(invocation),
                new VerifyCommand(invocation),
                new BackupCommand(invocation),
                new RestoreCommand(invocation),
                new PromoteCommand(invocation),
                new UpgradeCommand(invocation),
                new ApiCommand(invocation),
                new CompletionCommand(invocation, root));
    }

    /** Reading the options of all commands would take a third of a short run. Only help, completion and suggestions need all. */
    private static List<Object> needed(List<Object> commands, List<String> arguments) {
        List<Object> named = commands.stream()
                .filter(command -> arguments.contains(
                        Objects.requireNonNull(command.getClass().getAnnotation(Command.class))
                                .name()))
                .toList();
        return named.isEmpty() || Stream.of("-h", "--help", "completion").anyMatch(arguments::contains)
                ? commands
                : named;
    }

    private static int refuse(ParameterException wrong, Invocation invocation) {
        CommandLine command = wrong.getCommandLine();
        if (command.getParent() == null
                && command.getParseResult().originalArgs().isEmpty()) {
            command.usage(command.getErr());
            return ExitCode.USAGE.number();
        }
        String advice = "\nSee: " + command.getCommandSpec().qualifiedName() + " --help";
        int exitCode = invocation.report(new Failure(ExitCode.USAGE, wrong.getMessage() + advice));
        CommandLine.UnmatchedArgumentException.printSuggestions(wrong, command.getErr());
        return exitCode;
    }

    private static Map<String, String> exitCodes() {
        Map<String, String> meanings = new LinkedHashMap<>();
        for (ExitCode code : ExitCode.values()) {
            meanings.put(Integer.toString(code.number()), code.meaning());
        }
        return meanings;
    }
}
