package io.omnisql.router.state;

import static io.omnisql.postgres.protocol.SqlError.ROLE_REPLACED;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.wire.Backend;
import java.util.Map;

/** The role that has logged in. Its name can pass to another role, so this has its object id in the group that has checked the password. */
public record Account(String role, int group, String id) {
    private static final String FIND = "SELECT FROM pg_roles WHERE rolname = $1::name AND oid = $2::oid";

    /** Opens a session of this role in a group. The check follows, so that the name cannot change hands between the two. */
    Backend open(Groups groups, int number, Map<String, String> defaults) {
        Backend session = groups.openForClient(number, role, defaults);
        try {
            if (isReplaced(groups)) {
                throw new SqlFailure(ROLE_REPLACED);
            }
            return session;
        } catch (SqlFailure e) {
            session.close();
            throw e;
        }
    }

    /** False while the group is down, because the others must stay usable. Any other failure is thrown. */
    private boolean isReplaced(Groups groups) {
        try {
            return groups.isUp(group)
                    && groups.ask(group, system -> system.query(FIND, role, id)).isEmpty();
        } catch (SqlFailure e) {
            if (groups.isUp(group)) {
                throw e;
            }
            return false;
        }
    }
}
