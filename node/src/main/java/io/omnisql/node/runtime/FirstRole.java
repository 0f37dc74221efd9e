package io.omnisql.node.runtime;

import io.omnisql.node.postgres.Names;
import io.omnisql.node.runtime.settings.NodeConfig;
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
    private static final List<String> RESERVED = List.of("public", "none", "omnisql");

    /** Throws {@link IllegalArgumentException} with the key's name if PostgreSQL or OmniSQL cannot use the name. */
    FirstRole {
        if (name.isEmpty() || name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
            throw new IllegalArgumentException(KEY + ": a role's name has 1 to " + NAME_BYTES_MAX + " bytes");
        }

        if (RESERVED.contains(name) || name.startsWith("pg_") || name.equals(Names.SUPERUSER)) {
            throw new IllegalArgumentException(KEY + ": '" + name + "' is reserved; choose another name");
        }
    }

    static FirstRole of(NodeConfig config) {
        return new FirstRole(config.bootstrap().role());
    }
}
