package io.omnisql.base.hba;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.base.file.TextFile;
import io.omnisql.base.health.Warning;
import io.omnisql.base.settings.SettingException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/** The last valid rules of a file that may change. Thread-safe. */
public final class HbaFile implements Supplier<HbaRules> {
    private static final Logger LOG = Logger.getLogger(HbaFile.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);

    private final Path file;
    private final String key;
    private final boolean hasAuthorities;
    private String text; // Guarded by this.
    private volatile HbaRules rules;
    private volatile boolean isRefused;

    /**
     * Reads the file. Throws {@link SettingException} if it is unreadable, or has a rule that cannot be enforced.
     *
     * @param key the setting that names the file
     * @param hasAuthorities whether the SQL port can verify client certificates
     */
    public HbaFile(Path file, String key, boolean hasAuthorities) {
        this.file = file;
        this.key = key;
        this.hasAuthorities = hasAuthorities;
        this.text = read();
        this.rules = parse(text);
    }

    /** Never blocks. */
    @Override
    public HbaRules get() {
        return rules;
    }

    /** One warning while the file is not in force. It leaves the cause to the log, because that can name roles and addresses. */
    public List<Warning> warnings() {
        String message = "The file of " + key
                + " was refused. The previous rules stay in force, and the node would not start again."
                + " Correct the file; the log has the cause";
        return isRefused ? List.of(new Warning("login_rules_refused", message)) : List.of();
    }

    /** Reads the file every second. An invalid one is logged, and changes nothing. */
    public void watch(Periodic periodic) {
        periodic.startWithBackoff("hba-file", PERIOD, PERIOD, this::reload);
    }

    synchronized void reload() throws IOException {
        try {
            String current = read();
            if (!current.equals(text)) {
                rules = parse(current);
                text = current;
                LOG.infof("Login rules reloaded: file=%s", file);
            }
            isRefused = false;
        } catch (SettingException e) {
            isRefused = true;
            throw new IOException(e.getMessage() + ". The previous rules stay in force", e);
        }
    }

    private String read() {
        try {
            return TextFile.read(file);
        } catch (IOException e) {
            throw new SettingException(key, file + " cannot be read: " + e);
        }
    }

    private HbaRules parse(String content) {
        HbaRules parsed;
        try {
            parsed = HbaRules.parse(content);
        } catch (IllegalArgumentException e) {
            throw new SettingException(key, file + ": " + e.getMessage());
        }
        if (parsed.needCertificates() && !hasAuthorities) {
            throw new SettingException(
                    key, file + ": a rule needs client certificates, but the SQL port trusts no authority");
        }
        return parsed;
    }
}
