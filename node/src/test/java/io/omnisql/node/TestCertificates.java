package io.omnisql.node;

import io.smallrye.certs.CertificateGenerator;
import io.smallrye.certs.CertificateRequest;
import io.smallrye.certs.Format;
import io.smallrye.certs.PemCertificateFiles;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Self-signed certificates. The tests of a class share them, because a new key takes seconds. */
public final class TestCertificates {
    private static final Map<Path, PemCertificateFiles> GENERATED = new HashMap<>();

    private TestCertificates() {}

    /** Returns the certificate with the request's name in this folder. The first call generates it. */
    public static synchronized PemCertificateFiles get(Path folder, CertificateRequest request) throws Exception {
        Path key = folder.resolve(request.name());
        PemCertificateFiles files = GENERATED.get(key);
        if (files == null) {
            files = (PemCertificateFiles) new CertificateGenerator(folder, true)
                    .generate(request.withFormat(Format.PEM))
                    .getFirst();
            GENERATED.put(key, files);
        }
        return files;
    }
}
