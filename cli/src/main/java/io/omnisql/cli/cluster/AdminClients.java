package io.omnisql.cli.cluster;

import io.omnisql.admin.client.AdminClient;
import io.omnisql.admin.client.AdminException;
import io.omnisql.admin.client.Transport;
import io.omnisql.admin.client.UrlTransport;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Creates clients of the admin API whose every error is a {@link Failure}. */
public final class AdminClients {
    /** The end of the message if nothing listens at the address. */
    public static final String NO_CONNECTION = "no connection";

    private static final Pattern TOKEN = Pattern.compile("(?:Authorization: Bearer )?([ -~]+)");

    private AdminClients() {}

    /** The token may have the form of a whole header, as in the file {@code admin-header}. */
    public static AdminClient of(Transport transport, URI address, Supplier<String> token) {
        return new AdminClient(transport, address, () -> bare(token.get())).throwing(AdminClients::translate);
    }

    /** A transport that trusts the authorities in this PEM text, or those of the Java runtime if it is null. */
    public static Transport trusting(@Nullable String authorities) {
        try {
            return authorities == null ? new UrlTransport(null) : UrlTransport.trusting(authorities);
        } catch (GeneralSecurityException | IOException e) {
            throw new Failure(ExitCode.USAGE, "The certificate authority is not in PEM format: " + e.getMessage());
        }
    }

    private static String bare(String token) {
        Matcher matcher = TOKEN.matcher(token);
        if (!matcher.matches()) {
            throw new Failure(ExitCode.UNAUTHORIZED, "The admin token must be one line of ASCII characters");
        }
        return matcher.group(1);
    }

    private static Failure translate(AdminException failed) {
        return switch (failed) {
            case AdminException.Unreachable _ ->
                new Failure(ExitCode.UNREACHABLE, failed.getMessage() + ": " + reason(failed));
            case AdminException.Unreadable _ -> new Failure(ExitCode.FAILED, failed.getMessage());
            case AdminException.Refused refused -> refusal(refused);
        };
    }

    private static String reason(AdminException failed) {
        Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
        return switch (cause) {
            case ConnectException _, NoRouteToHostException _, UnknownHostException _ -> NO_CONNECTION;
            case SocketTimeoutException _ -> "timeout";
            case SSLException _ -> "TLS has failed. Check the address and --ca-file: " + cause.getMessage();
            default -> String.valueOf(cause.getMessage());
        };
    }

    private static Failure refusal(AdminException.Refused refused) {
        Optional<String> reason = refused.reason();
        if (reason.isEmpty()) {
            return new Failure(
                    ExitCode.FAILED,
                    "Unexpected answer with HTTP status %d from %s. Is that the management port of a node of this release?"
                            .formatted(refused.status(), refused.target()));
        }
        ExitCode exitCode = refused.status() == 401 ? ExitCode.UNAUTHORIZED : ExitCode.FAILED;
        return new Failure(exitCode, refused.code(), "The node refuses the request: " + reason.get());
    }
}
