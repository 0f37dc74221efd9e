package io.omnisql.node.api.console;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.net.URI;
import java.security.SecureRandom;
import java.util.Base64;

/** What keeps other sites out of the console, and the console away from them. */
final class BrowserRules {
    /** Every call has this header. A page of another origin cannot set it, because the node allows no CORS. */
    static final String KEY_HEADER = "OmniSQL-Console";

    private static final String POLICY_HEADER = "Content-Security-Policy";
    private static final String POLICY =
            "default-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
    private static final String PAGE_POLICY = POLICY
            + "; script-src 'self'; style-src 'self'; img-src 'self' data:; font-src 'self'"
            + "; connect-src 'self'; require-trusted-types-for 'script'";
    private static final int SECRET_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private BrowserRules() {}

    /** Sets the headers of every response. They allow no script and no caching. */
    static void protect(HttpServerResponse response) {
        response.putHeader(POLICY_HEADER, POLICY)
                .putHeader("X-Content-Type-Options", "nosniff")
                .putHeader("X-Frame-Options", "DENY")
                .putHeader("Referrer-Policy", "same-origin")
                .putHeader("Cross-Origin-Opener-Policy", "same-origin")
                .putHeader("Cross-Origin-Resource-Policy", "same-origin")
                .putHeader(HttpHeaders.CACHE_CONTROL, "no-store");
    }

    /** Lets a page use this node's files and calls. */
    static void allowPage(HttpServerResponse response) {
        response.putHeader(POLICY_HEADER, PAGE_POLICY);
    }

    /** Refuses a call that may come from a page of another origin, even one of another port of this host. */
    static void checkOrigin(HttpServerRequest request) throws CallRefusal {
        if (request.getHeader(KEY_HEADER) == null || !isSameOrigin(request)) {
            throw new CallRefusal(CallRefusal.Reason.CROSS_SITE, "only the console's own page may make this call");
        }
    }

    /** Browsers send Sec-Fetch-Site only to HTTPS and loopback addresses. It comes first, because a proxy may change Host. */
    private static boolean isSameOrigin(HttpServerRequest request) {
        String site = request.getHeader("Sec-Fetch-Site");
        if (site != null) {
            return site.equals("same-origin");
        }
        String origin = request.getHeader(HttpHeaders.ORIGIN);
        try {
            String authority = origin == null ? null : URI.create(origin).getRawAuthority();
            return origin == null
                    || (authority != null && authority.equalsIgnoreCase(request.getHeader(HttpHeaders.HOST)));
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    /** A text that nobody can guess, for headers and cookies. */
    static String newSecret() {
        byte[] bytes = new byte[SECRET_BYTES];
        RANDOM.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
