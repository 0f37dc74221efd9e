package io.omnisql.operator.dependent.node;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.omnisql.operator.api.QuerySpec;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Ports;
import io.omnisql.operator.dependent.secret.AdminTokenSecret;
import io.omnisql.operator.dependent.secret.CertificateSecret;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/**
 * The container and the Secret of postgres_exporter, which turns the queries of the spec into metrics. It is an ordinary client of its node,
 * with a role of its own. The metrics contain data of tables, so its port requires a password.
 */
public final class QueryExporter {
    /** The database role that runs the queries. */
    public static final String ROLE = "omnisql_metrics";

    /** Name of the container, of its port and of the volume with its Secret. */
    public static final String NAME = "queries";

    /** Key of the user name with which Prometheus logs in. */
    public static final String SCRAPE_USERNAME = "scrape-username";

    /** Key of the password with which Prometheus logs in. */
    public static final String SCRAPE_PASSWORD = "scrape-password";

    private static final String ROLE_PASSWORD = "role-password";
    private static final String USERNAME = "prometheus";
    private static final int MEMORY_MIB = 128;
    private static final int SERIES_MAX = 200;
    private static final int LABEL_LENGTH_MAX = 100;
    private static final int SALT_BYTES = 16;

    /** The lowest cost is sufficient, because the password is too long to be guessed. */
    private static final int BCRYPT_COST = 4;

    private QueryExporter() {}

    /** The password of {@link #ROLE}. */
    public static String rolePassword(DesiredState.Credentials credentials) {
        return HexFormat.of().formatHex(credentials.derived(ROLE_PASSWORD));
    }

    static Container container(DesiredState desired) {
        var container = PostgresContainer.sidecar(desired, NAME, MEMORY_MIB)
                .withEnv(
                        NodeContainer.env("DATA_SOURCE_USER", ROLE),
                        NodeContainer.env("PGSSLMODE", desired.encrypted() ? "require" : "disable"))
                .withPorts(NodeContainer.port(NAME, Ports.QUERIES))
                .withVolumeMounts(PostgresContainer.readOnly(NAME, "/etc/omnisql-secrets/queries"));
        if (desired.encrypted()) {
            container.addToVolumeMounts(PostgresContainer.readOnly(NodePod.CERTIFICATE, NodeTls.FOLDER));
        }
        return container.build();
    }

    /** The volume is optional: after the last query is removed, the Secret is deleted before all pods are replaced. */
    static Volume volume(DesiredState desired) {
        return new VolumeBuilder()
                .withName(NAME)
                .withNewSecret()
                .withSecretName(desired.names().queries())
                .withDefaultMode(0440)
                .withOptional(true)
                .endSecret()
                .build();
    }

    /** The exporter's Secret; empty if the spec has no queries. */
    public static Optional<Secret> secret(DesiredState desired) {
        if (!desired.hasQueries()) {
            return Optional.empty();
        }
        String password = HexFormat.of().formatHex(desired.credentials().derived(SCRAPE_PASSWORD));
        var data = new TreeMap<String, String>();
        data.put(SCRAPE_USERNAME, USERNAME);
        data.put(SCRAPE_PASSWORD, password);
        data.put(ROLE_PASSWORD, rolePassword(desired.credentials()));
        data.put("web.yaml", webSettings(desired, password));
        data.put("queries.yaml", queries(desired.spec().monitoring().queries()));
        data.replaceAll((key, value) -> AdminTokenSecret.encoded(value));
        return Optional.of(new SecretBuilder()
                .withMetadata(desired.owned(desired.names().queries()))
                .withType("Opaque")
                .withData(data)
                .build());
    }

    private static String webSettings(DesiredState desired, String password) {
        byte[] salt = Arrays.copyOf(desired.credentials().derived("salt"), SALT_BYTES);
        var settings = JsonNodeFactory.instance.objectNode();
        settings.putObject("basic_auth_users")
                .put(USERNAME, OpenBSDBCrypt.generate(password.toCharArray(), salt, BCRYPT_COST));
        if (desired.encrypted()) {
            settings.putObject("tls_server_config")
                    .put("cert_file", NodeTls.FOLDER + "/" + CertificateSecret.CERTIFICATE)
                    .put("key_file", NodeTls.FOLDER + "/" + CertificateSecret.KEY);
        }
        return settings.toString();
    }

    private static String queries(List<QuerySpec> queries) {
        var file = JsonNodeFactory.instance.objectNode();
        for (QuerySpec query : queries) {
            var columns = file.putObject("omnisql_query_" + query.name())
                    .put("query", bounded(query))
                    .putArray("metrics");
            query.labels().forEach(label -> columns.addObject().putObject(label).put("usage", "LABEL"));
            columns.addObject()
                    .putObject("value")
                    .put("usage", "GAUGE")
                    .put("description", "Result of the query " + query.name());
        }
        return file.toString();
    }

    /** Limits the size of the result, and merges rows with equal labels: the exporter would return no metrics at all because of them. */
    private static String bounded(QuerySpec query) {
        String labels = query.labels().stream()
                .map(label ->
                        "coalesce(left(q.\"%s\"::text, %d), '') AS \"%s\", ".formatted(label, LABEL_LENGTH_MAX, label))
                .collect(Collectors.joining());
        String positions = IntStream.rangeClosed(1, query.labels().size())
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(", "));
        String groups = labels.isEmpty() ? "" : " GROUP BY " + positions + " ORDER BY " + positions;
        String sql = query.sql().strip().replaceFirst(";$", "");
        return "SELECT " + labels + "sum(q.value::float8) AS value FROM (" + sql + "\n) AS q" + groups + " LIMIT "
                + SERIES_MAX;
    }
}
