package io.omnisql.operator.dependent;

import static io.omnisql.operator.dependent.AdminTokenSecret.encoded;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The Secret with everything that a client needs to connect. It is kept or deleted together with the volumes, because the database on
 * them still has its password.
 */
public final class ConnectionSecret {
    /** Key of the password of the first role. */
    public static final String PASSWORD = "password";

    /** Name of the database. */
    public static final String DATABASE = "omnisql";

    /** Clients mount the key {@code ca.crt} at this path, or change the path in the URI. */
    private static final String VERIFIED =
            "sslmode=verify-full&sslrootcert=/etc/omnisql/" + CertificateSecret.AUTHORITIES;

    private static final String READ_LEVEL = "options=-c%20omnisql.read_level%3D";

    private ConnectionSecret() {}

    /** Whether the object contains a password, which a person may change at any time. */
    public static boolean hasPassword(HasMetadata object) {
        return password(object) != null;
    }

    /** Whether a person has changed the password since the wanted object was built. */
    public static boolean isOvertaken(HasMetadata wanted, HasMetadata existing) {
        String password = password(existing);
        return hasPassword(wanted) && password != null && !password.equals(password(wanted));
    }

    private static @Nullable String password(HasMetadata object) {
        return object instanceof Secret secret && secret.getData() != null
                ? secret.getData().get(PASSWORD)
                : null;
    }

    /** Escapes every byte of a value that has, or could have, a meaning in one of the URIs. */
    private static String escaped(String value) {
        var escaped = new StringBuilder();
        for (byte unit : value.getBytes(StandardCharsets.UTF_8)) {
            boolean isPlain = unit > 0 && (Character.isLetterOrDigit(unit) || "-._~".indexOf(unit) >= 0);
            escaped.append(isPlain ? Character.toString(unit) : "%%%02X".formatted(unit));
        }
        return escaped.toString();
    }

    static Secret desired(DesiredState desired) {
        var names = desired.names();
        String user = desired.spec().postgresql().owner();
        String password = desired.credentials().ownerPassword();
        var data = new TreeMap<String, String>();
        data.put("host", names.host(names.cluster()));
        data.put("port", Integer.toString(Ports.SQL));
        data.put("dbname", DATABASE);
        data.put("username", user);
        data.put(PASSWORD, password);
        var access = new Access(escaped(user), escaped(password), desired.encrypted() ? List.of(VERIFIED) : List.of());
        data.put("uri", access.uri(names.host(names.cluster()), Ports.SQL, List.of()));
        data.put("jdbc-uri", access.jdbcUri(names.host(names.cluster()), Ports.SQL, List.of()));
        if (desired.spec().services().readOnly().enabled()) {
            var level = List.of(READ_LEVEL + desired.spec().readers().readLevel());
            data.put("ro-uri", access.uri(names.host(names.readOnly()), Ports.SQL, level));
            data.put("ro-jdbc-uri", access.jdbcUri(names.host(names.readOnly()), Ports.SQL, level));
        }
        if (desired.pooled()) {
            data.put("pooler-uri", access.uri(names.host(names.cluster()), Ports.POOLER, List.of()));
            data.put("pooler-jdbc-uri", access.jdbcUri(names.host(names.cluster()), Ports.POOLER, List.of()));
        }
        if (desired.tls() != null) {
            data.put(CertificateSecret.AUTHORITIES, desired.tls().authorities());
        }
        data.replaceAll((key, value) -> encoded(value));
        return new SecretBuilder()
                .withMetadata(desired.kept(names.connection()))
                .withType("Opaque")
                .withData(data)
                .build();
    }

    /** The parts that all URIs share, escaped. libpq and JDBC use the same parameter names. */
    private record Access(String user, String password, List<String> always) {
        String uri(String host, int port, List<String> more) {
            return "postgresql://%s:%s@%s:%d/%s%s"
                    .formatted(user, password, host, port, DATABASE, parameters(List.of(), more));
        }

        String jdbcUri(String host, int port, List<String> more) {
            var credentials = List.of("user=" + user, "password=" + password);
            return "jdbc:postgresql://%s:%d/%s%s".formatted(host, port, DATABASE, parameters(credentials, more));
        }

        private String parameters(List<String> first, List<String> more) {
            String all = Stream.of(first, always, more).flatMap(List::stream).collect(Collectors.joining("&"));
            return all.isEmpty() ? "" : "?" + all;
        }
    }
}
