package io.omnisql.postgres.protocol;

/**
 * The error by which a group of a sharded database sends a router to another group. It is routine, and tells nothing about rows. A client's code
 * can raise the same, which only misleads its own session.
 */
public final class WrongGroup {
    /** That of all guards, which WHEN OTHERS does not catch. */
    public static final String STATE = "P0004";

    private WrongGroup() {}

    /** Whether an error with this SQLSTATE and this message is one. */
    public static boolean matches(String sqlState, String message) {
        return sqlState.equals(STATE) && message.matches("the statement needs rows of group \\d{1,9}");
    }
}
