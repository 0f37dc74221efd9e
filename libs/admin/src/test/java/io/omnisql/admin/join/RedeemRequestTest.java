package io.omnisql.admin.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RedeemRequestTest {
    private static final ClusterMembership MEMBERS = new ClusterMembership(
            2,
            3,
            List.of(new Member(1, UUID.randomUUID(), "a:7000", 0), new Member(2, UUID.randomUUID(), "b:7000", 0)),
            2,
            2);

    @Test
    void addressOfMemberIsFreeOnlyForItsReplacement() {
        assertThat(objection("c:7000", null)).isEmpty();
        assertThat(objection("b:7000", null)).contains("add --replace 2");
        assertThat(objection("b:7000", 2L)).isEmpty();
    }

    @Test
    void onlyAnotherMemberCanBeReplaced() {
        assertThat(objection("c:7000", 9L)).contains("no member has the id 9");
        assertThat(objection("c:7000", 1L)).contains("cannot replace itself");
    }

    private static String objection(String address, @Nullable Long replace) {
        return new RedeemRequest(null, address, "amd64", replace)
                .objection(MEMBERS, 1)
                .orElse("");
    }
}
