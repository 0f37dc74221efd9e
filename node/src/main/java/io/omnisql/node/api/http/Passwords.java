package io.omnisql.node.api.http;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.postgres.admission.ClientNetwork;
import io.omnisql.postgres.admission.PasswordAttempts;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.scram.ScramVerifier;
import io.omnisql.postgres.server.Names;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Checks passwords against the verifiers in this node's PostgreSQL. A correct password is remembered as a keyed hash, so that repeated
 * requests skip the expensive check. The hash includes the verifier, so a changed password takes effect at once. Wrong passwords are never
 * remembered, and their check takes the same time whether or not the role exists. After many wrong passwords, new ones are refused for a
 * while; remembered ones still work.
 */
final class Passwords {
    private static final int REMEMBERED_MAX = 1_024;
    private static final int SECRET_BYTES = 32;
    private static final int CHECKS_AT_ONCE = Math.max(2, Runtime.getRuntime().availableProcessors() / 2);
    private static final long TURN_SECONDS = 5;
    private static final Duration LOOKUP_MAX = Duration.ofSeconds(10);

    private final Verifiers local;
    private final Verifiers current;
    private final PasswordAttempts attempts;
    private final SecretKeySpec secret;
    /** Bounds the processor time that unauthenticated clients can use. */
    private final Semaphore steps = new Semaphore(CHECKS_AT_ONCE, true);

    private final LinkedHashSet<ByteBuffer> remembered = new LinkedHashSet<>();

    /** Returns the verifier of a role, or one that matches no password. */
    @FunctionalInterface
    interface Verifiers {
        CompletionStage<ScramVerifier> of(String role);
    }

    /** A check that precedes that of the password, and may ask other nodes. */
    @FunctionalInterface
    interface Precondition<T> {
        T check() throws RequestRefused;
    }

    /**
     * Remembers no password yet.
     *
     * @param local what this node has replayed. It confirms remembered passwords, so that a local read needs no other node
     * @param current includes every acknowledged change, so that a new password works at once on every node
     */
    Passwords(Verifiers local, Verifiers current, PasswordAttempts attempts, SecureRandom random) {
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        this.local = local;
        this.current = current;
        this.attempts = attempts;
        this.secret = new SecretKeySpec(bytes, "HmacSHA256");
    }

    /** Checks the precondition, unless {@link #login} would now refuse the client for its wrong passwords. */
    <T> T unlessPaused(BasicCredentials credentials, ClientNetwork client, Precondition<T> precondition)
            throws RequestRefused {
        if (!attempts.isPaused(client, credentials.role())) {
            return precondition.check();
        }
        if (rememberedLogin(credentials).isEmpty()) {
            throw tooManyWrongPasswords();
        }
        try {
            return precondition.check();
        } catch (RequestRefused _) {
            throw tooManyWrongPasswords(); // Another error would show that the password is right.
        }
    }

    /** The login; empty if the credentials are wrong. Blocks for PostgreSQL, and for the check of a new password. */
    Optional<Login> login(BasicCredentials credentials, ClientNetwork client) throws RequestRefused {
        Optional<Login> known = rememberedLogin(credentials);
        if (known.isPresent()) {
            return known;
        }
        if (!attempts.admit(client, credentials.role()).isZero()) {
            throw tooManyWrongPasswords();
        }
        ScramVerifier verifier = verifier(current, credentials.role());
        var login = new Login(credentials.role(), verifier.text());
        if (!matches(verifier, credentials.password()) || login.role().equals(Names.SUPERUSER)) {
            attempts.failed(client, credentials.role());
            return Optional.empty();
        }
        attempts.succeeded(client, credentials.role());
        remember(hash(login.role(), login.verifier(), credentials.password()));
        return Optional.of(login);
    }

    /** Whether the role can still log in with the same password, as far as this node has replayed. */
    CompletionStage<Boolean> isValid(Login login) {
        return local.of(login.role()).thenApply(verifier -> verifier.text().equals(login.verifier()));
    }

    private Optional<Login> rememberedLogin(BasicCredentials credentials) throws RequestRefused {
        String role = credentials.role();
        String verifier = verifier(local, role).text();
        return isRemembered(hash(role, verifier, credentials.password()))
                ? Optional.of(new Login(role, verifier))
                : Optional.empty();
    }

    private static RequestRefused tooManyWrongPasswords() {
        return new RequestRefused(SqlError.withHint(
                SqlState.TOO_MANY_CONNECTIONS,
                "too many wrong passwords for this role came from this address",
                "Try again in some seconds, with the right password."));
    }

    private static ScramVerifier verifier(Verifiers verifiers, String role) throws RequestRefused {
        try {
            return Blocking.await(verifiers.of(role), LOOKUP_MAX, "No verifier");
        } catch (IOException e) {
            throw RequestRefused.tryAgain(SqlState.CANNOT_CONNECT_NOW, "this node's PostgreSQL does not answer");
        }
    }

    private boolean matches(ScramVerifier verifier, String password) throws RequestRefused {
        try {
            if (!steps.tryAcquire(TURN_SECONDS, TimeUnit.SECONDS)) {
                throw new RequestRefused(SqlState.TOO_MANY_CONNECTIONS, "too many passwords are being checked at once");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RequestRefused(SqlState.ADMIN_SHUTDOWN, "the node is stopping");
        }
        try {
            return verifier.matches(password);
        } finally {
            steps.release();
        }
    }

    private boolean isRemembered(ByteBuffer hash) {
        synchronized (remembered) {
            return remembered.contains(hash);
        }
    }

    private void remember(ByteBuffer hash) {
        synchronized (remembered) {
            if (remembered.add(hash) && remembered.size() > REMEMBERED_MAX) {
                remembered.removeFirst();
            }
        }
    }

    private ByteBuffer hash(String... parts) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(secret);
            for (String part : parts) {
                byte[] bytes = part.getBytes(StandardCharsets.UTF_8);
                mac.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, bytes.length));
                mac.update(bytes);
            }
            return ByteBuffer.wrap(mac.doFinal());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Every Java platform has HmacSHA256", e);
        }
    }
}
