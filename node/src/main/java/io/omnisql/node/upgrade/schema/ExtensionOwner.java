package io.omnisql.node.upgrade.schema;

import io.omnisql.postgres.jdbc.Queries;
import io.omnisql.postgres.server.Folders;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;

/**
 * The role that has created an extension. pg_upgrade gives all extensions to the initial superuser. PostgreSQL has no statement that
 * changes their owner, and REASSIGN OWNED refuses that role. So {@code restore-extension-owner.sql} moves the members to a new extension.
 */
public record ExtensionOwner(String database, String extension, String role) {
    /** In the data folder, which is the working directory of the server. */
    private static final String FOLDER = "omnisql_extensions";

    private static final String OWNERS = """
            SELECT current_database(), extname, pg_get_userbyid(extowner) FROM pg_extension
             WHERE pg_get_userbyid(extowner) <> session_user ORDER BY oid""";

    private static final String CONTROL = """
            SELECT extversion, format(E'superuser = false\\nrelocatable = %s\\nrequires = %L\\n', extrelocatable::text,
                       (SELECT coalesce(string_agg(quote_ident(r.extname), ','), '') FROM pg_depend, pg_extension r
                         WHERE (classid, objid, refclassid, refobjid) = (e.tableoid, e.oid, r.tableoid, r.oid)))
              FROM pg_extension e WHERE extname = ? AND pg_get_userbyid(extowner) <> ?""";

    private static final String ARGUMENTS = """
            SELECT set_config('wanted.name', ?, false), set_config('wanted.owner', ?, false),
                   set_config('extension_control_path', '/proc/self/cwd/' || ?, false)""";

    private record Control(String version, String text) {}

    /** Those of one database that pg_upgrade would lose. */
    static List<ExtensionOwner> all(Queries database) throws IOException {
        return database.list(OWNERS, row -> new ExtensionOwner(row.getString(1), row.getString(2), row.getString(3)));
    }

    /**
     * Gives the extension back in one transaction, unless it has this owner. Needs PostgreSQL 18. After an error nothing has changed.
     *
     * @param session of the superuser in {@link #database}; it keeps settings
     * @param data the server's data folder
     */
    void restore(Queries session, Path data) throws IOException {
        Path folder = data.resolve(FOLDER);
        Folders.delete(folder);
        for (Control control :
                session.list(CONTROL, row -> new Control(row.getString(1), row.getString(2)), extension, role)) {
            try {
                Path files = readable(Files.createDirectory(
                        readable(Files.createDirectory(folder)).resolve("extension")));
                write(files.resolve(extension + ".control"), control.text);
                write(files.resolve(extension + "--" + control.version + ".sql"), "");
                session.execute(ARGUMENTS, extension, role, FOLDER);
                session.execute(script());
            } finally {
                Folders.delete(folder);
            }
        }
    }

    private static void write(Path file, String text) throws IOException {
        readable(Files.writeString(file, text, StandardOpenOption.CREATE_NEW));
    }

    /** PostgreSQL may run as another user. */
    private static Path readable(Path path) throws IOException {
        return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static String script() throws IOException {
        try (InputStream in =
                Objects.requireNonNull(ExtensionOwner.class.getResourceAsStream("restore-extension-owner.sql"))) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
        }
    }
}
