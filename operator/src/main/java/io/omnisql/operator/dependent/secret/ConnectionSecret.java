package io.omnisql.operator.dependent.secret;

import static io.omnisql.operator.dependent.secret.AdminTokenSecret.encoded;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.omnisql.operator.dependent.desired.DesiredRouters;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Metadata;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.Ports;
import io.omnisql.operator.dependent.desired.TlsMaterial;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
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

    /** Annotation with the name of the user's Secret from which the operator copies the password. */
    private static final String PASSWORD_SOURCE = "omnisql.io/password-from";

    private ConnectionSecret() {}

    /** Whether the object contains a password, which a person may change at any time. */
    public static boolean hasPassword(HasMetadata object) {
        return password(object) != null;
    }

    /** Whether a person has changed the password since the wanted object was built, and that is no copy from another Secret. */
    public static boolean isOvertaken(HasMetadata wanted, HasMetadata existing) {
        String password = password(existing);
        return hasPassword(wanted)
                && !wanted.getMetadata().getAnnotations().containsKey(PASSWORD_SOURCE)
                && password != null
                && !password.equals(password(wanted));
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

    /** The wanted Secret. */
    public static Secret desired(DesiredState desired) {
        var names = desired.names();
        var access = new Access(
                desired.spec().postgresql().owner(), desired.credentials().ownerPassword(), desired.encrypted());
        var data = access.data(names.host(names.cluster()), desired.tls());
        if (desired.spec().services().readOnly().enabled()) {
            var level = List.of(READ_LEVEL + desired.spec().readers().readLevel());
            data.put("ro-uri", access.uri(names.host(names.readOnly()), Ports.SQL, level));
            data.put("ro-jdbc-uri", access.jdbcUri(names.host(names.readOnly()), Ports.SQL, level));
        }
        if (desired.pooled()) {
            data.put("pooler-uri", access.uri(names.host(names.cluster()), Ports.POOLER, List.of()));
            data.put("pooler-jdbc-uri", access.jdbcUri(names.host(names.cluster()), Ports.POOLER, List.of()));
        }
        var metadata = Metadata.with(
                        desired.kept(names.connection()), desired.spec().appSecretMetadata())
                .edit();
        desired.spec()
                .ownerSecretName()
                .filter(source -> !source.equals(names.connection()))
                .ifPresent(source -> metadata.addToAnnotations(PASSWORD_SOURCE, source));
        return secret(metadata.build(), data);
    }

    /** The Secret for the clients of a sharded database. */
    public static Secret desired(DesiredRouters desired) {
        var names = desired.names().shared();
        var access = new Access(
                desired.template().postgresql().owner(), desired.credentials().ownerPassword(), true);
        return secret(
                Metadata.with(desired.kept(names.connection()), desired.spec().appSecretMetadata()),
                access.data(names.host(names.cluster()), desired.tls()));
    }

    /** The Secret for a cluster that does not exist yet, so that it begins with this password. */
    public static Secret initial(Names names, String password) {
        return secret(
                Metadata.ownerless(names.namespace(), names.connection(), names.labels()),
                new TreeMap<>(Map.of(PASSWORD, password)));
    }

    private static Secret secret(ObjectMeta metadata, Map<String, String> data) {
        data.replaceAll((key, value) -> encoded(value));
        return new SecretBuilder()
                .withMetadata(metadata)
                .withType("Opaque")
                .withData(data)
                .build();
    }

    /** The parts that all URIs share. libpq and JDBC use the same parameter names. */
    private record Access(String user, String password, boolean encrypted) {
        Map<String, String> data(String host, @Nullable TlsMaterial tls) {
            var data = new TreeMap<String, String>();
            data.put("host", host);
            data.put("port", Integer.toString(Ports.SQL));
            data.put("dbname", DATABASE);
            data.put("username", user);
            data.put(PASSWORD, password);
            data.put("uri", uri(host, Ports.SQL, List.of()));
            data.put("jdbc-uri", jdbcUri(host, Ports.SQL, List.of()));
            if (tls != null) {
                data.put(CertificateSecret.AUTHORITIES, tls.authorities());
            }
            return data;
        }

        String uri(String host, int port, List<String> more) {
            return "postgresql://%s:%s@%s:%d/%s%s"
                    .formatted(escaped(user), escaped(password), host, port, DATABASE, parameters(List.of(), more));
        }

        String jdbcUri(String host, int port, List<String> more) {
            var credentials = List.of("user=" + escaped(user), "password=" + escaped(password));
            return "jdbc:postgresql://%s:%d/%s%s".formatted(host, port, DATABASE, parameters(credentials, more));
        }

        private String parameters(List<String> first, List<String> more) {
            List<String> always = encrypted ? List.of(VERIFIED) : List.of();
            String all = Stream.of(first, always, more).flatMap(List::stream).collect(Collectors.joining("&"));
            return all.isEmpty() ? "" : "?" + all;
        }
    }
}
