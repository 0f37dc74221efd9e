package io.omnisql.router;

import io.omnisql.base.file.SettingsFile;
import io.omnisql.base.hba.HbaFile;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.base.settings.SettingException;
import io.omnisql.base.settings.Settings;
import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.change.Balancer;
import io.omnisql.router.session.SqlPort;
import io.omnisql.router.wire.Tls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a router, from a file of properties.
 *
 * @param groups the addresses of nodes, by the numbers of their groups
 * @param retired the groups that are to be emptied and removed
 * @param groupTls for connections to the groups; null for none
 */
record RouterSettings(
        Map<Integer, List<InetSocketAddress>> groups,
        Set<Integer> retired,
        SqlPort.Access access,
        @Nullable Tls groupTls,
        InetSocketAddress admin,
        Postgres postgres,
        Balancer balancer,
        boolean isAutomatic) {
    private static final String PREFIX = "omnisql.router.";

    /** It overrides the file, which routers of two versions share during an upgrade on Kubernetes. */
    private static final String VERSION_VARIABLE = "OMNISQL_ROUTER_POSTGRES_VERSION";

    private static final Pattern GROUP = Pattern.compile(Pattern.quote(PREFIX) + "groups\\.([1-9]\\d{0,2})");
    private static final Pattern ADDRESS = Pattern.compile("\\[?([^\\[\\]\\s]+?)]?:(\\d{1,5})");
    private static final long CLIENTS_MAX = 10_000;
    private static final long BYTES_MIN = 1_000_000;
    private static final long BYTES_MAX = 1_000_000_000_000_000_000L;

    /** Where the router's PostgreSQL has its files and programs, as for a node. With a control folder it runs in another container. */
    record Postgres(
            PostgresVersion version,
            Path folder,
            Optional<Path> sockets,
            Optional<Path> programs,
            Optional<Path> binaries,
            Optional<Path> control) {}

    /** Throws {@link IllegalArgumentException} with the key and its line if a setting is missing, wrong or unknown. */
    static RouterSettings read(Path file) {
        try {
            return of(SettingsFile.read(file));
        } catch (IOException e) {
            throw new IllegalArgumentException("a file cannot be read: " + e, e);
        }
    }

    private static RouterSettings of(SettingsFile file) throws IOException {
        Map<String, String> written = file.values();
        var values = new Settings(PREFIX, key -> SettingsFile.value(written.get(key)));
        try {
            RouterSettings settings = of(values, groups(values, written.keySet()));
            values.refuseUnknown(written.keySet());
            return settings;
        } catch (IllegalArgumentException e) {
            throw SettingException.located(e, file);
        }
    }

    private static RouterSettings of(Settings values, Map<Integer, List<InetSocketAddress>> groups) throws IOException {
        Optional<Path> authorities = values.path("groups-tls.authority-file");
        SqlPort.Access access = access(values);
        if (!values.flag("insecure", false)) {
            String advice = "other machines could read the traffic; use TLS, or set " + PREFIX + "insecure";
            require(access.isTlsRequired() || access.address().getAddress().isLoopbackAddress(), "sql.host", advice);
            require(
                    authorities.isPresent()
                            || groups.values().stream().flatMap(List::stream).allMatch(RouterSettings::isLoopback),
                    "groups",
                    advice);
        }
        Set<Integer> retired = new TreeSet<>();
        for (String number :
                values.optional("retired-groups").map(Settings::items).orElse(List.of())) {
            require(
                    number.matches("[2-9]|[1-9]\\d{1,2}"),
                    "retired-groups",
                    "'" + number + "' is not the number of a group after the first");
            retired.add(Integer.parseInt(number));
        }
        return new RouterSettings(
                groups,
                retired,
                access,
                authorities.isEmpty() ? null : Tls.ofClient(authorities.get()),
                new InetSocketAddress(values.text("admin.host", "127.0.0.1"), values.port("admin.port")),
                postgres(values),
                new Balancer(
                        values.integer("rebalance.range-bytes-max", 4L << 30, BYTES_MIN, BYTES_MAX),
                        values.integer("rebalance.imbalance-bytes-min", 256L << 20, BYTES_MIN, BYTES_MAX)),
                values.flag("rebalance.automatic", true));
    }

    private static Postgres postgres(Settings values) {
        String inFile = values.text("postgres.version", "17");
        String major = System.getenv().getOrDefault(VERSION_VARIABLE, inFile);
        var postgres = new Postgres(
                PostgresVersion.find(major)
                        .filter(PostgresVersion::supportsSharding)
                        .orElseThrow(() ->
                                new SettingException(PREFIX + "postgres.version", PostgresVersion.SHARDING_NEEDS)),
                values.requiredPath("data-folder").toAbsolutePath().resolve("router-postgresql"),
                values.path("postgres.socket-folder"),
                values.path("postgres.programs-folder"),
                values.path("postgres.binaries-folder"),
                values.path("postgres.control-folder"));
        require(
                postgres.version == PostgresVersion.DEFAULT
                        || postgres.programs.isPresent()
                        || postgres.control.isPresent(),
                "postgres.programs-folder",
                "PostgreSQL " + major + " needs it, because the embedded binaries have version "
                        + PostgresVersion.DEFAULT);
        return postgres;
    }

    private static SqlPort.Access access(Settings values) throws IOException {
        Optional<Path> certificate = values.path("tls.certificate-file");
        Optional<Path> clients = values.path("tls.client-authority-file");
        var access = new SqlPort.Access(
                new InetSocketAddress(values.text("sql.host", "127.0.0.1"), values.port("sql.port")),
                certificate.isEmpty()
                        ? null
                        : Tls.ofServer(certificate.get(), values.requiredPath("tls.key-file"), clients.orElse(null)),
                values.flag("tls.required", false),
                RouterSecret.read(values.requiredPath("secret-file"), PREFIX + "secret-file"),
                values.path("sql.hba-file")
                        .map(file -> new HbaFile(file, PREFIX + "sql.hba-file", clients.isPresent())),
                (int) values.integer("sql.max-connections", 500, 1, CLIENTS_MAX));
        require(!access.isTlsRequired() || certificate.isPresent(), "tls.required", "it needs a certificate");
        require(
                clients.isEmpty()
                        || (certificate.isPresent() && access.hbaFile().isPresent()),
                "tls.client-authority-file",
                "it has no effect without tls.certificate-file and sql.hba-file");
        require(!access.address().isUnresolved(), "sql.host", "unknown host");
        return access;
    }

    private static Map<Integer, List<InetSocketAddress>> groups(Settings values, Set<String> keys) {
        Map<Integer, List<InetSocketAddress>> groups = new TreeMap<>();
        for (String written : keys) {
            Matcher group = GROUP.matcher(written);
            if (group.matches()) {
                String key = written.substring(PREFIX.length());
                groups.put(
                        Integer.parseInt(group.group(1)),
                        Settings.items(values.required(key)).stream()
                                .map(item -> address(key, item))
                                .toList());
            }
        }
        require(groups.containsKey(Layout.FIRST_GROUP), "groups.1", "is missing");
        return groups;
    }

    private static InetSocketAddress address(String key, String text) {
        Matcher parts = ADDRESS.matcher(text);
        require(
                parts.matches() && Integer.parseInt(parts.group(2)) <= Settings.PORT_MAX,
                key,
                "'" + text + "' is not host:port");
        return InetSocketAddress.createUnresolved(parts.group(1), Integer.parseInt(parts.group(2)));
    }

    private static boolean isLoopback(InetSocketAddress address) {
        return address.getHostString().matches("localhost|::1|127(\\.\\d{1,3}){3}");
    }

    private static void require(boolean isTrue, String key, String problem) {
        if (!isTrue) {
            throw new SettingException(PREFIX + key, problem);
        }
    }
}
