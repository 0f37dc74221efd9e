package io.omnisql.node.api.http;

import io.omnisql.base.hba.Client;
import io.omnisql.base.hba.RoleRules;
import io.omnisql.postgres.login.HbaCheck;
import io.omnisql.postgres.protocol.SqlFailure;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import java.net.InetAddress;

/** Applies the rules of pg_hba.conf on the HTTP port. Its clients have only a password, so a rule that needs a certificate refuses them. */
public final class HttpRules {
    private HttpRules() {}

    /** The other end of the request's connection. Headers of proxies do not count, because any client can send them. */
    public static Client clientOf(HttpServerRequest request) {
        HttpConnection connection = request.connection();
        return new Client(InetAddress.ofLiteral(connection.remoteAddress().hostAddress()), connection.isSsl());
    }

    /** Fails with 28000 unless a password admits the client to this database. */
    public static void checkDatabase(RoleRules rules, Client client, String database) throws RequestRefused {
        try {
            var _ = new HbaCheck(rules, client, null).database(database);
        } catch (SqlFailure refused) {
            throw new RequestRefused(refused.error());
        }
    }

    /** Fails with 28000 unless a password admits the client to at least one database. */
    public static void checkAnyDatabase(RoleRules rules, Client client) throws RequestRefused {
        try {
            new HbaCheck(rules, client, null).passwordForAnyDatabase();
        } catch (SqlFailure refused) {
            throw new RequestRefused(refused.error());
        }
    }
}
