package io.omnisql.postgres.admission;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import java.net.InetAddress;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes requests of programs on this machine from those of a web page whose host name resolves to the loopback address (DNS
 * rebinding). A browser sends the page's host name in the Host header. An attacker cannot use an IP address or {@code localhost} as that
 * name.
 */
public final class RequestedHost {
    private static final String LOCALHOST = "localhost";
    private static final int MISDIRECTED = 421;

    private RequestedHost() {}

    /** Whether this request arrived over the loopback address and may come from a web page of another host. */
    public static boolean isForeign(HttpServerRequest request) {
        HostAndPort named = request.authority();
        return isLoopback(request.connection().localAddress().hostAddress())
                && isForeign(named == null ? null : named.host());
    }

    static boolean isForeign(@Nullable String host) {
        if (host == null || host.isEmpty()) {
            return false; // Browsers always send one.
        }
        String name = host.toLowerCase(Locale.ROOT);
        return !name.equals(LOCALHOST) && !name.endsWith("." + LOCALHOST) && !isAddress(name);
    }

    /** Answers a foreign request with 421. */
    public static void refuse(HttpServerRequest request) {
        request.response()
                .setStatusCode(MISDIRECTED)
                .putHeader("Content-Type", "text/plain")
                .end("Use an IP address or localhost as the host of requests over the loopback interface.\n");
    }

    private static boolean isAddress(String host) {
        try {
            InetAddress _ = InetAddress.ofLiteral(host);
            return true;
        } catch (IllegalArgumentException name) {
            return false;
        }
    }

    private static boolean isLoopback(@Nullable String address) {
        return address != null && InetAddress.ofLiteral(address).isLoopbackAddress();
    }
}
