package io.omnisql.cli.output;

import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.io.Console;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The standard streams.
 *
 * @param isInteractive whether a person types the input and reads the output
 */
public record Terminal(InputStream in, PrintWriter out, PrintWriter err, boolean isInteractive) {
    private static final Pattern CONTROL_CHARACTERS = Pattern.compile("[\\p{Cc}&&[^\\n]]");

    /** Replaces the characters with which a text of a server could control the terminal. */
    public static String printable(String text) {
        return CONTROL_CHARACTERS.matcher(text).replaceAll(" ");
    }

    /** Prints a remark that is not part of the result. */
    public void note(String text) {
        err.println(printable(text));
    }

    /** Asks before a step that destroys data. Fails unless the user types yes. */
    public void confirm(String consequence) {
        if (!isInteractive) {
            throw new Failure(ExitCode.USAGE, consequence + " Confirm with --yes");
        }
        Console console = Objects.requireNonNull(System.console());
        String answer = console.readLine("%s Continue? [y/N] ", printable(consequence));
        if (answer == null || !answer.strip().matches("(?i)y|yes")) {
            throw new Failure(ExitCode.FAILED, "Cancelled. Nothing was changed");
        }
    }
}
