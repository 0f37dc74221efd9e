package io.omnisql.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/**
 * Chooses the proxy of an S3 server by the usual variables, as OpenDAL does for the other stores. The SDK alone would ignore
 * {@code HTTPS_PROXY} and {@code ALL_PROXY}, and the domains and networks in {@code NO_PROXY}.
 */
final class ProxyVariables {
    private ProxyVariables() {}

    /** Throws {@link IllegalArgumentException} if the proxy's URL is malformed. */
    static ProxyConfiguration forEndpoint(S3Endpoint endpoint, Map<String, String> environment) {
        var proxy =
                ProxyConfiguration.builder().useEnvironmentVariableValues(false).useSystemPropertyValues(false);
        boolean isDirect = Stream.of(variable("no", environment).orElse("").split(","))
                .anyMatch(entry -> covers(entry.strip().toLowerCase(Locale.ROOT), endpoint.host()));
        variable(endpoint.scheme(), environment)
                .or(() -> variable("all", environment))
                .filter(_ -> !isDirect)
                .ifPresent(url -> use(url.contains("://") ? url : "http://" + url, proxy));
        return proxy.build();
    }

    private static Optional<String> variable(String prefix, Map<String, String> environment) {
        String name = prefix + "_proxy";
        return Optional.ofNullable(environment.getOrDefault(name.toUpperCase(Locale.ROOT), environment.get(name)))
                .filter(value -> !value.isBlank());
    }

    private static void use(String text, ProxyConfiguration.Builder proxy) {
        try {
            URI url = new URI(text).parseServerAuthority();
            int usualPort = "https".equals(url.getScheme()) ? 443 : 80;
            proxy.endpoint(new URI(
                    url.getScheme(),
                    null,
                    url.getHost(),
                    url.getPort() < 0 ? usualPort : url.getPort(),
                    null,
                    null,
                    null));
            if (url.getRawUserInfo() != null) {
                String[] login = url.getRawUserInfo().replace("+", "%2B").split(":", 2);
                proxy.username(URLDecoder.decode(login[0], UTF_8))
                        .password(login.length < 2 ? "" : URLDecoder.decode(login[1], UTF_8));
            }
        } catch (URISyntaxException e) { // Its message would show the password.
            throw new IllegalArgumentException("the URL of the proxy is malformed: " + e.getReason());
        }
    }

    /** An entry is {@code *}, a domain with its subdomains, an address, or a network such as {@code 10.0.0.0/8}. */
    private static boolean covers(String entry, String host) {
        String[] network = entry.split("/", 2);
        Optional<byte[]> own = address(host);
        if (own.isEmpty()) {
            String domain = entry.replaceFirst("^\\.", "");
            return entry.equals("*") || (!domain.isEmpty() && ("." + host).endsWith("." + domain));
        }
        int bits = own.get().length * Byte.SIZE;
        int prefix = network.length == 2 && network[1].matches("\\d{1,3}") ? Integer.parseInt(network[1]) : bits;
        return entry.equals("*")
                || address(network[0])
                        .filter(other -> other.length == own.get().length)
                        .map(other -> new BigInteger(1, other).xor(new BigInteger(1, own.get())))
                        .filter(difference -> difference.bitLength() <= bits - prefix)
                        .isPresent();
    }

    private static Optional<byte[]> address(String text) {
        try {
            return Optional.of(InetAddress.ofLiteral(text).getAddress());
        } catch (IllegalArgumentException isName) {
            return Optional.empty();
        }
    }
}
