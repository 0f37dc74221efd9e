package io.omnisql.backup.leader;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The jobs of one term, the oldest first, and the failures since the last success of each kind. Thread-safe. */
final class Jobs {
    private static final int OPEN_MAX = 8;
    private static final int ENDED_MAX = 20;
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(5);
    private static final int DOUBLINGS_MAX = 9;

    private final List<Job> jobs = new ArrayList<>();
    private final Map<Job.Kind, Failures> failures = new EnumMap<>(Job.Kind.class);

    private record Failures(Problem problem, int count, long retryNanos) {}

    synchronized List<Job.View> views() {
        return jobs.stream().map(Job::view).toList();
    }

    /** Queues a job that an administrator wants. Returns the open job of the same name instead, if there is one. */
    synchronized Job.View request(Job job) throws Refusal {
        String name = job.view().name();
        List<Job.View> open = views().stream().filter(view -> !view.hasEnded()).toList();
        Optional<Job.View> same = open.stream()
                .filter(view -> name != null && name.equals(view.name()))
                .findFirst();
        if (same.isPresent()) {
            return same.get();
        }
        if (open.size() >= OPEN_MAX) {
            throw Refusal.conflict("busy", OPEN_MAX + " jobs have not ended yet; wait for them");
        }
        jobs.add(job);
        return job.view();
    }

    /** Queues a job that is due, unless others wait or the pause after a failure lasts. That pause doubles up to about 43 minutes. */
    synchronized void schedule(Job job) {
        Failures failed = failures.get(job.view().kind());
        if (next().isEmpty() && (failed == null || System.nanoTime() - failed.retryNanos > 0)) {
            jobs.add(job);
        }
    }

    synchronized Optional<Job> next() {
        return jobs.stream().filter(job -> !job.view().hasEnded()).findFirst();
    }

    synchronized void succeed(Job job, String message, Instant now) {
        failures.remove(job.view().kind());
        end(job, Job.State.SUCCEEDED, message, now);
    }

    synchronized void fail(Job job, String message, Instant now) {
        Job.Kind kind = job.view().kind();
        Problem.Code code = kind == Job.Kind.BACKUP ? Problem.Code.BACKUP_FAILED : Problem.Code.VERIFICATION_FAILED;
        int before = failures.containsKey(kind) ? failures.get(kind).count : 0;
        long retryNanos = System.nanoTime() + (FIRST_PAUSE.toNanos() << Math.min(before, DOUBLINGS_MAX));
        failures.put(kind, new Failures(Problem.of(code, message, problem(kind)), before + 1, retryNanos));
        end(job, Job.State.FAILED, message, now);
    }

    private void end(Job job, Job.State state, String message, Instant now) {
        job.end(state, message, now);
        if (views().stream().filter(Job.View::hasEnded).count() > ENDED_MAX) {
            jobs.removeFirst();
        }
    }

    /** Null unless the last job of this kind has failed. */
    synchronized @Nullable Problem problem(Job.Kind kind) {
        Failures failed = failures.get(kind);
        return failed == null ? null : failed.problem;
    }
}
