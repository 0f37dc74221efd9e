package io.omnisql.node.api.roles;

import io.omnisql.node.cluster.membership.RoleRequest;
import io.omnisql.node.postgres.scram.ScramVerifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Derives the SQL statements that give a role its wanted state. They contain the verifier of a password, never the password. */
final class RoleStatements {
    private RoleStatements() {}

    /** The statements; none if the role already has the wanted state. */
    static List<String> of(RoleRequest wanted, Optional<StoredRole> stored) {
        String name = identifier(wanted.name());
        if (wanted.isDropped()) {
            return stored.map(role -> List.of("DROP ROLE " + name)).orElse(List.of());
        }
        List<String> statements = new ArrayList<>();
        String options = options(wanted, stored);
        if (stored.isEmpty()) {
            statements.add("CREATE ROLE " + name + options);
        } else if (!options.isEmpty()) {
            statements.add("ALTER ROLE " + name + options);
        }
        List<String> groups = wanted.memberOf();
        if (groups != null) {
            groups.stream()
                    .distinct()
                    .filter(group ->
                            stored.filter(role -> role.isMemberOf(group)).isEmpty())
                    .forEach(group -> statements.add("GRANT " + identifier(group) + " TO " + name));
            stored.stream()
                    .flatMap(role -> role.memberships().stream())
                    .filter(membership -> membership.isOwn() && !groups.contains(membership.group()))
                    .forEach(
                            membership -> statements.add("REVOKE " + identifier(membership.group()) + " FROM " + name));
        }
        return statements;
    }

    /** The options that differ, each after a space. */
    private static String options(RoleRequest wanted, Optional<StoredRole> stored) {
        var options = new StringBuilder();
        Boolean login = wanted.login();
        if (login != null && stored.filter(role -> role.login() == login).isEmpty()) {
            options.append(login ? " LOGIN" : " NOLOGIN");
        }
        Integer limit = wanted.connectionLimit();
        if (limit != null
                && stored.filter(role -> role.connectionLimit() == limit).isEmpty()) {
            options.append(" CONNECTION LIMIT ").append(limit);
        }
        String password = wanted.password();
        if (password != null
                && stored.filter(role -> role.hasPassword(password)).isEmpty()) {
            options.append(" PASSWORD '").append(ScramVerifier.textOf(password)).append('\''); // It has no quotes.
        }
        return options.toString();
    }

    static String identifier(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }
}
