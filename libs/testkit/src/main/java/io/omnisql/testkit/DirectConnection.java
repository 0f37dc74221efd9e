package io.omnisql.testkit;

import io.omnisql.postgres.jdbc.UnixSocketFactory;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;

/** Connects to a PostgreSQL through its Unix socket, past the node. */
public final class DirectConnection {
    private static final int PID_FILE_PORT_LINE = 3;
    private static final int PID_FILE_SOCKET_FOLDER_LINE = 4;

    private DirectConnection() {}

    /** Opens a session of the server that runs in the data folder. */
    public static Connection open(Path dataFolder, String role, String database) throws SQLException {
        var properties = new Properties();
        properties.setProperty("user", role);
        properties.setProperty("socketFactory", UnixSocketFactory.class.getName());
        properties.setProperty("socketFactoryArg", socketOf(dataFolder).toString());
        properties.setProperty("sslmode", "disable");
        properties.setProperty("gssEncMode", "disable");
        properties.setProperty("socketTimeout", "60");

        return DriverManager.getConnection(
                "jdbc:postgresql://localhost/" + URLEncoder.encode(database, StandardCharsets.UTF_8), properties);
    }

    private static Path socketOf(Path dataFolder) throws SQLException {
        try {
            List<String> lines = Files.readAllLines(dataFolder.resolve("postmaster.pid"));
            if (lines.size() <= PID_FILE_SOCKET_FOLDER_LINE) {
                throw new SQLException("PostgreSQL has no socket yet: " + dataFolder);
            }
            return Path.of(lines.get(PID_FILE_SOCKET_FOLDER_LINE), ".s.PGSQL." + lines.get(PID_FILE_PORT_LINE));
        } catch (IOException e) {
            throw new SQLException("PostgreSQL does not run: " + dataFolder, e);
        }
    }
}
