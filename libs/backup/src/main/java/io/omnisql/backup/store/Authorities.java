package io.omnisql.backup.store;

import io.omnisql.base.file.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** The certificate authorities that may sign the certificate of a store. */
record Authorities(List<Certificate> certificates) {
    /** Throws {@link IllegalArgumentException} unless the file has certificates in PEM. */
    static Authorities read(Path file) {
        try {
            var content = new ByteArrayInputStream(TextFile.read(file).getBytes(StandardCharsets.UTF_8));
            List<Certificate> found =
                    List.copyOf(CertificateFactory.getInstance("X.509").generateCertificates(content));
            if (found.isEmpty()) {
                throw new IOException("it is empty");
            }
            return new Authorities(found);
        } catch (IOException | CertificateException e) {
            throw new IllegalArgumentException(
                    "the authority-file " + file + " must have certificates in PEM: " + e, e);
        }
    }

    /** They trust these authorities and no others. */
    TrustManager[] trustManagers() {
        try {
            var trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (Certificate certificate : certificates) {
                trusted.setCertificateEntry(Integer.toString(trusted.size()), certificate);
            }
            var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(trusted);
            return factory.getTrustManagers();
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("Every JDK has a key store in memory", e);
        }
    }
}
