package io.omnisql.node.runtime;

import io.omnisql.node.apply.DatabaseBootstrap;
import io.omnisql.node.postgres.EmbeddedPostgres;
import io.omnisql.node.settings.NodeConfig;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The first role of a new cluster.
 *
 * @param name as PostgreSQL stores it, without quotes
 */
record FirstRole(String name) {
    private static final String KEY = "omnisql.bootstrap.role";
    private static final int NAME_BYTES_MAX = 63;
    private static final List<String> RESERVED = List.of("public", "none");

    /** Throws {@link IllegalArgumentException} with the key's name if PostgreSQL or OmniSQL cannot use the name. */
    FirstRole {
        if (name.isEmpty() || name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
            throw new IllegalArgumentException(KEY + ": a role's name has 1 to " + NAME_BYTES_MAX + " bytes");
        }
        if (name.equals(DatabaseBootstrap.SCHEMA_NAME)) {
            throw new IllegalArgumentException(
                    KEY + ": '" + name + "' is the name of the node's own schema, which \"$user\" in"
                            + " search_path would then put before public; choose another name");
        }
        if (RESERVED.contains(name) || name.startsWith("pg_") || name.equals(EmbeddedPostgres.SUPERUSER)) {
            throw new IllegalArgumentException(KEY + ": '" + name + "' is reserved; choose another name");
        }
    }

    static FirstRole of(NodeConfig config) {
        return new FirstRole(config.bootstrap().role());
    }
}
