package io.omnisql.node.api.roles;

import io.omnisql.admin.DatabaseRequest.Extension;
import io.omnisql.node.api.client.SqlWithParameters;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.server.Names;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/** Creates, updates, moves and drops extensions as the superuser. {@code install-extension.sql} keeps clients' code from running then. */
final class Extensions {
    private static final String INSTALLED = """
            SELECT $2::text IN ('', extversion) AND $3::text IN ('', nspname::text)
              FROM pg_extension JOIN pg_namespace n ON n.oid = extnamespace WHERE extname = $1::text""";

    /** A DO block has no parameters. */
    private static final String ARGUMENTS = """
            SELECT set_config('wanted.name', $1, true), set_config('wanted.version', $2, true), set_config('wanted.schema', $3, true)""";

    private static final String INSTALLATION = installation();

    private Extensions() {}

    /** Gives the extension its wanted state in one transaction, and returns whether that has changed it. */
    static boolean apply(Extension wanted, AdminSession superuser) throws PostgresError {
        String[] arguments = {
            wanted.name(),
            Objects.requireNonNullElse(wanted.version(), ""),
            Objects.requireNonNullElse(wanted.schema(), "")
        };
        var installed = superuser.rows(INSTALLED, arguments);
        if (wanted.isDropped()) {
            return !installed.isEmpty() && superuser.execute(List.of("DROP EXTENSION " + Names.quoted(wanted.name())));
        }
        if (installed.equals(List.of(List.of("t")))) {
            return false;
        }
        var _ = superuser.run(List.of(SqlWithParameters.of(ARGUMENTS, arguments), SqlWithParameters.of(INSTALLATION)));
        return true;
    }

    private static String installation() {
        try (InputStream in = Objects.requireNonNull(Extensions.class.getResourceAsStream("install-extension.sql"))) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
