package io.omnisql.node.api.console;

import io.omnisql.base.hba.RoleRules;
import io.omnisql.node.api.http.Login;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The login of one browser. A call must show two secrets: the id, in a cookie that scripts cannot read, and the key, in a header. The cookie
 * alone is not enough, because browsers also send it to other ports of the host. Thread-safe.
 */
final class BrowserSession {
    static final Duration IDLE_MAX = Duration.ofMinutes(30);
    static final Duration LIFETIME = Duration.ofHours(12);

    private final String id = BrowserRules.newSecret();
    private final String key = BrowserRules.newSecret();
    private final RunningScripts scripts = new RunningScripts();
    private final Login login;
    private final long startNanos;
    private volatile RoleRules rules;
    private volatile long usedNanos;
    private volatile boolean hasEnded;
    private CompletableFuture<Void> check = CompletableFuture.completedFuture(null);
    private long checkNanos;

    BrowserSession(Login login, RoleRules rules, long nowNanos) {
        this.login = login;
        this.rules = rules;
        this.startNanos = nowNanos;
        this.usedNanos = nowNanos;
        this.checkNanos = nowNanos;
    }

    String id() {
        return id;
    }

    String key() {
        return key;
    }

    Login login() {
        return login;
    }

    /** The role's rules of pg_hba.conf at the last check. */
    RoleRules rules() {
        return rules;
    }

    void setRules(RoleRules current) {
        rules = current;
    }

    RunningScripts scripts() {
        return scripts;
    }

    boolean hasKey(String shown) {
        return MessageDigest.isEqual(key.getBytes(StandardCharsets.UTF_8), shown.getBytes(StandardCharsets.UTF_8));
    }

    void use(long nowNanos) {
        usedNanos = nowNanos;
    }

    boolean isOver(long nowNanos) {
        return hasEnded || nowNanos - usedNanos > IDLE_MAX.toNanos() || nowNanos - startNanos > LIFETIME.toNanos();
    }

    /** Ends the session, and cancels its scripts. */
    void end() {
        hasEnded = true;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** Ends the session if its login is no longer valid. A check that is under way or younger than {@code ageMax} is not repeated. */
    synchronized CompletionStage<Void> check(
            Function<Login, CompletionStage<Boolean>> isValid, Duration ageMax, long nowNanos) {
        if (check.isDone() && nowNanos - checkNanos >= ageMax.toNanos()) {
            checkNanos = nowNanos;
            check = isValid.apply(login).toCompletableFuture().thenAccept(valid -> {
                if (!valid) {
                    end();
                }
            });
        }
        return check;
    }
}
