package io.omnisql.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.base.settings.PostgresVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberStatesTest {
    private static final Installation OLD = new Installation(PostgresVersion.V17, null);

    /** A dash is a member that does not answer. */
    private static MemberStates states(int prepareQuorum, String... votes) {
        List<Member> members = LongStream.rangeClosed(1, votes.length)
                .mapToObj(id -> new Member(id, new UUID(0, id), "127.0.0.1:" + id, 0))
                .toList();
        var configuration =
                new ClusterMembership(1, votes.length + 1L, members, prepareQuorum, votes.length + 1 - prepareQuorum);
        var attempt = new Attempt(
                new UUID(1, 1),
                1,
                new UUID(2, 2),
                configuration,
                1,
                new Installation(PostgresVersion.V18, null),
                null,
                1,
                false);
        Map<Long, MemberState> states = new HashMap<>();
        for (int i = 0; i < votes.length; i++) {
            if (!votes[i].equals("-")) {
                states.put(
                        i + 1L,
                        new MemberState(
                                attempt,
                                OLD,
                                votes[i].equals("ALONE") ? Stage.REVERTED : Stage.UPGRADED,
                                Vote.valueOf(votes[i]),
                                1,
                                null,
                                false,
                                null));
            }
        }
        return new MemberStates(attempt, states, false);
    }

    @ParameterizedTest
    @CsvSource({
        "1, BACK, true, false",
        "1, KEEP, false, true",
        "2, BACK BACK -, true, false",
        "2, BACK BACK KEEP, true, false",
        "2, BACK KEEP -, false, false",
        "2, ALONE WRITTEN WRITTEN, false, true",
        "2, ALONE NONE NONE, false, false",
        "2, ALONE BACK -, true, false",
        "2, BACK KEEP FINISH, false, true",
        "2, BACK WRITTEN -, false, true",
        "2, FINISH NONE NONE, false, false",
        "4, BACK BACK BACK - -, false, false",
        "4, BACK BACK BACK KEEP KEEP, false, true"
    })
    void onlyAPrepareQuorumWithoutWritesGoesBack(int prepareQuorum, String votes, boolean isGivenUp, boolean isKept) {
        MemberStates states = states(prepareQuorum, votes.split(" ", -1));

        assertThat(states.isGivenUp()).isEqualTo(isGivenUp);
        assertThat(states.isKept()).isEqualTo(isKept);
    }

    @ParameterizedTest
    @CsvSource({"NONE - -, true, false", "NONE NONE -, false, false", "NONE NONE -, true, true"})
    void sourceGetsOldDataOnlyFromAnotherMemberThatHadThem(String votes, boolean hadData, boolean expected) {
        MemberStates states = states(2, votes.split(" ", -1));
        states.states().replaceAll((_, state) -> state.sealed(new MemberState.LogEnd(1, 1, 1, hadData)));

        assertThat(states.hasOldDataBesideSource()).isEqualTo(expected);
    }
}
