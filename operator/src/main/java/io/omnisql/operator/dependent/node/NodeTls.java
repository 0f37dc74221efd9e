package io.omnisql.operator.dependent.node;

import io.omnisql.operator.api.TlsSpec;
import io.omnisql.operator.dependent.desired.Ports;
import io.omnisql.operator.dependent.secret.CertificateSecret;
import java.util.Map;
import java.util.TreeMap;

/**
 * The TLS settings of the nodes. All ports use the same certificate, which nodes reload while they run, and refuse unencrypted
 * connections.
 */
public final class NodeTls {
    /** Directory where the certificate is mounted. */
    public static final String FOLDER = "/etc/omnisql-secrets/tls";

    /** Directory where the authorities that issue client certificates are mounted. */
    public static final String CLIENTS_FOLDER = "/etc/omnisql-secrets/clients";

    private static final String CONFIGURATION = "cluster";
    private static final String CLIENTS_CONFIGURATION = "clients";

    private NodeTls() {}

    static Map<String, String> settings(TlsSpec spec) {
        var settings = new TreeMap<>(configuration(CONFIGURATION, FOLDER));
        settings.put("omnisql.sql.tls-configuration-name", CONFIGURATION);
        settings.put("omnisql.sql.tls-required", "true");
        settings.put("omnisql.peer.tls-configuration-name", CONFIGURATION);
        settings.put("quarkus.http.tls-configuration-name", CONFIGURATION);
        settings.put("quarkus.http.insecure-requests", "disabled");
        settings.put("quarkus.http.ssl-port", Integer.toString(Ports.HTTP));
        settings.put("quarkus.management.tls-configuration-name", CONFIGURATION);
        if (spec.clientAuthoritySecretName() != null) {
            // Only other authorities are trusted: a node certificate must not admit a client.
            settings.putAll(configuration(CLIENTS_CONFIGURATION, CLIENTS_FOLDER));
            settings.put("omnisql.sql.tls-configuration-name", CLIENTS_CONFIGURATION);
        }
        if (spec.asksClients()) {
            settings.put("omnisql.sql.client-certificate-required", "true");
        }
        return settings;
    }

    private static Map<String, String> configuration(String name, String trusted) {
        String prefix = "quarkus.tls." + name + ".";
        return Map.of(
                prefix + "key-store.pem.0.cert",
                FOLDER + "/" + CertificateSecret.CERTIFICATE,
                prefix + "key-store.pem.0.key",
                FOLDER + "/" + CertificateSecret.KEY,
                prefix + "trust-store.pem.certs",
                trusted + "/" + CertificateSecret.AUTHORITIES,
                prefix + "reload-period",
                "30s");
    }
}
