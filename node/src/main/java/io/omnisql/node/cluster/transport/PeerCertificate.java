package io.omnisql.node.cluster.transport;

import io.vertx.core.net.NetSocket;
import java.net.InetAddress;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The hosts that the peer's certificate names. TLS has already verified the certificate authority, but the same authority may also
 * issue certificates to others than the nodes of this cluster.
 *
 * @param hosts DNS names, possibly with a wildcard as the first label, and IP addresses, in lower case
 */
record PeerCertificate(List<String> hosts) {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;
    private static final Pattern IP = Pattern.compile("[0-9.]+|\\[?[0-9a-f.]*:[0-9a-f:.]*]?");

    /** The certificate of the other side; null when the connection is not encrypted. */
    static @Nullable PeerCertificate shownOn(NetSocket socket) {
        SSLSession session = socket.sslSession();
        if (session == null) {
            return null;
        }
        try {
            Certificate[] chain = session.getPeerCertificates();
            return chain.length > 0 && chain[0] instanceof X509Certificate certificate
                    ? of(certificate)
                    : new PeerCertificate(List.of());
        } catch (SSLPeerUnverifiedException none) {
            return new PeerCertificate(List.of());
        }
    }

    static PeerCertificate of(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return naming(
                    names == null
                            ? List.of()
                            : names.stream().flatMap(PeerCertificate::host).toList());
        } catch (CertificateParsingException unreadable) {
            return new PeerCertificate(List.of());
        }
    }

    /** Creates a certificate that names these hosts, in any spelling. */
    static PeerCertificate naming(List<String> hosts) {
        return new PeerCertificate(hosts.stream().map(PeerCertificate::normal).toList());
    }

    private static Stream<String> host(List<?> name) {
        return name.getFirst() instanceof Integer kind && (kind == DNS_NAME || kind == IP_ADDRESS)
                ? Stream.of(String.valueOf(name.get(1)))
                : Stream.empty();
    }

    /** Whether the certificate names this host, by the rules of HTTPS (RFC 6125): a wildcard stands for exactly one label. */
    boolean names(String host) {
        String wanted = normal(host);
        int dot = wanted.indexOf('.');
        boolean mayBeStarred = dot > 0 && !IP.matcher(wanted).matches();
        return hosts.contains(wanted) || (mayBeStarred && hosts.contains("*" + wanted.substring(dot)));
    }

    /** Whether the certificate names at least one of these hosts. */
    boolean namesOneOf(Collection<String> others) {
        return others.stream().anyMatch(this::names);
    }

    /** Converts a host to its normal form, because an IP address has several spellings. Makes no DNS lookup. */
    private static String normal(String host) {
        String lower = host.toLowerCase(Locale.ROOT);
        if (!IP.matcher(lower).matches()) {
            return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
        }
        try {
            return InetAddress.ofLiteral(lower.replaceAll("[\\[\\]]", "")).getHostAddress();
        } catch (IllegalArgumentException none) {
            return lower;
        }
    }
}
