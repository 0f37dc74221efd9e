package io.omnisql.node.api.console;

import io.vertx.core.http.Cookie;
import io.vertx.core.http.CookieSameSite;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import org.jspecify.annotations.Nullable;

/** The cookie with the id of a session. All ports of a host share their cookies, so its name has the port that the browser uses. */
final class SessionCookie {
    private SessionCookie() {}

    static @Nullable String read(HttpServerRequest request) {
        Cookie cookie = request.getCookie(name(request));
        return cookie == null ? null : cookie.getValue();
    }

    static void set(HttpServerRequest request, String sessionId) {
        request.response().addCookie(cookie(request, sessionId));
    }

    static void delete(HttpServerRequest request) {
        request.response().addCookie(cookie(request, "").setMaxAge(0));
    }

    /** Without a path, browsers send it only to the folder of the login call, also behind a proxy that adds a prefix. */
    private static Cookie cookie(HttpServerRequest request, String value) {
        return Cookie.cookie(name(request), value)
                .setHttpOnly(true)
                .setSameSite(CookieSameSite.STRICT)
                .setSecure(request.isSSL());
    }

    private static String name(HttpServerRequest request) {
        HostAndPort address = request.authority();
        return "omnisql-session" + (address == null || address.port() < 0 ? "" : "-" + address.port());
    }
}
