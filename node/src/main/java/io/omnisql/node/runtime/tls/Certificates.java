package io.omnisql.node.runtime.tls;

import io.omnisql.base.health.Warning;
import io.omnisql.node.runtime.settings.NodeConfig;
import io.omnisql.session.Encryption;
import io.quarkus.tls.CertificateUpdatedEvent;
import io.quarkus.tls.TlsConfiguration;
import io.quarkus.tls.TlsConfigurationRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.SSLOptions;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jboss.logging.Logger;

/** The certificates of the TLS configurations ({@code quarkus.tls.NAME...}), reloaded when their files change. Thread-safe. */
@Singleton
public class Certificates {
    private static final Logger LOG = Logger.getLogger(Certificates.class);

    private final NodeConfig config;
    private final TlsConfigurationRegistry registry;
    private final Vertx vertx;
    private final Event<CertificateUpdatedEvent> updates;
    private final Map<String, ReloadableCertificate> inUse = new ConcurrentHashMap<>();
    private final ReloadWatch reloads = new ReloadWatch(ConfigProvider.getConfig(), System::nanoTime);

    @Inject
    Certificates(
            NodeConfig config, TlsConfigurationRegistry registry, Vertx vertx, Event<CertificateUpdatedEvent> updates) {
        this.config = config;
        this.registry = registry;
        this.vertx = vertx;
        this.updates = updates;
    }

    /** Throws {@link IllegalArgumentException} if the TLS settings contradict each other. */
    public void check() {
        Optional<Encryption> _ = ofSqlPort();
        Optional<SSLOptions> _ = ofPeerPort();
    }

    /** TLS of the SQL port; empty if there is none. Throws {@link IllegalArgumentException} if the settings contradict each other. */
    public Optional<Encryption> ofSqlPort() {
        NodeConfig.Sql sql = config.sql();
        if (sql.tlsConfigurationName().isEmpty()) {
            if (sql.tlsRequired() || sql.clientCertificateRequired()) {
                throw new IllegalArgumentException(
                        "omnisql.sql.tls-configuration-name: encryption is required, but no certificate is named");
            }
            return Optional.empty();
        }
        ReloadableCertificate certificate = named(sql.tlsConfigurationName().get());
        if (sql.clientCertificateRequired()) {
            requireAuthorities(certificate, "clients' certificates are required");
        }
        return Optional.of(new Encryption(
                certificate.options(),
                sql.tlsRequired() || sql.clientCertificateRequired(),
                sql.clientCertificateRequired() ? ClientAuth.REQUIRED : ClientAuth.NONE));
    }

    /** Whether the SQL port has authorities for client certificates. */
    public boolean canVerifyClients() {
        return config.sql()
                .tlsConfigurationName()
                .filter(name -> named(name).hasAuthorities())
                .isPresent();
    }

    /**
     * TLS between nodes; empty if the settings name none. Both sides present a certificate of a trusted authority. The certificate of
     * the node that accepts the connection must contain the host name to which the other node connects.
     */
    public Optional<SSLOptions> ofPeerPort() {
        return config.peer().tlsConfigurationName().map(name -> {
            ReloadableCertificate certificate = named(name);
            requireAuthorities(certificate, "nodes check each other");
            return certificate.options();
        });
    }

    /** Reads the files of the port for peers now, for all ports that share its TLS configuration. Blocks. */
    public void reloadOfPeerPort() {
        config.peer()
                .tlsConfigurationName()
                .ifPresent(name -> registry.get(name)
                        .filter(TlsConfiguration::reload)
                        .ifPresent(read -> updates.fire(new CertificateUpdatedEvent(name, read))));
    }

    /** A warning for each TLS configuration whose present files are not in use. Never blocks. */
    public List<Warning> warnings() {
        return reloads.warnings();
    }

    private ReloadableCertificate named(String name) {
        return inUse.computeIfAbsent(name, missing -> {
            TlsConfiguration found = registry.get(missing)
                    .orElseThrow(() -> new IllegalArgumentException(
                            "quarkus.tls." + missing + ": no TLS configuration has this name"));
            return ReloadableCertificate.of(missing, found, vertx);
        });
    }

    private static void requireAuthorities(ReloadableCertificate certificate, String why) {
        if (!certificate.hasAuthorities()) {
            throw new IllegalArgumentException(
                    "quarkus.tls." + certificate.name() + ".trust-store: " + why + ", but no authority is trusted");
        }
    }

    void updated(@Observes CertificateUpdatedEvent event) {
        ReloadableCertificate certificate = inUse.get(event.name());
        try {
            // Quarkus sends the event after every read, changed or not. It renews the certificates of HTTP itself.
            if (certificate != null && certificate.renew(event.tlsConfiguration(), vertx)) {
                LOG.infof("Certificate renewed: configuration=%s", event.name());
            }
            reloads.loaded(event.name());
        } catch (Exception unusable) {
            LOG.errorf(
                    unusable,
                    "The new certificate cannot be used, the node keeps the old one: configuration=%s",
                    event.name());
        }
    }
}
