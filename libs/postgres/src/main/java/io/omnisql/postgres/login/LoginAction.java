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

    /** Do the TLS handshake, and then wait for more bytes. */
    record StartTls() implements LoginAction {}

    /** Cancel the statement of the session with this key, and close the connection without an answer. */
    record Cancel(CancelKey key) implements LoginAction {}

    /** Apply the server's own rules to the startup parameters. If they pass, call {@link LoginMachine#admit}. */
    record Check(Map<String, String> parameters) implements LoginAction {}

    /** There were many wrong passwords. Call {@link LoginMachine#admit} again after this time. */
    record Delay(Duration time) implements LoginAction {}

    /** Call {@link LoginMachine#challenge} with the role's verifier, or with a mock one if the role cannot log in. */
    record FindVerifier(String role) implements LoginAction {}

    /** The client is authenticated. Its session sends AuthenticationOk, and gets the bytes that followed the login. */
    record Open(String role, Buffer unread) implements LoginAction {}

    /** Send this error as FATAL, and close the connection. */
    record Refuse(SqlError error) implements LoginAction {}
}
