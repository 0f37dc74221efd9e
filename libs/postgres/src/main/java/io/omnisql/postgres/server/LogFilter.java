package io.omnisql.postgres.server;

import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the lines that reach PostgreSQL's log, and notes those about failures and corruption. It drops only the ordinary warnings and
 * errors of clients' statements: clients get them, and in the log they would expose their data. One thread at a time passes lines.
 */
final class LogFilter {
    /** The start of log_line_prefix: the type of the process, the SQLSTATE and the process id. The filter removes it. */
    static final String PREFIX = "<%b><%e><%p>";

    private static final Pattern ORIGIN = Pattern.compile("<([^>]*)><(\\w{5})>(?:<(\\d{1,9})>)?");
    private static final String UNIX_SOCKET = "[local]";
    private static final Pattern VERIFIER = Pattern.compile("SCRAM-SHA-256\\$[\\w+/=:$]+");
    private static final Pattern SEVERITY = Pattern.compile("(LOG|WARNING|ERROR|FATAL|PANIC): {2}");
    private static final Set<String> OF_CLIENTS = Set.of("client backend", "parallel worker");

    /** The SQLSTATE classes for exhausted resources, errors of the system and internal errors. */
    private static final Pattern SERVER_STATE = Pattern.compile("(53|58|XX)...");

    /** The messages about the server that have no SQLSTATE of their own. Most concern the wraparound of transaction ids. */
    private static final Pattern SERVER_MESSAGE =
            Pattern.compile("must be vacuumed|is far in the past|wraparound|as a failsafe|" + ServerLog.CUT_SHORT);

    private static final Pattern DATA_FILE = Pattern.compile("base/|global/|status of transaction");

    /** The start of a line that ends the server, not only one process. A line from before the settings are read has no type. */
    private static final Pattern ENDS_SERVER =
            Pattern.compile("(<postmaster>.*|<startup>.*|[^<]*)FATAL: |<postmaster>.* was terminated by signal ");

    private final ClientLog clients;
    private volatile Consumer<String> corruptionListener = message -> {};
    private volatile String lastFailure = "";
    private volatile String endCause = "";
    private volatile boolean endPointsToData;
    private volatile WalRetries walRetries = WalRetries.NONE;
    private boolean isDropping;

    LogFilter(ClientLog clients) {
        this.clients = clients;
    }

    /** Returns the line as it is logged; empty if it is dropped. A line without a severity continues the message before it. */
    Optional<String> pass(String line) {
        Matcher origin = ORIGIN.matcher(line);
        boolean hasOrigin = origin.lookingAt();
        Matcher severity = SEVERITY.matcher(line);
        if (!line.startsWith("\t") && severity.find()) {
            String level = severity.group(1);
            String message = line.substring(severity.start());
            String state = hasOrigin ? origin.group(2) : "";
            boolean isFailure = level.equals("FATAL") || level.equals("PANIC");
            isDropping = (level.equals("WARNING") || level.equals("ERROR"))
                    && hasOrigin
                    && OF_CLIENTS.contains(origin.group(1))
                    && !SERVER_STATE.matcher(state).matches()
                    && !SERVER_MESSAGE.matcher(message).find();
            walRetries = walRetries.after(hasOrigin ? origin.group(1) : "", state, message);
            if (isFailure) {
                lastFailure = message;
            }
            if (endCause.isEmpty()
                    && (level.equals("PANIC") || ENDS_SERVER.matcher(line).lookingAt())) {
                endCause = message;
                endPointsToData = DataFailures.pointsToData(hasOrigin ? origin.group(1) : "", state, message);
            }
            if (!level.equals("LOG") && reportsCorruption(state, message)) {
                corruptionListener.accept(message);
            }
        }
        if (isDropping) {
            return Optional.empty();
        }
        String text = hasOrigin ? withAddress(line.substring(origin.end()), origin.group(3)) : line;
        return Optional.of(VERIFIER.matcher(text).replaceAll("********"));
    }

    /** Replaces what PostgreSQL prints for %h and %r in the prefix of a line. */
    private String withAddress(String line, @Nullable String processId) {
        int first = line.indexOf(UNIX_SOCKET);
        Matcher severity = SEVERITY.matcher(line);
        // The search begins there, because an application's name before it may look like a severity.
        if (processId == null || first < 0 || !severity.find(first)) {
            return line;
        }
        String address = clients.addressOf(Integer.parseInt(processId)).orElse(UNIX_SOCKET);
        return line.substring(0, severity.start()).replace(UNIX_SOCKET, address) + line.substring(severity.start());
    }

    private static boolean reportsCorruption(String state, String message) {
        return switch (state) {
            case "XX001", "XX002" -> true;
            case "XX000", "58P01", "58030" ->
                message.startsWith("PANIC") || DATA_FILE.matcher(message).find();
            default -> false;
        };
    }

    void onCorruption(Consumer<String> listener) {
        corruptionListener = listener;
    }

    String lastFailure() {
        return lastFailure;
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

    void forgetFailures() {
        endPointsToData = false;
        lastFailure = "";
        endCause = "";
    }
}
