package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.WriteCommand.WriteStatement;
import io.omnisql.node.pgprotocol.FrontendMessage.Bind;
import org.jspecify.annotations.Nullable;

/** A bound statement of a client's session. */
final class Portal {
    private static final int FIXED_BYTES = 512;

    private final @Nullable Prepared prepared;
    private final Bind bind;
    private @Nullable PortalResult result;
    private boolean isAtPostgres = true;

    /** @param prepared null for a statement that was prepared by SQL, because only PostgreSQL knows it */
    Portal(@Nullable Prepared prepared, Bind bind) {
        this.prepared = prepared;
        this.bind = bind;
    }

    /** Whether PostgreSQL has this portal. */
    boolean isAtPostgres() {
        return isAtPostgres;
    }

    void isAtPostgres(boolean known) {
        isAtPostgres = known;
    }

    /** Whether PostgreSQL allows another Execute within the transaction. It does so only for statements that return rows. */
    boolean mayRunAgain() {
        return statement() == null || statement().mayGiveRows();
    }

    /** PostgreSQL has reported that the statement returns no rows. */
    void givesNoRows() {
        if (prepared != null) {
            prepared.givesNoRows();
        }
    }

    boolean isKnownToGiveNoRows() {
        return prepared != null && prepared.isKnownToGiveNoRows();
    }

    @Nullable
    Prepared prepared() {
        return prepared;
    }

    @Nullable
    Classified statement() {
        return prepared == null ? null : prepared.statement();
    }

    Bind bind() {
        return bind;
    }

    /** The result from the cluster; null if the cluster has not executed this portal. */
    @Nullable
    PortalResult result() {
        return result;
    }

    void result(PortalResult given) {
        result = given;
    }

    /** The statement in the form for other nodes. */
    WriteStatement travelling() {
        if (prepared == null || prepared.statement() == null) {
            throw new IllegalStateException("The statement's text is unknown, so it cannot be sent to other nodes");
        }
        return new WriteStatement(prepared.statement().statement(), prepared.parameters(bind), bind.resultFormats());
    }

    /** Approximate size in memory and in the log, in bytes. */
    long bytes() {
        Classified known = statement();
        return (known == null ? 0 : known.sql().length()) + parameterBytes();
    }

    /** Approximate memory without the statement, in bytes. */
    long heldBytes() {
        return FIXED_BYTES + parameterBytes();
    }

    private long parameterBytes() {
        long bytes = 0;
        for (byte @Nullable [] parameter : bind.parameters()) {
            bytes += parameter == null ? 4 : parameter.length + 4;
        }
        return bytes;
    }
}
