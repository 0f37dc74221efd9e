package io.omnisql.node.postgres.guard;

import io.omnisql.postgres.jdbc.Queries;
import io.omnisql.postgres.login.ClientSettings;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Lets every role store the settings {@code omnisql.*} with {@code ALTER ROLE} and {@code ALTER DATABASE}. PostgreSQL does not know them,
 * and so demands a privilege for each.
 */
public final class SettingGrants {
    private static final Logger LOG = Logger.getLogger(SettingGrants.class);
    private static final List<String> NAMES = ClientSettings.NAMES.stream()
            .map(name -> ClientSettings.PREFIX + name)
            .toList();

    /** Grants all of them. */
    public static final String STATEMENT =
            NAMES.stream().collect(Collectors.joining(", ", "GRANT SET ON PARAMETER ", " TO PUBLIC"));

    private static final String ARE_GRANTED =
            "SELECT bool_and(has_parameter_privilege('public', name, 'SET')) FROM string_to_table(?, ',') AS name";

    private final Queries primary;
    private @Nullable Object completedTerm;
    private @Nullable Object failedTerm;

    /** For this node's PostgreSQL. */
    public SettingGrants(Queries primary) {
        this.primary = primary;
    }

    /**
     * Gives the data of an earlier release the privileges that they lack; otherwise it writes nothing. It runs beside the clients, so no term
     * depends on that write. After a failure, as at the wraparound limit, the next call tries again. One thread at a time.
     *
     * @param term differs for each term of this node; null while it has none
     */
    public void complete(@Nullable Object term) {
        if (term == null || term.equals(completedTerm)) {
            return;
        }
        try {
            if (!primary.single(ARE_GRANTED, row -> row.getBoolean(1), String.join(",", NAMES))) {
                primary.execute(STATEMENT);
            }
            completedTerm = term;
        } catch (IOException e) {
            if (!term.equals(failedTerm)) {
                LOG.infof(
                        "The privileges on the settings omnisql.* are not checked yet, retrying: cause=%s",
                        e.getMessage());
            }
            failedTerm = term;
        }
    }
}
