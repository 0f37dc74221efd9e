package io.omnisql.node.runtime.tls;

import static java.util.Objects.requireNonNull;

import io.omnisql.base.file.Reloadable;
import io.quarkus.tls.TlsConfiguration;
import io.vertx.core.Vertx;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.SSLOptions;
import io.vertx.core.net.TrustOptions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** A named TLS configuration that is updated when its files change, without reopening the ports. Thread-safe. */
final class ReloadableCertificate {
    private final String name;
    private final Reloadable<Managers> managers;
    private final SSLOptions options;

    private record Managers(
            X509ExtendedKeyManager keys, @Nullable X509ExtendedTrustManager trust) {}

    private ReloadableCertificate(String name, TlsConfiguration first, Vertx vertx) throws Exception {
        this.name = name;
        KeyStore authorities = first.getTrustStore();
        this.managers = new Reloadable<>(
                contentOf(first),
                new Managers(keysOf(first, vertx), authorities == null ? null : trustOf(authorities)));
        var keys = new ReloadableKeys(() -> managers.get().keys);
        SSLOptions given = first.getServerSSLOptions();
        this.options = new SSLOptions()
                .setKeyCertOptions(KeyCertOptions.wrap(keys))
                .setEnabledSecureTransportProtocols(given.getEnabledSecureTransportProtocols());
        given.getEnabledCipherSuites().forEach(options::addEnabledCipherSuite);
        if (authorities != null) {
            var trust = new ReloadableTrust(() -> requireNonNull(managers.get().trust));
            options.setTrustOptions(TrustOptions.wrap(trust));
        }
    }

    /** Loads the current files. Throws {@link IllegalArgumentException} that names the missing or wrong part. */
    static ReloadableCertificate of(String name, TlsConfiguration first, Vertx vertx) {
        if (first.getKeyStoreOptions() == null) {
            throw new IllegalArgumentException(
                    "quarkus.tls." + name + ".key-store: a certificate and its key are needed");
        }
        try {
            return new ReloadableCertificate(name, first, vertx);
        } catch (Exception unusable) { // Vert.x declares Exception.
            throw new IllegalArgumentException("quarkus.tls." + name + ": " + unusable.getMessage(), unusable);
        }
    }

    /** The options for servers and clients. They stay valid when the certificate is renewed. */
    SSLOptions options() {
        return options;
    }

    boolean hasAuthorities() {
        return options.getTrustOptions() != null;
    }

    String name() {
        return name;
    }

    /** Takes the files that were read again, and returns whether they differ. Throws, and keeps the old ones, if they are unusable. */
    boolean renew(TlsConfiguration read, Vertx vertx) throws Exception {
        KeyStore authorities = read.getTrustStore();
        return managers.reload(
                contentOf(read),
                () -> new Managers(
                        keysOf(read, vertx), authorities == null ? managers.get().trust : trustOf(authorities)));
    }

    private static List<Certificate> contentOf(TlsConfiguration configuration) throws GeneralSecurityException {
        List<Certificate> found = new ArrayList<>();
        for (KeyStore store : Arrays.asList(configuration.getKeyStore(), configuration.getTrustStore())) {
            if (store != null) {
                for (String alias : Collections.list(store.aliases())) {
                    Certificate[] chain = store.getCertificateChain(alias);
                    found.addAll(chain == null ? List.of(store.getCertificate(alias)) : List.of(chain));
                }
            }
        }
        return found;
    }

    private static X509ExtendedKeyManager keysOf(TlsConfiguration configuration, Vertx vertx) throws Exception {
        KeyManager[] managers =
                configuration.getKeyStoreOptions().getKeyManagerFactory(vertx).getKeyManagers();
        return Arrays.stream(managers)
                .filter(X509ExtendedKeyManager.class::isInstance)
                .map(X509ExtendedKeyManager.class::cast)
                .findFirst()
                .orElseThrow(() -> new GeneralSecurityException("no X.509 key"));
    }

    /** The JDK's own trust manager, which also checks host names. */
    private static X509ExtendedTrustManager trustOf(KeyStore authorities) throws GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(authorities);
        for (TrustManager manager : factory.getTrustManagers()) {
            if (manager instanceof X509ExtendedTrustManager trustManager) {
                return trustManager;
            }
        }
        throw new GeneralSecurityException("no trust manager for X.509 certificates");
    }
}
