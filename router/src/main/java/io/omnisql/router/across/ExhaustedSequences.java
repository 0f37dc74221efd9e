package io.omnisql.router.across;

import io.omnisql.postgres.protocol.SqlError;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** The sequences for which a group has told one client that it has no values. Their ids come from group 1 until the schema changes. */
public final class ExhaustedSequences {
    /** The state of that error. */
    public static final String STATE = "2200H";

    private static final int MESSAGES_MAX = 100;

    /** Only the message names the sequence, in the language of the server. */
    private final Set<String> messages = new HashSet<>();

    private long version;

    /** Notes any error in this version of the schema. Returns whether it reports another exhausted sequence. */
    public boolean add(SqlError error, long schemaVersion) {
        follow(schemaVersion);
        return error.sqlState().equals(STATE) && messages.size() < MESSAGES_MAX && messages.add(error.message());
    }

    boolean has(String sequence, long schemaVersion) {
        follow(schemaVersion);
        Pattern quoted = Pattern.compile("[\"«»]\\h?" + Pattern.quote(sequence) + "\\h?[\"«»]");
        return messages.stream().anyMatch(quoted.asPredicate());
    }

    private void follow(long schemaVersion) {
        if (schemaVersion > version) {
            version = schemaVersion;
            messages.clear();
        }
    }
}
