package io.omnisql.postgres.log;

import io.omnisql.postgres.log.LogMessage.Part;
import io.omnisql.postgres.protocol.WrongGroup;
import io.omnisql.postgres.sql.OwnStatements;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.regex.Pattern;

/**
 * Decides what is printed of a message. Of the node's own sessions, and of all if clients' data are unwanted, that is only the main part,
 * and no ordinary warning or error.
 *
 * @param level log_min_messages, in upper case
 * @param verbosity log_error_verbosity, in lower case
 * @param ownRole the role of the node's own sessions
 * @param addresses the client's address for a process id
 */
public record LogFilter(
        boolean hasClientData,
        String level,
        String verbosity,
        String ownRole,
        IntFunction<Optional<String>> addresses) {
    /** The levels from which on PostgreSQL must write all messages, in the order of log_min_messages. */
    public static final List<String> LEVELS = List.of("WARNING", "ERROR", "LOG", "FATAL", "PANIC");

    private static final Set<String> EVENTS = Set.of("LOG", "FATAL", "PANIC");

    private static final Set<String> PREPARATIONS = Set.of("PARSE", "PREPARE");

    /** The SQLSTATE classes for exhausted resources, errors of the system and internal errors. */
    private static final Pattern SERVER_STATE = Pattern.compile("(53|58|XX)...");

    /** The messages about the server that have no SQLSTATE of their own. Most concern the wraparound of transaction ids. */
    private static final Pattern SERVER_MESSAGE =
            Pattern.compile("must be vacuumed|is far in the past|wraparound|as a failsafe|" + CancelledWaits.WORDS);

    /**
     * What precedes a statement that the node runs in a client's session. Analysers count a message by these words, so it gets others. It
     * is not dropped, because a client could choose the same names.
     */
    private static final Pattern OF_NODE = Pattern.compile("\\A(?:duration: (\\S+ ms)  )?(?:"
            + "(?:parse|bind|execute) omnisql:(?:node|commit|copied): "
            + "|fastpath function call: (?=\"pg_logical_emit_message\")"
            + "|(?:statement|(?:parse|bind|execute) <unnamed>): (?=\\w+ /\\* omnisql:node \\*/$))");

    /** The node causes these to abort a client's transaction and to group commits. Analysers would count them as errors. */
    private static final Pattern ROUTINE =
            Pattern.compile("portal \"omnisql:node\" does not exist|parameter \"commit_delay\" changed to \"\\d+\"");

    /** Returns the message as it is printed; empty if it is dropped. */
    public Optional<LogMessage> apply(LogMessage message) {
        boolean isTerse = !hasClientData || message.header().role().equals(ownRole);
        if (isBelowLevel(message) || isRoutine(message) || (isTerse && isOrdinary(message))) {
            return Optional.empty();
        }
        boolean isOfNode = message.severity().equals("LOG")
                && OF_NODE.matcher(message.text()).lookingAt();
        return Secrets.removedFrom(message)
                .keep(part -> part.isMain() || part.label().isEmpty() || (!isTerse && !isOfNode && isWanted(part)))
                .map(kept -> kept.map(part -> new Part(
                        withAddress(part.header()), part.label(), isOfNode ? marked(part.text()) : part.text())));
    }

    private static boolean isRoutine(LogMessage message) {
        return ROUTINE.matcher(message.text()).matches()
                || WrongGroup.matches(message.header().state(), message.text())
                || isRefusedCopy(message)
                || isEndOfCount(message);
    }

    /** A driver may keep a statement whose table is gone. A client that chooses this name can hide only errors of its own preparations. */
    private static boolean isRefusedCopy(LogMessage message) {
        LogHeader header = message.header();
        return header.value('a').equals(OwnStatements.COPYING)
                && PREPARATIONS.contains(header.value('i'))
                && isOrdinary(message);
    }

    /** The node counts a session's advisory locks by releasing them until that fails. */
    private static boolean isEndOfCount(LogMessage message) {
        return message.header().value('a').equals(OwnStatements.COPYING)
                && message.text().startsWith("you don't own a lock of type ");
    }

    private static String marked(String text) {
        return OF_NODE.matcher(text).replaceFirst(start -> start.group(1) == null ? "node: " : "node ($1): ");
    }

    private boolean isBelowLevel(LogMessage message) {
        int lowest = LEVELS.indexOf(level);
        return lowest > 0 && !message.severity().isEmpty() && LEVELS.indexOf(message.severity()) < lowest;
    }

    private static boolean isOrdinary(LogMessage message) {
        LogHeader header = message.header();
        boolean isAboutServer = SERVER_STATE.matcher(header.state()).matches()
                || (!header.state().startsWith("22")
                        && SERVER_MESSAGE.matcher(message.text()).find());
        return header.isOfClient() && !EVENTS.contains(message.severity()) && (message.isRaised() || !isAboutServer);
    }

    private boolean isWanted(Part addition) {
        return switch (addition.label()) {
            case LogMessage.STATEMENT -> true;
            case LogMessage.LOCATION -> verbosity.equals("verbose");
            default -> !verbosity.equals("terse");
        };
    }

    private LogHeader withAddress(LogHeader header) {
        return header.isOfSession()
                ? addresses
                        .apply(Integer.parseInt(header.processId()))
                        .map(header::from)
                        .orElse(header)
                : header;
    }
}
