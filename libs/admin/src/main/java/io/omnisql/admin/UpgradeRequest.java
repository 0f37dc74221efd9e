package io.omnisql.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * Asks the leader to upgrade the cluster to another major version of PostgreSQL. Nodes whose PostgreSQL has its own container ignore the
 * folders.
 *
 * @param programsFolder has the programs of that version on every node; Debian's folder if null
 * @param oldProgramsFolder has those of the current version for pg_upgrade; the node's own if null
 * @param checkOnly whether to end after the checks
 * @param consumerTimeoutSeconds how long the consumers of logical slots may take to confirm the last changes
 * @param keepLexemes whether to upgrade although columns that the upgrade cannot compute again keep the lexemes of the old version
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record UpgradeRequest(
        int version,
        @Nullable String programsFolder,
        @Nullable String oldProgramsFolder,
        @Nullable Boolean checkOnly,
        @Nullable Integer consumerTimeoutSeconds,
        @Nullable Boolean keepLexemes) {
    /** An upgrade with the defaults. */
    public static UpgradeRequest to(int version) {
        return new UpgradeRequest(version, null, null, null, null, null);
    }

    /** This request with that choice. It is left out unless true, so that an earlier release understands the request. */
    public UpgradeRequest keepingLexemes(boolean keeps) {
        return new UpgradeRequest(
                version, programsFolder, oldProgramsFolder, checkOnly, consumerTimeoutSeconds, keeps ? true : null);
    }
}
