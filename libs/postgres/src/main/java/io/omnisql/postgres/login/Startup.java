package io.omnisql.postgres.login;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.protocol.StartupPacket;
import io.omnisql.postgres.protocol.StartupPacket.StartupMessage;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** A client's checked startup: the role as PostgreSQL stores it, the parameters that it gets, and the settings among them. */
public record Startup(String role, Map<String, String> parameters, ClientSettings settings) {

    /** Begins the parameters that a client's node adds for the node of a backend. A client cannot set them. */
    public static final String OWN_PREFIX = "omnisql_client.";

    /** The parameter with the client's address. */
    public static final String CLIENT_ADDRESS = OWN_PREFIX + "address";

    private static final int NAME_BYTES_MAX = 63;
    private static final Set<String> FALSE = Set.of("false", "off", "no", "0");
    private static final Set<String> TRUE = Set.of("true", "on", "yes", "1");
    private static final String LOGICAL = "database";

    /** PostgreSQL splits options at white space, where a backslash escapes the next character. */
    private static final Pattern WORD = Pattern.compile("(?:\\\\.|[^\\s\\\\])++", Pattern.DOTALL);

    /** The prefix of parameters that request protocol extensions instead of settings. */
    private static final String PROTOCOL_OPTION = "_pq_.";

    /** Checks the parameters. Throws {@link SqlFailure} if the node does not accept them. */
    public static Startup of(Map<String, String> given, ClientSettings defaults) {
        String role = roleIn(given);
        String replication = given.getOrDefault("replication", "off");
        if (!FALSE.contains(replication) && !TRUE.contains(replication) && !replication.equals(LOGICAL)) {
            throw new SqlFailure(SqlError.withHint(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "invalid value for parameter \"replication\"",
                    "Valid values are: \"false\", 0, \"true\", 1, \"database\"."));
        }
        Map<String, String> parameters = forSession(given, role);
        ClientSettings settings = defaults;
        for (String assignment : assignments(given.getOrDefault("options", ""))) {
            String[] parts = assignment.split("=", 2);
            settings = with(settings, parts[0].replace('-', '_'), parts.length == 2 ? parts[1] : "", defaults);
        }
        for (Map.Entry<String, String> parameter : parameters.entrySet()) {
            settings = with(settings, parameter.getKey(), parameter.getValue(), defaults);
        }
        return new Startup(role, parameters, settings);
    }

    /** The role as PostgreSQL stores it. Throws {@link SqlFailure} if the client names none. */
    static String roleIn(Map<String, String> given) {
        String role = truncated(given.getOrDefault("user", ""));
        if (role.isEmpty()) {
            throw new SqlFailure(
                    SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
                    "no PostgreSQL user name specified in startup packet");
        }
        return role;
    }

    /** The parameters with this role, and without requests for protocol extensions. */
    static Map<String, String> forSession(Map<String, String> given, String role) {
        var parameters = new LinkedHashMap<>(given);
        parameters.keySet().removeIf(name -> name.startsWith(PROTOCOL_OPTION) || name.startsWith(OWN_PREFIX));
        parameters.put("user", role);
        return parameters;
    }

    /** The parameters of a StartupMessage that a node has written. With the node's own, it may exceed the limits for a client's. */
    public static Map<String, String> ownParameters(Buffer message) {
        Map<String, String> parameters = new HashMap<>();
        String[] texts = message.getString(2 * Integer.BYTES, message.length()).split("\0", -1);
        for (int name = 0; name + 1 < texts.length; name += 2) {
            parameters.put(texts[name], texts[name + 1]);
        }
        return parameters;
    }

    /** This startup with {@link #CLIENT_ADDRESS}. */
    public Startup from(String address) {
        var all = new LinkedHashMap<>(parameters);
        all.put(CLIENT_ADDRESS, address);
        return new Startup(role, all, settings);
    }

    /** The names of the parameters, and of the settings in the parameter {@code options}. */
    public Set<String> settingNames() {
        Set<String> names = new HashSet<>(parameters.keySet());
        assignments(parameters.getOrDefault("options", ""))
                .forEach(assignment -> names.add(assignment.split("=", 2)[0].replace('-', '_')));
        return names;
    }

    /** The database; by default that with the name of the role. */
    public String database() {
        return databaseIn(parameters, role);
    }

    /** PostgreSQL truncates a long name, so a suffix must not get it past a rule. */
    public static String databaseIn(Map<String, String> given, String role) {
        String named = given.getOrDefault("database", "");
        return named.isEmpty() ? role : truncated(named);
    }

    /** Whether the client asks for a connection of logical or physical replication. */
    public boolean isReplication() {
        return asksForReplication(parameters);
    }

    /** Like {@link #isReplication}, for the parameters of a StartupMessage. */
    public static boolean asksForReplication(Map<String, String> given) {
        return LOGICAL.equals(given.get("replication")) || asksForPhysicalReplication(given);
    }

    /** Whether the client asks for a connection of physical replication, as pg_basebackup does. */
    public boolean isPhysicalReplication() {
        return asksForPhysicalReplication(parameters);
    }

    static boolean asksForPhysicalReplication(Map<String, String> given) {
        return TRUE.contains(given.getOrDefault("replication", "off"));
    }

    /** The first answer to a client that requests more than protocol 3.0. Throws {@link SqlFailure} for another major version. */
    public static Optional<Buffer> negotiation(StartupMessage client) {
        int major = client.version() >>> Short.SIZE;
        if (major != StartupPacket.VERSION >>> Short.SIZE) {
            throw new SqlFailure(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "unsupported frontend protocol " + major + "." + (client.version() & 0xFFFF)
                            + ": this server speaks 3.0");
        }
        List<String> unknown = client.parameters().keySet().stream()
                .filter(name -> name.startsWith(PROTOCOL_OPTION))
                .toList();
        return client.version() == StartupPacket.VERSION && unknown.isEmpty()
                ? Optional.empty()
                : Optional.of(BackendMessage.negotiation(StartupPacket.VERSION, unknown));
    }

    private static ClientSettings with(ClientSettings settings, String name, String value, ClientSettings defaults) {
        String folded = name.toLowerCase(Locale.ROOT);
        return folded.startsWith(ClientSettings.PREFIX)
                ? settings.with(folded.substring(ClientSettings.PREFIX.length()), value, defaults)
                : settings;
    }

    /** Cuts a name between two characters. */
    private static String truncated(String given) {
        String name = given;
        while (name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
            name = name.substring(0, name.offsetByCodePoints(Math.min(name.length(), NAME_BYTES_MAX + 1), -1));
        }
        return name;
    }

    private static List<String> assignments(String options) {
        List<String> assignments = new ArrayList<>();
        Iterator<String> words = WORD.matcher(options)
                .results()
                .map(word -> word.group().replaceAll("(?s)\\\\(.?)", "$1"))
                .iterator();
        while (words.hasNext()) {
            String word = words.next();
            if (word.equals("-c") && words.hasNext()) {
                assignments.add(words.next());
            } else if (word.startsWith("-c") || word.startsWith("--")) {
                assignments.add(word.substring(2));
            } else {
                throw new SqlFailure(SqlError.withHint(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "the option \"" + word + "\" is not supported",
                        "Use -c name=value or --name=value."));
            }
        }
        return assignments;
    }
}
