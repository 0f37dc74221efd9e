package io.omnisql.node.api.join;

import io.omnisql.admin.join.Credentials;
import io.omnisql.base.file.TextFile;
import io.omnisql.certificates.CertificateFolder;
import io.omnisql.certificates.CertificateReader;
import io.omnisql.certificates.KeyedCertificate;
import io.omnisql.certificates.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The files that a new machine gets, and the keys of the settings that it should have too. */
public record ClusterSecrets(
        CertificateFolder certificates,
        Path peerSecretFile,
        Path adminTokenFile,
        Path passwordFile,
        List<String> sharedSettings) {
    String fingerprint() throws IOException {
        return CertificateReader.fingerprint(certificates.authority().certificate());
    }

    Credentials read() throws IOException {
        KeyedCertificate authority = certificates.authority();
        return new Credentials(
                Pem.text(authority.chain()),
                Pem.text(authority.key()),
                Files.readString(peerSecretFile),
                TextFile.read(adminTokenFile),
                TextFile.read(passwordFile),
                sharedSettings);
    }
}
