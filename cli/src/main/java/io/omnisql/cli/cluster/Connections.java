package io.omnisql.cli.cluster;

import io.omnisql.admin.client.AdminClient;
import io.omnisql.admin.client.Transport;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.TextFiles;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Creates clients for management ports. The user's token file and authorities take precedence over those of a node's settings. */
public final class Connections {
    private final Map<String, String> environment;
    private final @Nullable Path givenToken;
    private final @Nullable Path givenAuthorities;
    private final Map<Optional<Path>, Transport> clients = new ConcurrentHashMap<>();

    /** The files are null unless the user has named them. */
    public Connections(Map<String, String> environment, @Nullable Path tokenFile, @Nullable Path authorities) {
        this.environment = environment;
        this.givenToken = tokenFile;
        this.givenAuthorities = authorities;
    }

    /** The node with this management address. */
    Node remote(String url) {
        URI address = address(url);
        return new RemoteNode(address.getAuthority(), AdminClients.of(http(null), address, () -> token(givenToken)));
    }

    static URI address(String url) {
        var wrong = new Failure(ExitCode.USAGE, "An address has the form http://HOST:PORT or https://HOST:PORT");
        try {
            URI address = URI.create(url);
            if (!url.matches("https?://[^/@?#]+/?") || address.getHost() == null || address.getPort() > 65535) {
                throw wrong;
            }
            return address;
        } catch (IllegalArgumentException e) {
            throw wrong;
        }
    }

    AdminClient to(URI address, Path tokenFile, @Nullable Path authorities) {
        return AdminClients.of(http(authorities), address, () -> token(givenToken == null ? tokenFile : givenToken));
    }

    Map<String, String> environment() {
        return environment;
    }

    private Transport http(@Nullable Path authorities) {
        return clients.computeIfAbsent(
                Optional.ofNullable(givenAuthorities == null ? authorities : givenAuthorities),
                file -> AdminClients.trusting(file.map(TextFiles::read).orElse(null)));
    }

    private static String token(@Nullable Path file) {
        if (file == null) {
            throw new Failure(ExitCode.UNAUTHORIZED, "Name the file with the node's admin token: --token-file FILE");
        }
        try {
            return TextFiles.read(file);
        } catch (Failure unreadable) {
            throw new Failure(ExitCode.UNAUTHORIZED, "No admin token. " + unreadable.getMessage());
        }
    }
}
