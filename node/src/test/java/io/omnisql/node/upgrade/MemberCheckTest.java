package io.omnisql.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.base.settings.PostgresVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberCheckTest {
    private static final Installation TARGET = new Installation(PostgresVersion.V18, null);

    @Test
    void closeEndsARunningCheckAndBeginsNoOther(@TempDir Path folder) throws IOException {
        var checker = new CompletableFuture<Thread>();
        var check = new MemberCheck(new OneMember(folder, Map.of()) {
            @Override
            public Optional<Running> running() {
                checker.complete(Thread.currentThread());
                while (!Thread.currentThread().isInterrupted()) {
                    LockSupport.park();
                }
                return Optional.empty();
            }
        });
        assertThat(check.poll(OneMember.attempt(TARGET))).isNull();
        assertThat(checker).succeedsWithin(Duration.ofMinutes(1));

        check.close();

        assertThat(checker.join().isAlive()).isFalse();
        assertThat(check.poll(OneMember.attempt(TARGET))).containsExactly("it is stopping");
    }
}
