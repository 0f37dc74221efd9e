package io.omnisql.operator.reconcile.kubernetes;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Collects what is refused in one reconciliation, so that the steps that do not depend on it can continue. */
public final class Refusals {
    private final List<FailureReport> reports = new ArrayList<>();

    /**
     * Runs a step, and returns false if Kubernetes refuses it. A conflict or an unavailable API server still ends the reconciliation, because
     * its observation may be outdated.
     */
    @CanIgnoreReturnValue
    public boolean attempt(Runnable step) {
        return resultOf(() -> {
                    step.run();
                    return true;
                })
                .isPresent();
    }

    /** Runs a step as {@link #attempt} does, and returns its result; empty if Kubernetes refuses it. */
    <T> Optional<T> resultOf(Supplier<T> step) {
        try {
            return Optional.of(step.get());
        } catch (KubernetesClientException failure) {
            reports.add(FailureReport.lasting(failure));
            return Optional.empty();
        }
    }

    /** Adds refusals that were collected elsewhere. */
    public void addAll(List<FailureReport> more) {
        reports.addAll(more);
    }

    /** The reports in the order in which they were added. */
    public List<FailureReport> all() {
        return List.copyOf(reports);
    }

    /** One report with the first reason and all messages; empty if nothing was refused. */
    public Optional<FailureReport> summary() {
        String messages =
                reports.stream().map(FailureReport::message).distinct().collect(Collectors.joining(". "));
        return reports.stream().findFirst().map(first -> new FailureReport(first.reason(), messages, false));
    }
}
