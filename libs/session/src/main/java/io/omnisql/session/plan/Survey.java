package io.omnisql.session.plan;

/** What the node asks a backend after a transaction, beyond the basic settings. */
public record Survey(boolean forSettings, boolean forResources) {
    /** How the settings of a session differ from those at its start. */
    public enum Changed {
        NONE,
        /** Only settings {@code omnisql.*}, which are among the basic ones. */
        OWN,
        ANY
    }
}
