package io.omnisql.session;

import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.SSLOptions;

/**
 * TLS for client connections. It starts when the client sends an SSLRequest, or begins with the handshake.
 *
 * @param certificates the server's certificate and the CAs of client certificates; it reloads renewed certificates itself
 * @param isRequired whether unencrypted sessions are refused
 * @param clients whether all clients must present a certificate
 */
public record Encryption(SSLOptions certificates, boolean isRequired, ClientAuth clients) {}
