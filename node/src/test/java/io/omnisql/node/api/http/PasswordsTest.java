package io.omnisql.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.postgres.admission.ClientNetwork;
import io.omnisql.postgres.admission.PasswordAttempts;
import io.omnisql.postgres.scram.ScramVerifier;
import io.omnisql.postgres.server.Names;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PasswordsTest {
    private static final ClientNetwork CLIENT = ClientNetwork.of("192.0.2.1");

    private final Map<String, ScramVerifier> verifiers = new HashMap<>();
    private final Passwords passwords =
            new Passwords(this::stored, this::stored, new PasswordAttempts(), new SecureRandom());

    private CompletionStage<ScramVerifier> stored(String role) {
        return CompletableFuture.completedFuture(verifiers.getOrDefault(role, ScramVerifier.mock(new byte[1], role)));
    }

    private static ScramVerifier verifier(String password) {
        return ScramVerifier.of(password, new byte[16]);
    }

    private boolean canLogIn(String role, String password) throws RequestRefused {
        return passwords.login(new BasicCredentials(role, password), CLIENT).isPresent();
    }

    @Test
    void usesAChangedPasswordImmediately() throws RequestRefused {
        verifiers.put("somebody", verifier("old"));
        assertThat(canLogIn("somebody", "old")).isTrue();

        verifiers.put("somebody", verifier("new"));

        assertThat(canLogIn("somebody", "old")).isFalse();
        assertThat(canLogIn("somebody", "new")).isTrue();
    }

    @Test
    void asksTheClusterOnlyAboutAPasswordThatItDoesNotKnow() throws RequestRefused {
        var questions = new AtomicInteger();
        Passwords.Verifiers current = _ -> {
            questions.incrementAndGet();
            return CompletableFuture.completedFuture(verifier("new"));
        };
        var follower = new Passwords(this::stored, current, new PasswordAttempts(), new SecureRandom());

        assertThat(follower.login(new BasicCredentials("somebody", "new"), CLIENT))
                .as("before the replay")
                .isPresent();
        verifiers.put("somebody", verifier("new"));
        assertThat(follower.login(new BasicCredentials("somebody", "new"), CLIENT))
                .isPresent();

        assertThat(questions).hasValue(1);
    }

    @Test
    void cachesPasswordsPerRole() throws RequestRefused {
        verifiers.put("a", verifier("secret-a"));
        verifiers.put("b", verifier("secret-b"));
        assertThat(canLogIn("a", "secret-a")).isTrue();

        assertThat(canLogIn("b", "secret-a")).isFalse();
        assertThat(canLogIn("nobody", "secret-a")).isFalse();
    }

    @Test
    void refusesTheSuperuserEvenIfItHasAPassword() throws RequestRefused {
        verifiers.put(Names.SUPERUSER, verifier("secret"));

        assertThat(canLogIn(Names.SUPERUSER, "secret")).isFalse();
    }

    @Test
    void reportsAnUnavailableDatabase() {
        Passwords.Verifiers failing = _ -> CompletableFuture.failedFuture(new IOException("no answer"));
        var broken = new Passwords(failing, failing, new PasswordAttempts(), new SecureRandom());

        assertThatThrownBy(() -> broken.login(new BasicCredentials("a", "b"), CLIENT))
                .isInstanceOf(RequestRefused.class);
    }

    @Test
    void manyWrongPasswordsDoNotAffectAKnownPassword() throws RequestRefused {
        verifiers.put("somebody", verifier("secret"));
        assertThat(canLogIn("somebody", "secret")).isTrue();
        for (int i = 0; i < 10; i++) {
            assertThat(canLogIn("somebody", "wrong" + i)).isFalse();
        }

        assertThatThrownBy(() -> canLogIn("somebody", "wrong"))
                .isInstanceOf(RequestRefused.class)
                .hasMessageContaining("too many wrong passwords");

        assertThat(canLogIn("somebody", "secret")).isTrue();
        var elsewhere = ClientNetwork.of("192.0.2.2");
        assertThat(passwords.login(new BasicCredentials("somebody", "wrong"), elsewhere))
                .isEmpty();
    }

    @Test
    void pausedClientCausesLookupsOnlyWithAKnownPassword() throws RequestRefused {
        var attempts = new PasswordAttempts();
        var guarded = new Passwords(this::stored, this::stored, attempts, new SecureRandom());
        var right = new BasicCredentials("somebody", "secret");
        var wrong = new BasicCredentials("somebody", "wrong");
        var lookups = new AtomicInteger();
        Passwords.Precondition<Integer> rejection = () -> {
            throw new RequestRefused("28000", "rejected");
        };
        verifiers.put("somebody", verifier("secret"));
        assertThat(guarded.login(right, CLIENT)).isPresent();
        assertThatThrownBy(() -> guarded.unlessPaused(wrong, CLIENT, rejection)).hasMessageContaining("rejected");

        for (int i = 0; i < 20; i++) {
            attempts.failed(CLIENT, "somebody");
        }

        assertThatThrownBy(() -> guarded.unlessPaused(wrong, CLIENT, lookups::incrementAndGet))
                .hasMessageContaining("too many wrong passwords");
        assertThatThrownBy(() -> guarded.unlessPaused(right, CLIENT, rejection))
                .hasMessageContaining("too many wrong passwords");
        assertThat(guarded.unlessPaused(right, CLIENT, lookups::incrementAndGet))
                .isEqualTo(1);
    }

    @Test
    void refusesHalfOfASurrogatePair() {
        assertThat(BasicCredentials.of("a" + Character.MIN_HIGH_SURROGATE, "b")).isEmpty();
        assertThat(BasicCredentials.of("a", "b" + Character.MIN_LOW_SURROGATE)).isEmpty();
        assertThat(BasicCredentials.of("a" + Character.toString(0x1F600), "b")).isPresent();
    }

    private static Optional<BasicCredentials> parsed(@Nullable String header) {
        return BasicCredentials.parse(header);
    }

    private static String basic(String text) {
        return "Basic " + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void readsCredentialsWithColonsAndUmlauts() {
        assertThat(parsed(basic("röle:pass:word"))).contains(new BasicCredentials("röle", "pass:word"));
        assertThat(parsed(basic("a:b").replace("Basic", "basic"))).contains(new BasicCredentials("a", "b"));
    }

    @Test
    void ignoresOtherAuthorizationHeaders() {
        assertThat(parsed(null)).isEmpty();
        assertThat(parsed("Bearer abc")).isEmpty();
        assertThat(parsed("Basic !!!")).isEmpty();
        assertThat(parsed(basic("nocolon"))).isEmpty();
        assertThat(parsed(basic("a:"))).isEmpty();
        assertThat(parsed(basic(":b"))).isEmpty();
        assertThat(parsed(basic("a:b\0"))).isEmpty();
        assertThat(parsed(basic("r".repeat(64) + ":b"))).isEmpty();
        assertThat(parsed("Basic " + Base64.getEncoder().encodeToString(new byte[] {(byte) 0xFF, ':', 'x'})))
                .isEmpty();
    }

    @Test
    void doesNotShowThePassword() {
        assertThat(new BasicCredentials("a", "secret").toString()).doesNotContain("secret");
    }
}
