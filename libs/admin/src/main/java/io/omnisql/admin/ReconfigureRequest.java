package io.omnisql.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** All members of the configuration that should follow the expected one. Null quorums are majorities. Any member accepts it. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ReconfigureRequest(
        long expectedConfigurationId,
        List<Member> members,
        @Nullable Integer prepareQuorum,
        @Nullable Integer acceptQuorum) {
    public ReconfigureRequest {
        members = List.copyOf(Objects.requireNonNull(members, "members"));
    }

    /** A request whose quorums are majorities. */
    public static ReconfigureRequest withMajorities(long expectedConfigurationId, List<Member> members) {
        return new ReconfigureRequest(expectedConfigurationId, members, null, null);
    }
}
