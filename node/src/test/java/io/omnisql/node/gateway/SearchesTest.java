package io.omnisql.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.gateway.GatewayMessages.Bookmark;
import io.omnisql.node.gateway.GatewayMessages.Search;
import io.omnisql.node.gateway.Searches.Age;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.Term;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SearchesTest {
    private static Bookmark at(int term, long index) {
        var point = new LogPoint(index, term, new Term(new NodeId(1), term), List.of(), 0, 0);
        return new Bookmark(new UUID(0, 1), index, point);
    }

    @Test
    void slowWriteDoesNotShareASearchWithRecentOnes() {
        var lost = Map.of("slow", at(1, 10), "a", at(1, 49_000), "b", at(1, 50_000), "next", at(2, 50_100));
        var latest = List.of(at(2, 50_200), at(1, 50_000));

        assertThat(Searches.of(lost, latest, Age.RECENT))
                .containsExactlyInAnyOrder(
                        new Search(at(1, 49_000), List.of("a", "b")), new Search(at(2, 50_100), List.of("next")));
        assertThat(Searches.of(lost, latest, Age.OLD)).containsExactly(new Search(at(1, 10), List.of("slow")));
    }

    @Test
    void writeOfAForgottenTermIsStillSearchedFor() {
        assertThat(Searches.of(Map.of("a", at(1, 10)), List.of(at(7, 20)), Age.OLD))
                .containsExactly(new Search(at(1, 10), List.of("a")));
    }
}
