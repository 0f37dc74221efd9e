package io.omnisql.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.omnisql.cli.command.CommandTree;
import io.omnisql.cli.output.Terminal;
import io.omnisql.cli.system.Installation;
import java.io.Console;
import java.io.PrintWriter;
import java.util.Optional;

/** The entry point of the command {@code omnisql}. */
public final class CliMain {
    private CliMain() {}

    /** Runs one command and ends the process with its exit code. */
    public static void main(String... arguments) {
        var terminal = new Terminal(
                System.in,
                new PrintWriter(System.out, true, UTF_8),
                new PrintWriter(System.err, true, UTF_8),
                isTerminal());
        System.exit(CommandTree.execute(Installation.ofThisProcess(), terminal, arguments));
    }

    private static boolean isTerminal() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
    }
}
