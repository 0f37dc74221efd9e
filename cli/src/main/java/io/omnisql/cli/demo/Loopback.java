package io.omnisql.cli.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.omnisql.admin.client.Json;
import io.omnisql.admin.client.Transport;
import io.omnisql.admin.client.UrlTransport;
import io.omnisql.cli.cluster.LocalPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Addresses on this machine, and questions to servers that may not run. */
final class Loopback {
    static final String HOST = "127.0.0.1";

    /** A paused server accepts connections, but never answers. */
    static final Duration ANSWER_MAX = Duration.ofSeconds(3);

    private Loopback() {}

    static String address(int port) {
        return HOST + ":" + port;
    }

    static String http(int port) {
        return "http://" + address(port);
    }

    /** A URI for libpq without the password. */
    static String postgres(LocalPorts ports) {
        return "postgresql://app@" + address(ports.sql()) + "/omnisql";
    }

    static String postgres(LocalPorts ports, String password) {
        String encoded = URLEncoder.encode(password, UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace("%7E", "~");
        return postgres(ports).replace("@", ":" + encoded + "@");
    }

    /** Fails if another program listens on one of the ports that this server needs. */
    static void checkFree(String server, int... ports) {
        for (int port : ports) {
            if (isOpen(port)) {
                throw Caller.failure("port " + port + ", which " + server + " needs, is in use by another program."
                        + " Stop that program, or give a new cluster other ports with --port-offset 100");
            }
        }
    }

    static boolean isOpen(int port) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.ofLiteral(HOST), port), (int) ANSWER_MAX.toMillis());
            return true;
        } catch (IOException closed) {
            return false;
        }
    }

    /** The JSON of a route that needs no token, with any HTTP status. Without an answer, all its fields are missing. */
    static JsonNode get(int port, String route) {
        try {
            Transport.Response response = new UrlTransport(null)
                    .send(URI.create(http(port) + route), Map.of("Accept", "application/json"), null, ANSWER_MAX);
            return Json.parse(response.body()).orElse(MissingNode.getInstance());
        } catch (IOException noAnswer) {
            return MissingNode.getInstance();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Caller.failure("interrupted");
        }
    }
}
