package io.omnisql.operator.plan.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.ClusterViews;
import io.omnisql.operator.plan.model.StatusContext;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MembersSpreadTest {
    /** One letter for each pod; ? if its place is unknown. */
    private static Map<String, String> places(String letters) {
        Map<String, String> places = new HashMap<>();
        for (int ordinal = 0; ordinal < letters.length(); ordinal++) {
            if (letters.charAt(ordinal) != '?') {
                places.put(ClusterViews.pod(ordinal, null).name(), letters.substring(ordinal, ordinal + 1));
            }
        }
        return places;
    }

    @ParameterizedTest(name = "machines {0}, zones {1}")
    @CsvSource(delimiter = '|', textBlock = """
            a     | ?     | absent
            abc   | xyz   | absent
            aabbc | xxyyz | absent
            abcd? | wxyz? | absent
            aab   | xxy   | False MajorityOnOneMachine
            aa?   | ???   | False MajorityOnOneMachine
            abc   | xyx   | False MajorityInOneZone
            ab?   | xx?   | False MajorityInOneZone
            ???   | ???   | Unknown MachinesUnknown
            ab?   | xy?   | Unknown MachinesUnknown
            abc   | ???   | Unknown ZonesUnknown
            abcde | xxyz? | Unknown ZonesUnknown
            """)
    void conditionIsAbsentOnlyIfNoPlaceCanHaveAMajority(String machines, String zones, String expected) {
        var empty = OmniSqlClusterStatus.empty();
        var connection = new OmniSqlClusterStatus.Connection("db", 5432, "omnisql", "db-app");
        var context = new StatusContext(1, "", connection, empty, ClusterViews.NOW);
        var view = ClusterViews.healthy(machines.length(), machines.length());

        var status = new Placement(places(machines), places(zones)).in(empty, view, context);

        assertThat(status.condition(Condition.MEMBERS_SPREAD)
                        .map(condition -> condition.status() + " " + condition.reason())
                        .orElse("absent"))
                .isEqualTo(expected);
    }
}
