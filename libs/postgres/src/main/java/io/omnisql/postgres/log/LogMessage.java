package io.omnisql.postgres.log;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * One message of PostgreSQL's log.
 *
 * @param parts at least one. The first has the severity as its label, unless the message was torn or has no header
 * @param mayBeMixed whether it may contain a piece of another message, in which no secret could be recognised
 */
public record LogMessage(List<Part> parts, boolean mayBeMixed) {
    static final String STATEMENT = "STATEMENT";
    static final String LOCATION = "LOCATION";

    /** How the location of PL/pgSQL's RAISE begins. */
    static final String RAISE = "exec_stmt_raise,";

    private static final Set<String> SEVERITIES =
            Set.of("DEBUG", "INFO", "NOTICE", "WARNING", "ERROR", "LOG", "FATAL", "PANIC");

    /** The memory of a part beside its text. */
    private static final int PART_BYTES = 1_000;

    /** The main text or an addition such as DETAIL. The label is empty for text that PostgreSQL's logger has not written. */
    public record Part(LogHeader header, String label, String text) {
        boolean isMain() {
            return SEVERITIES.contains(label);
        }

        Part withText(String other) {
            return new Part(header, label, other);
        }
    }

    /** The header of the first part. */
    public LogHeader header() {
        return parts.getFirst().header;
    }

    /** Such as ERROR; empty if there is no main part. */
    public String severity() {
        return parts.getFirst().isMain() ? parts.getFirst().label : "";
    }

    /** The text of the first part. */
    public String text() {
        return parts.getFirst().text;
    }

    /** Whether a client's code has chosen the severity, the SQLSTATE and the text, with RAISE. */
    public boolean isRaised() {
        return textOf(LOCATION).filter(place -> place.startsWith(RAISE)).isPresent();
    }

    /** About the memory that it takes. */
    public int bytes() {
        return parts.stream().mapToInt(part -> PART_BYTES + part.text.length()).sum();
    }

    Optional<String> textOf(String label) {
        return parts.stream()
                .filter(part -> part.label.equals(label))
                .map(Part::text)
                .findFirst();
    }

    LogMessage map(UnaryOperator<Part> change) {
        return new LogMessage(parts.stream().map(change).toList(), mayBeMixed);
    }

    /** Empty if no part is left. */
    Optional<LogMessage> keep(Predicate<Part> isKept) {
        List<Part> kept = parts.stream().filter(isKept).toList();
        return kept.isEmpty() ? Optional.empty() : Optional.of(new LogMessage(kept, mayBeMixed));
    }
}
