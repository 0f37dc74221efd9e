package io.omnisql.router.change;

import io.omnisql.router.catalog.Groups;
import io.omnisql.router.catalog.Scripts;
import io.omnisql.router.wire.Backend;
import java.io.IOException;

/** Corrects functions in the groups without a new format. A group's revision is the comment of {@code omnisql.identity}; 0 without one. */
public final class Revision {
    /** Raise it with each change of {@link Scripts#ofRevision}. */
    static final int CURRENT = 22;

    private Revision() {}

    /** Brings a group to this router's revision, unless it has that or a later one. */
    public static void ensure(Groups groups, int number) {
        groups.ask(number, system -> {
            if (isEarlier(system)) {
                system.execute("""
                        BEGIN; SET LOCAL idle_in_transaction_session_timeout = '20s';
                        LOCK omnisql.identity IN SHARE UPDATE EXCLUSIVE MODE""");
                if (isEarlier(system)) { // Another router may have had the lock.
                    install(system);
                }
                system.execute("COMMIT");
            }
            return true;
        });
        groups.noteRevision(number, CURRENT);
    }

    /** Like {@link #ensure}, but it does not ask a group that is known to have the revision. */
    public static void ensureCached(Groups groups, int number) {
        if (groups.revision(number) < CURRENT) {
            ensure(groups, number);
        }
    }

    private static boolean isEarlier(Backend system) throws IOException {
        String revision = "SELECT coalesce(obj_description('omnisql.identity'::regclass, 'pg_class'), '0')";
        return system.row(revision).number(0) < CURRENT;
    }

    /** Runs in the open transaction. */
    static void install(Backend system) throws IOException {
        system.execute(Scripts.ofRevision() + "COMMENT ON TABLE omnisql.identity IS '" + CURRENT + "'");
    }
}
