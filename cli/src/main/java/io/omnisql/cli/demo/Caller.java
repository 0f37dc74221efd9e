package io.omnisql.cli.demo;

import io.omnisql.cli.output.Terminal;
import io.omnisql.cli.system.Deadline;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Installation;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The user of {@code demo} or {@code load}.
 *
 * @param command what the user has typed, such as {@code omnisql demo} or {@code ./run-local-cluster.sh}
 */
public record Caller(String command, Installation installation, Terminal terminal) {
    /** The time between two questions to a server. */
    static final Duration POLL = Duration.ofMillis(300);

    /** The caller of this subcommand, or of the script that wraps it. */
    public static Caller of(String subcommand, Installation installation, Terminal terminal) {
        return new Caller(
                installation.variable("OMNISQL_SCRIPT_NAME").orElse("omnisql " + subcommand), installation, terminal);
    }

    static Failure failure(String message) {
        return new Failure(ExitCode.FAILED, message);
    }

    /** Prints the failure and returns the exit code, which is 1 for every cause. */
    int report(Failure failure) {
        terminal.note(command.replaceFirst("^\\./", "") + ": " + failure.getMessage());
        return ExitCode.FAILED.number();
    }

    /** Fills the annotated fields. The last value of a repeated option counts. An unknown option prints the usage. */
    void parse(Object options, List<String> arguments, String usage) {
        try {
            new CommandLine(options)
                    .setExpandAtFiles(false)
                    .setOverwrittenOptionsAllowed(true)
                    .parseArgs(arguments.toArray(String[]::new));
        } catch (UnmatchedArgumentException e) {
            terminal.note(usage);
            throw failure("unknown option " + e.getUnmatched().getFirst());
        } catch (ParameterException e) {
            throw failure(String.valueOf(e.getMessage()));
        }
    }

    void say(String line) {
        terminal.out().println(Terminal.printable(line));
    }

    /** A copy of this caller that prints only errors. */
    Caller quiet() {
        return new Caller(
                command,
                installation,
                new Terminal(terminal.in(), new PrintWriter(Writer.nullWriter()), terminal.err(), false));
    }

    /** How long each wait for a server may take. */
    int readySeconds() {
        String text = installation.variable("OMNISQL_READY_SECONDS").orElse("120");
        if (!text.matches("\\d{1,9}")) {
            throw failure("'" + text + "' (OMNISQL_READY_SECONDS) must be a number of seconds");
        }
        return Integer.parseInt(text);
    }

    Deadline deadline() {
        return Deadline.after(Duration.ofSeconds(readySeconds()));
    }
}
