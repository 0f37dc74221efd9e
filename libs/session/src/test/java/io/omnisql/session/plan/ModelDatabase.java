package io.omnisql.session.plan;

import io.omnisql.postgres.protocol.SqlState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a cluster has committed, and the backend of the simulated session. A write is a number. */
final class ModelDatabase {
    /** The times that each write has been committed. */
    private final Map<Integer, Integer> commits = new HashMap<>();

    /** The tenant under which each write has run last. */
    private final Map<Integer, Integer> tenants = new HashMap<>();

    private final List<Integer> uncommitted = new ArrayList<>();
    private char status = 'I';

    /** One statement of a client, with the number of its write or its tenant. */
    record Action(Command type, int number) {
        String sql() {
            return type.sql;
        }
    }

    enum Command {
        READ("TABLE t"),
        LOCAL_READ("/* omnisql: read_level=local */ SELECT reads()"),
        INSERT("INSERT INTO t VALUES (1)"),
        KEYED_INSERT("/* omnisql: idempotency_key=k */ INSERT INTO t VALUES (1)"),
        WRITING_QUERY("SELECT add_job()"),
        /** It is tried at the standby first. */
        LOCAL_WRITING_QUERY("/* omnisql: read_level=local */ SELECT unknown()"),
        /** The node has not read its function. */
        HIDDEN_WRITE("SELECT unknown()"),
        /** A query and a Flush come first, and it follows as a later part. */
        PIPELINE("INSERT INTO t VALUES (1)"),
        /** It is only bound, and PostgreSQL takes its function for IMMUTABLE. */
        WRITE_AT_BIND("SELECT unknown()"),
        CALL("CALL work()"),
        SET("SET app.tenant = 1"),
        BEGIN("BEGIN"),
        CLEANUP("DEALLOCATE ALL"),
        COMMIT("COMMIT"),
        ROLLBACK("ROLLBACK");

        private final String sql;

        Command(String sql) {
            this.sql = sql;
        }

        boolean writes() {
            return compareTo(INSERT) >= 0 && compareTo(CALL) <= 0;
        }
    }

    int commits(int write) {
        return commits.getOrDefault(write, 0);
    }

    int tenant(int write) {
        return tenants.getOrDefault(write, 0);
    }

    /** That of the backend's ReadyForQuery. */
    char status() {
        return status;
    }

    /** Runs a statement to its end. Returns the SQLSTATE of its error, or null. As in PostgreSQL, the COMMIT of a failed block has none. */
    @Nullable
    String run(Action action, int tenant, boolean isReadOnly) {
        if (action.type == Command.COMMIT || action.type == Command.ROLLBACK) {
            end(action.type == Command.COMMIT && status == 'T');
        } else if (status == 'E') {
            return SqlState.IN_FAILED_SQL_TRANSACTION;
        } else if (action.type == Command.BEGIN) {
            status = 'T';
        } else if (action.type.writes() && isReadOnly) {
            return fail(SqlState.READ_ONLY_SQL_TRANSACTION);
        } else if (action.type.writes()) {
            uncommitted.add(action.number);
            tenants.put(action.number, tenant);
            if (status == 'I') {
                end(true);
            }
        }
        return null;
    }

    /** The running statement gets this error. */
    String fail(String sqlState) {
        status = status == 'I' ? 'I' : 'E';
        return sqlState;
    }

    /** The backend ends. */
    void lose() {
        end(false);
    }

    private void end(boolean isCommit) {
        if (isCommit) {
            uncommitted.forEach(write -> commits.merge(write, 1, Integer::sum));
        }
        uncommitted.clear();
        status = 'I';
    }
}
