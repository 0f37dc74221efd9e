package io.omnisql.node.api.admin;

import io.omnisql.node.cluster.membership.MembershipAdmin;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The components that execute admin requests. They exist as soon as the node begins to start; before that, requests are refused. */
@Singleton
public class AdminApiContext {
    /** The file in the data folder that holds the generated token. A node uses it when no token file is configured. */
    public static final String GENERATED_FILE = "admin-header";

    private volatile @Nullable Open open;

    /** The components that requests need. */
    record Open(MembershipAdmin membership, AdminToken token) {}

    /**
     * Accepts requests from now on.
     *
     * @param tokenFile contains the token that callers must send
     * @param dataFolder where a token is generated when no token file is configured
     * @throws UncheckedIOException when the generated token cannot be written
     */
    public void open(MembershipAdmin membership, Optional<Path> tokenFile, Path dataFolder) {
        try {
            AdminToken token = tokenFile.isPresent()
                    ? new AdminToken(tokenFile.get())
                    : AdminToken.generated(dataFolder.resolve(GENERATED_FILE));
            open = new Open(membership, token);
        } catch (IOException e) {
            throw new UncheckedIOException("The token of the admin API could not be written", e);
        }
    }

    @Nullable
    Open get() {
        return open;
    }
}
