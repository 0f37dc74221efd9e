package io.omnisql.postgres.login;

import io.omnisql.base.hba.Client;
import io.omnisql.base.hba.Method;
import io.omnisql.base.hba.RoleRules;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import java.util.List;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Applies a role's rules to a client, on any port. The methods throw {@link SqlFailure} 28000 if the client is refused whatever its
 * password is.
 *
 * @param certificate the subject of the client's verified certificate
 */
public record HbaCheck(
        RoleRules rules, Client client, @Nullable X500Principal certificate) {
    /** The method by which the client logs in to this database. */
    public Method database(String name) {
        return check(rules.forDatabase(client, name), "database \"" + name + "\"");
    }

    /** The method by which the client logs in for physical replication. */
    Method physicalReplication() {
        return check(rules.forPhysicalReplication(client), "physical replication");
    }

    /** For HTTP, where the password precedes the database: a client that no database admits must not be able to try passwords. */
    public void passwordForAnyDatabase() {
        if (!rules.acceptPassword(client)) {
            throw refusal("no pg_hba.conf entry accepts a password alone for " + describe("any database"));
        }
    }

    private Method check(Optional<Method> matching, String target) {
        Method method = matching.orElseThrow(() -> refusal("no pg_hba.conf entry for " + describe(target)));
        if (method == Method.REJECT) {
            throw refusal("pg_hba.conf rejects connection for " + describe(target));
        }
        if (!method.needsCertificate()) {
            return method;
        }
        if (certificate == null) {
            throw refusal("connection requires a valid client certificate");
        }
        if (method.needsOwnCertificate() && !commonNames(certificate).equals(List.of(rules.role()))) {
            throw refusal("certificate authentication failed for user \"" + rules.role() + "\"");
        }
        return method;
    }

    private static List<Object> commonNames(X500Principal subject) {
        try {
            return new LdapName(subject.getName())
                    .getRdns().stream()
                            .filter(part -> part.getType().equals("CN"))
                            .map(Rdn::getValue)
                            .toList();
        } catch (InvalidNameException malformed) {
            return List.of();
        }
    }

    private String describe(String target) {
        String encryption = client.isEncrypted() ? "SSL encryption" : "no encryption";
        return "host \"%s\", user \"%s\", %s, %s"
                .formatted(client.address().getHostAddress(), rules.role(), target, encryption);
    }

    private static SqlFailure refusal(String message) {
        return new SqlFailure(SqlState.INVALID_AUTHORIZATION_SPECIFICATION, message);
    }
}
