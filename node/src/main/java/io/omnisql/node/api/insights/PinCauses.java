package io.omnisql.node.api.insights;

import io.omnisql.admin.SessionList;
import io.omnisql.node.api.admin.NodeFacts;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.server.Names;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Counts the causes of pins among the sessions whose statements pg_stat_activity would show to this role. */
record PinCauses(NodeFacts node, String role) {
    private static final Duration QUERY_MAX = Duration.ofSeconds(1);
    private static final String HIDDEN =
            "Pinned sessions of other roles are left out. A member of pg_monitor sees them.";

    /** The section for the sessions in these databases. Blocks. */
    InsightsReport.Section<SessionList.PinCount> of(SessionList all, List<String> databases) {
        List<String> gaps = new ArrayList<>();
        all.gaps().forEach(gap -> gaps.add("Sessions of node " + gap.node() + " are missing: " + gap.reason()));
        List<SessionList.Session> pinned = all.sessions().stream()
                .filter(session -> session.pinReason() != null && databases.contains(session.database()))
                .toList();
        List<SessionList.Session> visible = List.of();
        try {
            visible = pinned.stream().filter(visibility()).toList();
            if (visible.size() < pinned.size()) {
                gaps.add(HIDDEN);
            }
        } catch (IOException e) {
            gaps.add("The sessions are missing, because this node cannot check your privileges: " + e.getMessage());
        }
        return DatabaseVerdicts.section(new SessionList(visible, List.of()).pins(), gaps);
    }

    private Predicate<SessionList.Session> visibility() throws IOException {
        if (role.equals(Names.SUPERUSER)) {
            return _ -> true;
        }
        try (JdbcSession session = node.replicator().queries().open(Names.MAINTENANCE_DATABASE, QUERY_MAX)) {
            StatementCounters.become(session, role);
            String json = session.single(SessionList.VISIBLE_ROLES, row -> row.getString(1));
            Set<String> roleIds = Set.of(Json.read(json.getBytes(StandardCharsets.UTF_8), String[].class));
            return each -> roleIds.contains(each.roleId());
        }
    }
}
