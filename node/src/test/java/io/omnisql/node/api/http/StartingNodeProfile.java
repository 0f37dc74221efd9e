package io.omnisql.node.api.http;

import io.quarkus.test.junit.QuarkusTestProfile;
import java.util.Map;

/** A process with an open HTTP port whose node has not started, because tests do not call {@code NodeMain.run}. */
public class StartingNodeProfile implements QuarkusTestProfile {
    @Override
    public Map<String, String> getConfigOverrides() {
        return Map.of(
                "omnisql.node.id", "1",
                "omnisql.node.data-folder", "target/never-used",
                "omnisql.cluster.id", "test",
                "omnisql.cluster.members.1", "127.0.0.1:1",
                "omnisql.sql.port", "1",
                "omnisql.peer.port", "1",
                "omnisql.http.port", "1",
                "quarkus.http.test-port", "0");
    }
}
