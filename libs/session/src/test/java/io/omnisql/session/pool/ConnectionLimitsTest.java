package io.omnisql.session.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.SessionList;
import io.omnisql.session.pool.ConnectionLimits.Limits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ConnectionLimitsTest {
    private static final Limits LIMITS = new Limits("role", "1", 5, "database", -1, "1");

    private final List<CompletableFuture<SessionList>> listings = new ArrayList<>();
    private final ConnectionLimits limits = new ConnectionLimits(() -> {
        listings.add(new CompletableFuture<>());
        return listings.getLast();
    });

    @Test
    void loginsDuringAListingShareTheNextEvenIfThatOneFails() {
        var first = limits.refusal(this, LIMITS);
        var later = List.of(limits.refusal(this, LIMITS), limits.refusal(this, LIMITS));
        assertThat(listings).hasSize(1);

        listings.getFirst().completeExceptionally(new IOException("no answer"));
        assertThat(first).isCompletedExceptionally();
        assertThat(later).allSatisfy(login -> assertThat(login).isNotDone());
        listings.getLast().complete(new SessionList(List.of(), List.of()));

        assertThat(later).allSatisfy(login -> assertThat(login).isCompletedWithValue(Optional.empty()));
        assertThat(listings).hasSize(2);
    }
}
