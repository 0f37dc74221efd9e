package io.omnisql.postgres.login;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Map;

/** What a {@link LoginMachine} asks its server to do next. */
public sealed interface LoginAction {
    /** Wait for more bytes, or for the result of an earlier action. */
    record Wait() implements LoginAction {}

    /** Do the TLS handshake, which begins with these bytes if the client uses direct TLS. Then wait for more bytes. */
    record StartTls(Buffer received) implements LoginAction {}

    /** Cancel the statement of the session with this key, and close the connection without an answer. */
    record Cancel(CancelKey key) implements LoginAction {}

    /** Apply the server's own checks to the startup parameters. If they pass, call {@link LoginMachine#authorize}. */
    record Check(String role, Map<String, String> parameters) implements LoginAction {}

    /** There were many wrong passwords. Call {@link LoginMachine#admit} after this time. */
    record Delay(Duration time) implements LoginAction {}

    /** Look up the role. Call {@link LoginMachine#challenge} with its verifier, or with a mock one if it has no valid password. */
    record FindVerifier(String role) implements LoginAction {}

    /**
     * The client is authenticated, but the role of a certificate may not exist or lack LOGIN. Its session sends AuthenticationOk, and gets
     * the bytes that followed the login.
     */
    record Open(String role, Buffer unread) implements LoginAction {}

    /** Send this error as FATAL, and close the connection. */
    record Refuse(SqlError error) implements LoginAction {}
}
