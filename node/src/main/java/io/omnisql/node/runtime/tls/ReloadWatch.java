package io.omnisql.node.runtime.tls;

import io.omnisql.base.health.Warning;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.Config;

/** Notices that a certificate is no longer reloaded. Quarkus announces each successful reload, and no failed one. Thread-safe. */
final class ReloadWatch {
    private static final Pattern PERIOD_KEY = Pattern.compile("quarkus\\.tls\\.(?:\"?(.+?)\"?\\.)?reload-period");
    private static final String UNNAMED = "<default>";

    /** One reload may fail while the files are being replaced. */
    private static final int PERIODS_MAX = 2;

    private static final Duration SLACK = Duration.ofSeconds(5);

    private final Map<String, Duration> periods = new TreeMap<>();
    private final Map<String, Long> loadedNanos = new ConcurrentHashMap<>();
    private final LongSupplier clockNanos;
    private final long startNanos;

    ReloadWatch(Config config, LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
        this.startNanos = clockNanos.getAsLong();
        for (String key : config.getPropertyNames()) {
            Matcher named = PERIOD_KEY.matcher(key);
            if (named.matches()) {
                String name = named.group(1) == null ? UNNAMED : named.group(1);
                config.getOptionalValue(key, Duration.class).ifPresent(period -> periods.put(name, period));
            }
        }
    }

    /** The present files of this TLS configuration are in use. */
    void loaded(String name) {
        loadedNanos.put(name, clockNanos.getAsLong());
    }

    List<Warning> warnings() {
        return periods.entrySet().stream()
                .filter(entry -> isOverdue(entry.getKey(), entry.getValue()))
                .map(entry -> new Warning(
                        "certificate_refused",
                        "The files of the TLS configuration " + entry.getKey() + " cannot be loaded. The previous"
                                + " certificate stays in use, and the node would not start again. Check the files"))
                .toList();
    }

    private boolean isOverdue(String name, Duration period) {
        Duration age = Duration.ofNanos(clockNanos.getAsLong() - loadedNanos.getOrDefault(name, startNanos));
        return age.compareTo(period.multipliedBy(PERIODS_MAX).plus(SLACK)) > 0;
    }
}
