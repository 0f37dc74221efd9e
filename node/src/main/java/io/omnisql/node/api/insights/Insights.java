package io.omnisql.node.api.insights;

import io.omnisql.node.api.admin.NodeFacts;
import io.omnisql.node.api.admin.NodeView;
import io.omnisql.node.cluster.membership.Reply;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Makes reports and plans from the statistics of all nodes. Both block for 20 s at most. Thread-safe. */
@Singleton
public class Insights {
    private static final int LISTED_CHARS_MAX = 2_000;
    private static final int PLANNED_CHARS_MAX = 200_000;

    private final NodeView view;
    private final InsightCalls calls = new InsightCalls();

    /**
     * The caller, who is authenticated already.
     *
     * @param role whose privileges apply
     * @param isAdmitted whether the rules of pg_hba.conf admit the caller to a database
     */
    public record Viewer(String role, Predicate<String> isAdmitted) {}

    @Inject
    Insights(NodeView view) {
        this.view = view;
    }

    /** Answers the question of a peer. Null if the payload is no question, or this node does not run. */
    public @Nullable CompletionStage<byte[]> answerPeer(byte[] payload) {
        Optional<NodeFacts> running = InsightCalls.isMarked(payload) ? view.facts() : Optional.empty();
        return running.map(node -> calls.answer(node, payload)).orElse(null);
    }

    /** The {@link InsightsReport}. It names the nodes that are missing from it. */
    public Reply report(Viewer viewer, InsightsRequest request) {
        return view.answer(node -> report(node, viewer, Objects.requireNonNullElse(request.database(), "")));
    }

    /** The {@link GenericPlan}, if a node has the statement and the viewer may see it. */
    public Reply plan(Viewer viewer, PlanRequest request) {
        return view.answer(node -> plan(node, viewer, request));
    }

    private Reply report(NodeFacts node, Viewer viewer, String database) {
        var sessions = node.sessions().collect().toCompletableFuture();
        Survey survey = calls.ask(node, Question.forCounters(viewer.role, database));
        var verdicts = new DatabaseVerdicts(survey, viewer.isAdmitted);
        if (!database.isEmpty()
                && verdicts.databases().isEmpty()
                && !survey.answers().isEmpty()) {
            return Reply.conflict(
                    "no_such_database", "the database does not exist, is a template, or does not admit you", null);
        }
        var ranking = new StatementRanking(survey);
        return new Reply.Done(new InsightsReport(
                System.currentTimeMillis(),
                survey.answers().entrySet().stream()
                        .map(each -> new InsightsReport.Node(
                                each.getKey(),
                                each.getValue().primary(),
                                each.getValue().statements().since()))
                        .toList(),
                Survey.describe(survey.silent()),
                verdicts.databases(),
                ranking.with(texts(node, survey, Question.forTexts(viewer.role, ranking.ids(), LISTED_CHARS_MAX))),
                verdicts.indexes(),
                verdicts.tables(),
                new PinCauses(node, viewer.role).of(sessions.join(), verdicts.databases())));
    }

    /** Asks only the nodes that have answered before, so that one which hangs delays the report once. */
    private Map<String, Findings.Text> texts(NodeFacts node, Survey earlier, Question question) {
        return question.textsOf().isEmpty()
                ? Map.of()
                : textsIn(calls.ask(node, question, id -> earlier.answers().containsKey(id)));
    }

    private static Map<String, Findings.Text> textsIn(Survey survey) {
        Map<String, Findings.Text> texts = new HashMap<>();
        survey.answers()
                .values()
                .forEach(findings -> findings.texts().forEach(text -> texts.putIfAbsent(text.id(), text)));
        return texts;
    }

    private Reply plan(NodeFacts node, Viewer viewer, PlanRequest request) {
        Survey survey = calls.ask(node, Question.forTexts(viewer.role, List.of(request.id()), PLANNED_CHARS_MAX));
        Findings.Text statement = textsIn(survey).get(request.id());
        if (statement == null) {
            return survey.silent().isEmpty()
                    ? Reply.conflict("no_such_statement", "no node has a statement with this id that you may see", null)
                    : Reply.unavailable("statistics_unavailable", String.join(" ", Survey.describe(survey.silent())));
        }
        if (!viewer.isAdmitted.test(statement.database())) {
            return Reply.conflict(
                    "no_such_database", "no rule of pg_hba.conf admits you to the statement's database", null);
        }
        try {
            var format = Objects.requireNonNullElse(request.format(), PlanRequest.Format.TEXT);
            return new Reply.Done(new Planner(node).plan(statement, viewer.role, format));
        } catch (IOException e) {
            return Reply.unavailable("plan_unavailable", "this node's PostgreSQL does not answer: " + e.getMessage());
        }
    }
}
