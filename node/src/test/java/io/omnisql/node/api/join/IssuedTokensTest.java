package io.omnisql.node.api.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.join.JoinToken;
import io.omnisql.node.api.join.IssuedTokens.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IssuedTokensTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final Instant END = NOW.plusSeconds(60);

    private final JoinToken token = newToken();
    private final UUID attempt = UUID.randomUUID();
    private final Path file;
    private final IssuedTokens tokens;

    IssuedTokensTest(@TempDir Path folder) throws IOException {
        file = folder.resolve("tokens");
        tokens = new IssuedTokens(file);
        assertThat(tokens.add(token, END, NOW)).isTrue();
    }

    @Test
    void usedTokenAdmitsOnlyItsAttemptAlsoAfterRestart() throws IOException {
        assertThat(tokens.use(token, attempt, NOW)).isEqualTo(Verdict.VALID);

        var restarted = new IssuedTokens(file);
        assertThat(restarted.check(token, null, NOW)).isEqualTo(Verdict.USED);
        assertThat(restarted.use(token, UUID.randomUUID(), NOW)).isEqualTo(Verdict.USED);
        assertThat(restarted.use(token, attempt, NOW)).isEqualTo(Verdict.VALID);
        assertThat(restarted.use(token, attempt, END)).isEqualTo(Verdict.EXPIRED);
        assertThat(file).content().doesNotContain(token.secret(), attempt.toString());
    }

    @Test
    void checksAndRefusalsChangeNothing() throws IOException {
        String before = Files.readString(file);

        assertThat(tokens.check(token, attempt, NOW)).isEqualTo(Verdict.VALID);
        assertThat(tokens.use(newToken(), attempt, NOW)).isEqualTo(Verdict.UNKNOWN);
        assertThat(tokens.use(token, attempt, END)).isEqualTo(Verdict.EXPIRED);
        assertThat(file).hasContent(before);
    }

    @Test
    void oneOfManyConcurrentAttemptsWins() throws InterruptedException {
        Callable<Verdict> use = () -> tokens.use(token, UUID.randomUUID(), NOW);
        try (var threads = Executors.newFixedThreadPool(8)) {
            assertThat(threads.invokeAll(Collections.nCopies(8, use)).stream().map(Future::resultNow))
                    .containsOnlyOnce(Verdict.VALID);
        }
    }

    @Test
    void deletingTheFileRevokesTheTokens() throws IOException {
        Files.delete(file);
        assertThat(tokens.use(token, attempt, NOW)).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void onlyExpiredTokensMakeRoom() throws IOException {
        for (int i = 1; i < IssuedTokens.TOKENS_MAX; i++) {
            assertThat(tokens.add(newToken(), END, NOW)).isTrue();
        }
        assertThat(tokens.add(newToken(), END, NOW)).isFalse();
        assertThat(tokens.add(newToken(), END.plusSeconds(1), END)).isTrue();
    }

    private static JoinToken newToken() {
        return JoinToken.random("a".repeat(64));
    }
}
