package io.omnisql.base.hba;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One record of pg_hba.conf.
 *
 * @param network null for all addresses
 */
record Rule(
        Type type,
        List<Token> databases,
        List<Token> users,
        @Nullable Network network,
        Method method) {
    /** The first field. */
    enum Type {
        HOST,
        HOSTSSL,
        HOSTNOSSL
    }

    boolean matches(Client client) {
        return type != (client.isEncrypted() ? Type.HOSTNOSSL : Type.HOSTSSL)
                && (network == null || network.contains(client.address()));
    }

    boolean matchesRole(String role, Set<String> memberships) {
        return users.stream()
                .anyMatch(user -> user.hasPrefix("+")
                        ? memberships.contains(user.text().substring(1))
                        : user.is("all") || user.text().equals(role));
    }

    boolean matchesAllDatabases() {
        return databases.stream().anyMatch(database -> database.is("all"));
    }

    boolean matchesPhysicalReplication() {
        return databases.stream().anyMatch(database -> database.is("replication"));
    }

    /** The databases that the rule names for this role, apart from {@code all}. */
    Stream<String> databasesOf(String role, Set<String> memberships) {
        return databases.stream()
                .filter(database -> !database.is("all") && !database.is("replication"))
                .flatMap(database -> isSameRole(database)
                        ? memberships.stream()
                        : Stream.of(database.is("sameuser") ? role : database.text()));
    }

    boolean needsMemberships() {
        return users.stream().anyMatch(user -> user.hasPrefix("+"))
                || databases.stream().anyMatch(Rule::isSameRole);
    }

    private static boolean isSameRole(Token database) {
        return database.is("samerole") || database.is("samegroup");
    }
}
