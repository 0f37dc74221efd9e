package io.omnisql.node.upgrade;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.admin.UpgradeRequest;
import io.omnisql.admin.UpgradeStatus;
import io.omnisql.base.settings.PostgresVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The checks of all members for one request, at the leader that has got it. They are not durable.
 *
 * @param phase {@code CHECKING}, {@code CHECKED} or {@code REFUSED}
 */
record ClusterCheck(Attempt attempt, boolean isCheckOnly, UpgradeStatus.Phase phase, List<String> problems) {
    private static final int CONSUMER_SECONDS = 30;
    private static final int CONSUMER_SECONDS_MAX = 3_600;
    private static final int FOLDER_CHARS_MAX = 1_000;

    /** Throws {@link IllegalArgumentException} if the request is invalid. */
    static ClusterCheck of(UpgradeRequest request, ClusterMembership members, NodeControl node, Effects effects) {
        PostgresVersion version = PostgresVersion.find(Integer.toString(request.version()))
                .orElseThrow(() -> new IllegalArgumentException("version must be one of " + PostgresVersion.choices()));
        int seconds = Objects.requireNonNullElse(request.consumerTimeoutSeconds(), CONSUMER_SECONDS);
        if (seconds < 1 || seconds > CONSUMER_SECONDS_MAX) {
            throw new IllegalArgumentException("consumerTimeoutSeconds must be from 1 to " + CONSUMER_SECONDS_MAX);
        }
        String programs = Objects.requireNonNullElse(
                checked(request.programsFolder()), "/usr/lib/postgresql/" + version + "/bin");
        String oldPrograms = checked(request.oldProgramsFolder());
        long last = members.members().stream()
                .flatMap(member -> Question.STATE.ask(member, effects).map(Question.Answer::state).stream())
                .mapToLong(state -> state.attempt().number())
                .max()
                .orElse(0);
        var attempt = new Attempt(
                effects.newId(),
                last + 1,
                node.identity().belonging().clusterUid(),
                members,
                node.self(),
                new Installation(version, programs),
                oldPrograms,
                seconds,
                Boolean.TRUE.equals(request.keepLexemes()));
        return new ClusterCheck(
                attempt, Boolean.TRUE.equals(request.checkOnly()), UpgradeStatus.Phase.CHECKING, List.of());
    }

    /** pg_upgrade passes the folders to a shell, in double quotes. */
    private static @Nullable String checked(@Nullable String folder) {
        if (folder != null && (folder.length() > FOLDER_CHARS_MAX || !folder.matches("/[^\"$`\\\\\\p{Cntrl}]*"))) {
            throw new IllegalArgumentException(
                    "a folder of programs needs an absolute path without quotes, dollar signs and backslashes");
        }
        return folder;
    }

    /** Asks all members once. The phase changes when all have ended their checks. */
    ClusterCheck poll(Effects effects) {
        List<String> found = new ArrayList<>();
        boolean hasEnded = true;
        for (Member member : attempt.configuration().members()) {
            Optional<Question.Answer> answer = new Question(Question.Kind.CHECK, attempt).ask(member, effects);
            List<String> own = answer.isPresent()
                    ? answer.get().problems()
                    : List.of("it does not answer, or runs a release of OmniSQL without major upgrades");
            if (own == null) {
                hasEnded = false;
            } else {
                own.forEach(problem -> found.add("member " + member.memberId() + ": " + problem));
            }
        }
        effects.observe().flatMap(Effects.Observation::backups).ifPresent(summary -> {
            if (summary.problem() != null) {
                found.add("the backups have a problem: " + summary.problem().message());
            } else if (summary.lastBackupAt() == null) {
                found.add("the first base backup is not complete yet");
            }
        });
        UpgradeStatus.Phase outcome = found.isEmpty() ? UpgradeStatus.Phase.CHECKED : UpgradeStatus.Phase.REFUSED;
        return hasEnded ? new ClusterCheck(attempt, isCheckOnly, outcome, List.copyOf(found)) : this;
    }
}
