package io.omnisql.postgres.server;

import io.omnisql.postgres.log.LogMessage;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * What the node concludes from PostgreSQL's messages about failures and corruption. Only the main text of a message counts, because its
 * other parts quote clients. One thread at a time passes messages.
 */
final class LogFindings {
    private static final String FATAL = "FATAL:  ";
    private static final int LINE_CHARS_MAX = 2_000;
    private static final Pattern DATA_FILE = Pattern.compile("base/|global/|status of transaction");

    private final CrashReport crashes = new CrashReport();
    private volatile Consumer<String> corruptionListener = message -> {};
    private volatile String lastFailure = "";
    private volatile String lastReceiverFailure = "";
    private volatile String endCause = "";
    private volatile boolean endPointsToData;
    private volatile WalRetries walRetries = WalRetries.NONE;

    /** Until PostgreSQL has read its settings, its messages have no header, and it has no clients. */
    private boolean isReadingSettings;

    void note(LogMessage message) {
        String process = message.header().process();
        isReadingSettings &= process.isEmpty();
        if (isReadingSettings && message.text().contains(FATAL)) {
            note("", "", firstLine(message.text().substring(message.text().indexOf(FATAL))));
        } else if (!message.severity().isEmpty() && !message.isRaised()) {
            note(process, message.header().state(), message.severity() + ":  " + firstLine(message.text()));
        }
    }

    private void note(String process, String state, String line) {
        walRetries = walRetries.after(process, state, line);
        if (process.equals("postmaster")) {
            crashes.note(line);
        }
        if (line.startsWith(FATAL) || line.startsWith("PANIC")) {
            lastFailure = line;
            lastReceiverFailure = process.equals("walreceiver") ? line : lastReceiverFailure;
        }
        if (endCause.isEmpty() && endsServer(process, line)) {
            endPointsToData = DataFailures.pointsToData(process, state, line);
            endCause = line;
        }
        if (!line.startsWith("LOG") && reportsCorruption(state, line)) {
            corruptionListener.accept(line);
        }
    }

    private static String firstLine(String text) {
        int end = text.indexOf('\n');
        return text.substring(0, Math.min(end < 0 ? text.length() : end, LINE_CHARS_MAX));
    }

    private static boolean endsServer(String process, String line) {
        return line.startsWith("PANIC")
                || switch (process) {
                    case "postmaster" -> line.startsWith(FATAL) || line.contains(" was terminated by signal ");
                    case "startup", "" -> line.startsWith(FATAL);
                    default -> false;
                };
    }

    private static boolean reportsCorruption(String state, String line) {
        return switch (state) {
            case "XX001", "XX002" -> true;
            case "XX000", "58P01", "58030" ->
                line.startsWith("PANIC") || DATA_FILE.matcher(line).find();
            default -> false;
        };
    }

    void onCorruption(Consumer<String> listener) {
        corruptionListener = listener;
    }

    CrashReport crashes() {
        return crashes;
    }

    String lastFailure() {
        return lastFailure;
    }

    String lastReceiverFailure() {
        return lastReceiverFailure;
    }

    String endCause() {
        return endCause;
    }

    WalRetries walRetries() {
        return walRetries;
    }

    boolean endPointsToData() {
        return endPointsToData;
    }

    /** Forgets the failures of the server's previous run. */
    void restart() {
        isReadingSettings = true;
        endPointsToData = false;
        lastFailure = "";
        lastReceiverFailure = "";
        endCause = "";
        crashes.clear();
    }
}
