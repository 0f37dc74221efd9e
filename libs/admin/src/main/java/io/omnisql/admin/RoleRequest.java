package io.omnisql.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The wanted state of a database role. Attributes that are null stay as they are.
 *
 * @param name as PostgreSQL stores it, without quotes
 * @param present false if the role must not exist; null means true
 * @param password in plain text
 * @param login whether clients can log in as the role
 * @param createdb whether it can create databases
 * @param replication whether it can use logical replication slots, and so read all changes of all databases
 * @param connectionLimit maximum number of its sessions on each node; -1 for no limit
 * @param memberOf all roles of which it is a member, also predefined ones, except memberships that other roles have granted
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RoleRequest(
        String name,
        @Nullable Boolean present,
        @Nullable String password,
        @Nullable Boolean login,
        @Nullable Boolean createdb,
        @Nullable Boolean replication,
        @Nullable Integer connectionLimit,
        @Nullable List<String> memberOf) {
    private static final int NAME_BYTES_MAX = 63;
    private static final int GROUPS_MAX = 100;
    private static final int PASSWORD_LENGTH_MAX = 1000;

    /** Throws {@link IllegalArgumentException} without the password if a value cannot be used. */
    public RoleRequest {
        checkName("name", Objects.requireNonNull(name, "name"));
        memberOf = memberOf == null ? null : List.copyOf(memberOf);
        if (memberOf != null) {
            memberOf.forEach(group -> checkName("memberOf", group));
            check(memberOf.size() <= GROUPS_MAX, "memberOf: more than " + GROUPS_MAX + " roles");
        }
        checkPassword(password);
        check(connectionLimit == null || connectionLimit >= -1, "connectionLimit: it must be at least -1");
    }

    static void checkPassword(@Nullable String password) {
        check(
                password == null || (!password.isEmpty() && password.length() <= PASSWORD_LENGTH_MAX),
                "password: it must have 1 to " + PASSWORD_LENGTH_MAX + " characters");
    }

    static void checkName(String field, @Nullable String name) {
        if (name == null) {
            return;
        }
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        boolean isPlain = name.chars().noneMatch(Character::isISOControl);
        check(
                bytes >= 1 && bytes <= NAME_BYTES_MAX && isPlain,
                field + ": a name has 1 to " + NAME_BYTES_MAX + " bytes and no control characters");
    }

    static void check(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }

    /** Whether the role must not exist. */
    public boolean isDropped() {
        return Boolean.FALSE.equals(present);
    }

    @Override
    public String toString() {
        return "RoleRequest[" + name + "]"; // The password must not reach a log.
    }
}
