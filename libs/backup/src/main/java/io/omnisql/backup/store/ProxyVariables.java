package io.omnisql.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URLDecoder;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hc.client5.http.impl.auth.CredentialsProviderBuilder;
import org.apache.hc.client5.http.impl.routing.DefaultProxyRoutePlanner;
import org.apache.hc.core5.http.HttpHost;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/**
 * Chooses the proxy of an S3 server by the usual variables, as OpenDAL does for the other stores. The SDK alone would ignore
 * {@code HTTPS_PROXY} and {@code ALL_PROXY}, and the domains and networks in {@code NO_PROXY}. It also refuses an underscore in the
 * proxy's name, and a password that is not escaped.
 */
final class ProxyVariables {
    private static final Pattern URL = Pattern.compile(
            "(?i)(https?)://(?:([^\\s:]*)(?::(\\S*))?@)?(\\[[\\p{XDigit}:.]+]|[\\w.-]+)(?::(\\d{1,5})?)?(?:/\\S*)?");

    private ProxyVariables() {}

    /** A proxy and the login there. */
    record Proxy(HttpHost address, @Nullable String user, String password) {
        @Override
        public String toString() {
            return address.toHostString();
        }
    }

    /** Makes the variables decide the route of these connections. Throws {@link IllegalArgumentException} if the proxy's URL is malformed. */
    static void configure(Apache5HttpClient.Builder connections, S3Endpoint endpoint, Map<String, String> environment) {
        connections.proxyConfiguration(ProxyConfiguration.builder()
                .useEnvironmentVariableValues(false)
                .useSystemPropertyValues(false)
                .build());
        forEndpoint(endpoint, environment).ifPresent(proxy -> {
            connections.httpRoutePlanner(new DefaultProxyRoutePlanner(proxy.address));
            if (proxy.user != null) {
                connections.credentialsProvider(CredentialsProviderBuilder.create()
                        .add(proxy.address, proxy.user, proxy.password.toCharArray())
                        .build());
            }
        });
    }

    /** Empty if the connection is direct. */
    static Optional<Proxy> forEndpoint(S3Endpoint endpoint, Map<String, String> environment) {
        boolean isDirect = Stream.of(variable("no", environment).orElse("").split(","))
                .anyMatch(entry -> covers(entry.strip().toLowerCase(Locale.ROOT), endpoint.host()));
        return variable(endpoint.scheme(), environment)
                .or(() -> variable("all", environment))
                .filter(_ -> !isDirect)
                .map(url -> parse(url.contains("://") ? url : "http://" + url));
    }

    private static Optional<String> variable(String prefix, Map<String, String> environment) {
        String name = prefix + "_proxy";
        return Optional.ofNullable(environment.getOrDefault(name.toUpperCase(Locale.ROOT), environment.get(name)))
                .filter(value -> !value.isBlank());
    }

    private static Proxy parse(String url) {
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) { // The URL may have a password.
            throw new IllegalArgumentException(
                    "the URL of the proxy is malformed, or has another scheme than http:// or https://");
        }
        int usualPort = parts.group(1).equalsIgnoreCase("https") ? 443 : 80;
        int port = parts.group(5) == null ? usualPort : Integer.parseInt(parts.group(5));
        return new Proxy(
                new HttpHost(parts.group(1), parts.group(4).replaceAll("[\\[\\]]", ""), port),
                parts.group(2) == null ? null : unescaped(parts.group(2)),
                unescaped(Objects.requireNonNullElse(parts.group(3), "")));
    }

    /** A plus, and a percent sign without its digits, stand for themselves. */
    private static String unescaped(String text) {
        return URLDecoder.decode(text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), UTF_8);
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
