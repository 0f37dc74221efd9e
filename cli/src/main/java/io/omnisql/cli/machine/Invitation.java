package io.omnisql.cli.machine;

import io.omnisql.admin.client.AdminClient;
import io.omnisql.admin.client.Transport;
import io.omnisql.admin.client.UrlTransport;
import io.omnisql.admin.join.JoinToken;
import io.omnisql.admin.join.RedeemRequest;
import io.omnisql.certificates.PinnedAuthority;
import io.omnisql.cli.cluster.AdminClients;
import io.omnisql.cli.output.Progress;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.cert.CertificateException;
import java.time.Duration;
import javax.net.ssl.SSLException;
import tools.jackson.databind.JsonNode;

/** A join token, and the management port of the member that has issued it. Nothing is sent to a server of another cluster. */
public record Invitation(URI member, JoinToken token) {
    private static final Duration CALL_MAX = Duration.ofSeconds(60);
    private static final Duration ELECTION_MAX = Duration.ofSeconds(20);

    /** Reads the arguments of {@code omnisql join}. */
    public static Invitation parse(String address, String token) {
        var wrongAddress =
                new Failure(ExitCode.USAGE, "The member's address must be HOST:PORT, as 'omnisql token' prints it");
        URI member;
        try {
            member = new URI("https://" + address);
        } catch (URISyntaxException e) {
            throw wrongAddress;
        }
        if (!address.equals(member.getHost() + ":" + member.getPort())
                || member.getPort() < 1
                || member.getPort() > 65_535) {
            throw wrongAddress;
        }
        return new Invitation(
                member,
                JoinToken.parse(token)
                        .orElseThrow(
                                () -> new Failure(
                                        ExitCode.USAGE,
                                        "That is not a whole join token. Copy the command that 'omnisql token' prints at a member")));
    }

    /** Presents the token. It waits for an election, which the join of another machine causes. */
    JsonNode redeem(RedeemRequest request, Progress progress) {
        long start = System.nanoTime();
        while (true) {
            try {
                return client(token.text()).post("join-tokens/redeem", request);
            } catch (Failure refused) {
                if (!refused.code().equals("no_leader") || System.nanoTime() - start > ELECTION_MAX.toNanos()) {
                    throw refused;
                }
                progress.waitFor("Waiting for a leader");
            }
        }
    }

    AdminClient client(String bearer) {
        var pinned = new UrlTransport(PinnedAuthority.context(token.authority()));
        Transport explained = (target, headers, json, timeout) -> {
            try {
                return pinned.send(target, headers, json, timeout);
            } catch (SSLException e) {
                if (e.getCause() instanceof CertificateException) {
                    throw new Failure(
                            ExitCode.FAILED,
                            "other_cluster",
                            "Cannot verify that %s belongs to the cluster of this token: %s"
                                    .formatted(member.getAuthority(), e.getMessage()));
                }
                // The usual advice names --ca-file, which join does not use.
                throw new Failure(
                        ExitCode.UNREACHABLE,
                        "%s does not answer with TLS: %s. Use the address and port that were printed with the token"
                                .formatted(member.getAuthority(), e.getMessage()));
            }
        };
        return AdminClients.of(explained, member, () -> bearer).within(CALL_MAX);
    }
}
