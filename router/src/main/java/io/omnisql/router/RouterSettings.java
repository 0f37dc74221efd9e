package io.omnisql.router;

import io.omnisql.base.file.TextFile;
import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.change.Balancer;
import io.omnisql.router.session.SqlPort;
import io.omnisql.router.wire.Tls;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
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
    private static final Pattern GROUP = Pattern.compile("groups\\.([1-9]\\d{0,2})");
    private static final Pattern ADDRESS = Pattern.compile("\\[?([^\\[\\]\\s]+?)]?:(\\d{1,5})");
    private static final int PORT_MAX = 65_535;

    /** Where the router's PostgreSQL has its files and programs, as for a node. With a control folder it runs in another container. */
    record Postgres(
            Path folder,
            Optional<Path> sockets,
            Optional<Path> programs,
            Optional<Path> binaries,
            Optional<Path> control) {}

    /** Throws {@link IllegalArgumentException} with the key's name if a setting is missing, wrong or unknown. */
    static RouterSettings read(Path file) {
        try {
            var properties = new Properties();
            properties.load(new StringReader(TextFile.read(file)));
            var values = new Values(properties);
            RouterSettings settings = of(values);
            values.checkAllUsed();
            return settings;
        } catch (IOException e) {
            throw new IllegalArgumentException("a file cannot be read: " + e, e);
        }
    }

    private static RouterSettings of(Values values) throws IOException {
        Map<Integer, List<InetSocketAddress>> groups = groups(values);
        Optional<Path> certificate = values.path("tls.certificate-file");
        Optional<Path> authorities = values.path("groups-tls.authority-file");
        var access = new SqlPort.Access(
                new InetSocketAddress(values.text("sql.host").orElse("127.0.0.1"), values.port("sql.port")),
                certificate.isEmpty()
                        ? null
                        : Tls.ofServer(certificate.get(), Path.of(values.required("tls.key-file"))),
                values.flag("tls.required", false),
                RouterSecret.read(Path.of(values.required("secret-file")), PREFIX + "secret-file"));
        require(!access.isTlsRequired() || certificate.isPresent(), "tls.required", "it needs a certificate");
        require(!access.address().isUnresolved(), "sql.host", "unknown host");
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
                values.text("retired-groups").map(RouterSettings::items).orElse(List.of())) {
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
                new InetSocketAddress(values.text("admin.host").orElse("127.0.0.1"), values.port("admin.port")),
                new Postgres(
                        Path.of(values.required("data-folder")).toAbsolutePath().resolve("router-postgresql"),
                        values.path("postgres.socket-folder"),
                        values.path("postgres.programs-folder"),
                        values.path("postgres.binaries-folder"),
                        values.path("postgres.control-folder")),
                new Balancer(
                        values.bytes("rebalance.range-bytes-max", 4L << 30),
                        values.bytes("rebalance.imbalance-bytes-min", 256L << 20)),
                values.flag("rebalance.automatic", true));
    }

    private static Map<Integer, List<InetSocketAddress>> groups(Values values) {
        Map<Integer, List<InetSocketAddress>> groups = new TreeMap<>();
        for (String key : List.copyOf(values.unused.keySet())) {
            Matcher group = GROUP.matcher(key);
            if (group.matches()) {
                groups.put(
                        Integer.parseInt(group.group(1)),
                        items(values.required(key)).stream()
                                .map(item -> address(key, item))
                                .toList());
            }
        }
        require(groups.containsKey(Layout.FIRST_GROUP), "groups.1", "it is missing");
        return groups;
    }

    private static List<String> items(String list) {
        return List.of(list.split("\\s*,\\s*", -1));
    }

    private static InetSocketAddress address(String key, String text) {
        Matcher parts = ADDRESS.matcher(text);
        require(
                parts.matches() && Integer.parseInt(parts.group(2)) <= PORT_MAX,
                key,
                "'" + text + "' is not host:port");
        return InetSocketAddress.createUnresolved(parts.group(1), Integer.parseInt(parts.group(2)));
    }

    private static boolean isLoopback(InetSocketAddress address) {
        return address.getHostString().matches("localhost|::1|127(\\.\\d{1,3}){3}");
    }

    private static void require(boolean isTrue, String key, String problem) {
        if (!isTrue) {
            throw new IllegalArgumentException(PREFIX + key + ": " + problem);
        }
    }

    /** The properties that have not been read yet, without their prefix. */
    private static final class Values {
        private final Map<String, String> unused = new TreeMap<>();

        Values(Properties properties) {
            for (String key : properties.stringPropertyNames()) {
                if (!key.startsWith(PREFIX)) {
                    throw new IllegalArgumentException(key + ": a router has no such setting");
                }
                unused.put(
                        key.substring(PREFIX.length()),
                        properties.getProperty(key).strip());
            }
        }

        Optional<String> text(String key) {
            return Optional.ofNullable(unused.remove(key)).filter(value -> !value.isEmpty());
        }

        String required(String key) {
            return text(key).orElseThrow(() -> new IllegalArgumentException(PREFIX + key + ": it is missing"));
        }

        Optional<Path> path(String key) {
            return text(key).map(Path::of);
        }

        boolean flag(String key, boolean otherwise) {
            String value = text(key).orElse(Boolean.toString(otherwise));
            require(value.equals("true") || value.equals("false"), key, "it is true or false, not '" + value + "'");
            return value.equals("true");
        }

        int port(String key) {
            String value = required(key);
            require(
                    value.matches("[1-9]\\d{0,4}") && Integer.parseInt(value) <= PORT_MAX,
                    key,
                    "'" + value + "' is not a port");
            return Integer.parseInt(value);
        }

        long bytes(String key, long otherwise) {
            String value = text(key).orElse(Long.toString(otherwise));
            require(value.matches("\\d{7,18}"), key, "it is a number of bytes from 1000000 on, not '" + value + "'");
            return Long.parseLong(value);
        }

        void checkAllUsed() {
            unused.keySet()
                    .forEach(key -> require(false, key, "a router has no such setting, or it lacks another one"));
        }
    }
}
