package io.omnisql.router;

import io.omnisql.base.file.SettingsFile;
import io.omnisql.router.adoption.NotAdoptable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.logging.ConsoleHandler;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jboss.logmanager.formatters.PatternFormatter;

/** The program of a router. Its only argument is the file with its settings. */
public final class RouterMain {
    /** As for a node: a setting is wrong. */
    private static final int WRONG_SETTINGS = 78;

    private RouterMain() {}

    /** Runs until the process is stopped. */
    public static void main(String[] arguments) {
        System.setProperty("io.netty.noUnsafe", "true");
        logToConsole();
        System.exit(run(arguments));
    }

    /** The node's libraries expect this log manager, but keep its records until Quarkus starts. */
    private static void logToConsole() {
        System.setProperty("java.util.logging.manager", "org.jboss.logmanager.LogManager");
        var console = new ConsoleHandler();
        console.setFormatter(new PatternFormatter("%d{yyyy-MM-dd HH:mm:ss.SSS} %-5p [%c{2.}] (%t) %s%e%n"));
        var root = java.util.logging.Logger.getLogger("");
        Stream.of(root.getHandlers()).forEach(root::removeHandler);
        root.addHandler(console);
        root.setLevel(Level.INFO);
    }

    private static void warnOfMistakes(Path file) throws IOException {
        SettingsFile settings = SettingsFile.read(file);
        for (SettingsFile.Line line : settings.lines()) {
            settings.contradiction(line)
                    .or(line::doubt)
                    .ifPresent(mistake -> Logger.getLogger(RouterMain.class)
                            .warnf(
                                    "Check the settings: line=%d key=%s message=%s",
                                    line.number(), line.key(), mistake));
        }
    }

    private static int run(String[] arguments) {
        RouterSettings settings;
        try {
            if (arguments.length != 1) {
                throw new IllegalArgumentException("the only argument is the file with the router's settings");
            }
            settings = RouterSettings.read(Path.of(arguments[0]));
        } catch (IllegalArgumentException e) {
            System.err.println("The router cannot start: " + e.getMessage());
            return WRONG_SETTINGS;
        }
        try {
            warnOfMistakes(Path.of(arguments[0]));
            Router.run(Path.of(arguments[0]), settings);
        } catch (NotAdoptable e) {
            System.err.println("The router cannot start: " + e.getMessage());
            return WRONG_SETTINGS;
        } catch (IOException | RuntimeException e) {
            Logger.getLogger(RouterMain.class).error("The router stops", e);
        }
        return 1;
    }
}
