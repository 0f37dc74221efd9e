package io.omnisql.cli.cluster;

import io.omnisql.base.file.SettingsFile;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The settings of a node on this machine, as far as they are needed to reach it. Expressions in values are not expanded. */
public final class NodeSettings {
    /** The settings file that {@code omnisql start} creates in its data folder. */
    public static final String FILE = "node.properties";

    /** The environment variable that names a node's file of settings. */
    public static final String FILE_VARIABLE = "SMALLRYE_CONFIG_LOCATIONS";

    private static final int ENVIRONMENT_ORDINAL = 300;

    private final Map<String, String> values = new HashMap<>();

    private NodeSettings(Map<String, String> given) {
        given.forEach((key, value) -> values.put(SettingsFile.variableName(key), value.replace("\\$", "$")));
    }

    /** Settings with keys in the form of a file or of the environment. */
    public static NodeSettings of(Map<String, String> values) {
        return new NodeSettings(values);
    }

    /** The settings that a node would have with this file and this environment. */
    public static NodeSettings of(Path file, Map<String, String> environment) {
        NodeSettings fromFile;
        try {
            fromFile = new NodeSettings(SettingsFile.read(file).values());
        } catch (IOException e) {
            throw Failure.cannot("read " + file, e);
        }
        var fromEnvironment = new NodeSettings(environment);
        boolean fileWins = fromFile.number("config_ordinal", ENVIRONMENT_ORDINAL) >= ENVIRONMENT_ORDINAL;
        return fileWins ? fromFile.over(fromEnvironment) : fromEnvironment.over(fromFile);
    }

    /** The value of a key such as {@code omnisql.sql.port}. */
    public Optional<String> text(String key) {
        return SettingsFile.value(values.get(SettingsFile.variableName(key)));
    }

    /** The environment that makes a node read this file. */
    public static Map<String, String> environmentFor(Path file) {
        // The node expects a list of URIs, in which a dollar sign begins an expression.
        return Map.of(FILE_VARIABLE, file.toUri().toString().replace(",", "%2C").replace("$", "%24"));
    }

    /** The value as it must stand in a file. */
    public static String escape(String value) {
        String escaped = value.replace("\\", "\\\\").replace("\n", "\\n").replace("$", "\\\\$");
        // A node leaves the backslashes after a bare quote to PostgreSQL, and warns of what looks like a comment.
        String text = escaped.replaceAll("(?<= )[#;/]", "\\\\$0");
        return text.startsWith("'") && text.contains("\\") ? "\\" + text : text;
    }

    /** Whether {@code init} or {@code join} has set the node up. */
    public boolean hasOwnAuthority() {
        return text("omnisql.authority.folder").isPresent();
    }

    /** The address of the node's web console. */
    public String console() {
        boolean isEncrypted = text("quarkus.http.tls-configuration-name").isPresent();
        int port = isEncrypted ? number("quarkus.http.ssl-port", 8443) : number("omnisql.http.port", 18080);
        return url(isEncrypted, "omnisql.http.host", port) + "/console/";
    }

    String url(boolean isEncrypted, String hostKey, int port) {
        String host = host(hostKey);
        return (isEncrypted ? "https://" : "http://") + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    Optional<Path> path(String key) {
        return text(key).map(Path::of);
    }

    int number(String key, int usual) {
        try {
            return text(key).map(Integer::parseInt).orElse(usual);
        } catch (NumberFormatException e) {
            throw new Failure(ExitCode.USAGE, "The setting " + key + " must be a number");
        }
    }

    /** The host at which programs on this machine reach a port whose listen address has this key. */
    String host(String key) {
        String host = text(key).orElse("127.0.0.1");
        return host.equals("0.0.0.0") || host.equals("::") ? "localhost" : host;
    }

    private NodeSettings over(NodeSettings weaker) {
        weaker.values.forEach(values::putIfAbsent);
        return this;
    }
}
