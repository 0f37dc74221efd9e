package io.omnisql.base.hba;

import java.util.ArrayList;
import java.util.List;
import java.util.ListIterator;
import java.util.Set;

/** The ordered rules of a pg_hba.conf. Immutable. */
public final class HbaRules {
    /** Every role logs in with its password. */
    public static final HbaRules DEFAULT = parse("host all,replication all all scram-sha-256");

    static final int RULES_MAX = 1_000;
    static final int CHARACTERS_MAX = 256 << 10;

    private final List<Rule> rules;
    private final boolean admitSuperusers;

    private HbaRules(List<Rule> rules, boolean admitSuperusers) {
        this.rules = List.copyOf(rules);
        this.admitSuperusers = admitSuperusers;
    }

    /** Throws {@link IllegalArgumentException} with the line's number if a rule is malformed or cannot be enforced. */
    public static HbaRules parse(String text) {
        if (text.length() > CHARACTERS_MAX) {
            throw new IllegalArgumentException("the rules have more than " + CHARACTERS_MAX + " characters");
        }
        List<Rule> rules = new ArrayList<>();
        ListIterator<String> lines = text.lines().toList().listIterator();
        while (lines.hasNext()) {
            int number = lines.nextIndex() + 1;
            try {
                List<List<Token>> fields = Token.fieldsOf(nextRecord(lines));
                if (!fields.isEmpty()) {
                    rules.add(new RuleParser(fields).parse());
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("line " + number + ": " + e.getMessage(), e);
            }
        }
        if (rules.isEmpty() || rules.size() > RULES_MAX) {
            throw new IllegalArgumentException("there must be 1 to " + RULES_MAX + " rules, not " + rules.size());
        }
        return new HbaRules(rules, true);
    }

    /** A backslash at the end of a line continues it, even within quotes or a comment. */
    private static String nextRecord(ListIterator<String> lines) {
        var joined = new StringBuilder();
        String line = lines.next();
        while (line.endsWith("\\") && lines.hasNext()) {
            joined.append(line, 0, line.length() - 1);
            line = lines.next();
        }
        return joined.append(line).toString();
    }

    /** A copy of these rules in which none applies to a role that is a superuser or can become one. */
    public HbaRules withoutSuperusers() {
        return new HbaRules(rules, false);
    }

    /** If false, the server must look for such a role before it calls {@link #forRole}. */
    public boolean admitSuperusers() {
        return admitSuperusers;
    }

    /** Whether the server must ask clients for certificates. */
    public boolean needCertificates() {
        return rules.stream().anyMatch(rule -> rule.method().needsCertificate());
    }

    /** Whether {@link #forRole} reads its memberships. */
    public boolean needMemberships() {
        return rules.stream().anyMatch(Rule::needsMemberships);
    }

    /** The rules for a role. Its memberships are the role itself, if it exists, and those of which it is a direct or indirect member. */
    public RoleRules forRole(String role, Set<String> memberships) {
        return new RoleRules(
                role,
                memberships,
                rules.stream()
                        .filter(rule -> rule.matchesRole(role, memberships))
                        .toList());
    }
}
