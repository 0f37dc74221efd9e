package io.omnisql.base.hba;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The rules that concern one role. The first that matches a connection decides. Immutable. */
public final class RoleRules {
    private final String role;
    private final Set<String> memberships;
    private final List<Rule> rules;

    RoleRules(String role, Set<String> memberships, List<Rule> rules) {
        this.role = role;
        this.memberships = Set.copyOf(memberships);
        this.rules = rules;
    }

    /** For a role that no rule admits. */
    public static RoleRules none(String role) {
        return new RoleRules(role, Set.of(), List.of());
    }

    /** The role's name. */
    public String role() {
        return role;
    }

    /** The method for a session or for logical replication; empty if no rule matches. */
    public Optional<Method> forDatabase(Client client, String database) {
        return first(
                client,
                rule -> rule.matchesAllDatabases()
                        || rule.databasesOf(role, memberships).anyMatch(database::equals));
    }

    /** The method for physical replication, which only the keyword {@code replication} matches; empty if no rule does. */
    public Optional<Method> forPhysicalReplication(Client client) {
        return first(client, Rule::matchesPhysicalReplication);
    }

    /** Whether a password alone admits the client to at least one database. */
    public boolean acceptPassword(Client client) {
        Set<String> decided = new HashSet<>();
        for (Rule rule : rules.stream().filter(each -> each.matches(client)).toList()) {
            if (rule.matchesAllDatabases()) {
                return rule.method() == Method.PASSWORD;
            }
            boolean decidesAny =
                    decided.addAll(rule.databasesOf(role, memberships).toList());
            if (decidesAny && rule.method() == Method.PASSWORD) {
                return true;
            }
        }
        return false;
    }

    private Optional<Method> first(Client client, Predicate<Rule> matchesTarget) {
        return rules.stream()
                .filter(rule -> rule.matches(client))
                .filter(matchesTarget)
                .findFirst()
                .map(Rule::method);
    }
}
