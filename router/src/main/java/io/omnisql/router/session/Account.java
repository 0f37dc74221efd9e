package io.omnisql.router.session;

import io.omnisql.node.postgres.protocol.SqlError;
import io.omnisql.node.postgres.protocol.SqlFailure;
import io.omnisql.node.postgres.protocol.SqlState;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.wire.Backend;

/** The role that has logged in. Its name can pass to another role, so this has its object id in the group that has checked the password. */
record Account(String role, int group, String id) {
    private static final String FIND = "SELECT FROM pg_roles WHERE rolname = $1::name AND oid = $2::oid";
    private static final SqlError REPLACED = SqlError.withHint(
            SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
            "the role of this session was dropped or renamed",
            "Connect again.");

    /** Opens a session of this role in a group. The check follows, so that the name cannot change hands between the two. */
    Backend open(Groups groups, int number) {
        Backend session = groups.openForClient(number, role);
        if (isReplaced(groups)) {
            session.close();
            throw new SqlFailure(REPLACED);
        }
        return session;
    }

    /** The other groups must stay usable while this one is down. */
    private boolean isReplaced(Groups groups) {
        try {
            return groups.isUp(group)
                    && groups.ask(group, system -> system.query(FIND, role, id)).isEmpty();
        } catch (SqlFailure unavailable) {
            return false;
        }
    }
}
