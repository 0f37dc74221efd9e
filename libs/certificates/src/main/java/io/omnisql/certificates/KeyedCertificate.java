package io.omnisql.certificates;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A certificate with its private key.
 *
 * @param chain the certificate, followed by its intermediate certificates
 */
public record KeyedCertificate(List<X509Certificate> chain, PrivateKey key) {
    private static final byte[] SAMPLE = {1, 2, 3};

    /** Keeps a copy. */
    public KeyedCertificate {
        chain = List.copyOf(chain);
    }

    /** Parses a certificate chain and a key, both in PEM. Fails if the key does not match the certificate. */
    public static KeyedCertificate of(String chain, String key) throws InvalidCertificateException {
        var read = new KeyedCertificate(Pem.certificates(chain), Pem.key(key));
        if (!read.isPair()) {
            throw new InvalidCertificateException("the key does not belong to the certificate");
        }
        return read;
    }

    /** The first certificate of the chain. */
    public X509Certificate certificate() {
        return chain.getFirst();
    }

    private boolean isPair() {
        PublicKey open = certificate().getPublicKey();
        String algorithm = switch (open.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            default -> open.getAlgorithm();
        };
        try {
            var signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(SAMPLE);
            byte[] signed = signature.sign();
            signature.initVerify(open);
            signature.update(SAMPLE);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false; // The key has another algorithm.
        }
    }

    @Override
    public String toString() {
        return "KeyedCertificate[…]"; // The key must not reach a log.
    }
}
