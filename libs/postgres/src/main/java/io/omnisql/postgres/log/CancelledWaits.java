package io.omnisql.postgres.log;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the warning that a commit's wait for the synchronous standby was cut short. It searches the bytes, and does not depend on the
 * {@link LogParser}. Not thread-safe.
 *
 * <p>A client can make the warning long, by its context, so that another process writes into it. Linux tears a write at most once in 4,096
 * bytes. The main text and the DETAIL both lie within the first 2,000, so one of them stays whole, and either counts.
 *
 * <p>They do not count if the same process names RAISE as the location within 2,000 bytes. After a long warning, the location of its next
 * message is further away. A short warning is never torn, and its own location counts too.
 */
public final class CancelledWaits {
    static final String WORDS = "wait for synchronous replication";

    private static final String TEXTS = "(?:WARNING:  (?:\\w{5}: )?canceling (?:the )?" + WORDS
            + "|DETAIL:  The transaction has already committed locally)";
    private static final String NOT_RAISED =
            "(?!(?s:.{0,2000}?)" + LogHeader.BEFORE_END + "\np\\1\nLOCATION:  " + LogMessage.RAISE + ")";
    private static final Pattern WARNING =
            Pattern.compile(LogHeader.END + "(?:" + TEXTS + NOT_RAISED + "|LOCATION:  SyncRepWaitForLSN,)");

    /** More than a match has. */
    private static final int TAIL_CHARS = 200;

    private String tail = "";

    /** Takes all that the pipe holds, and returns whether it completes the words of such a warning. */
    public boolean read(String text) {
        int known = tail.length();
        String searched = tail + text;
        tail = searched.substring(Math.max(0, searched.length() - TAIL_CHARS));
        for (Matcher warning = WARNING.matcher(searched); warning.find(); ) {
            if (warning.end() > known) {
                return true;
            }
        }
        return false;
    }
}
