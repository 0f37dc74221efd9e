package io.omnisql.operator.reconcile.admin;

import io.omnisql.operator.reconcile.admin.NodeAdminClient.Access;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Credentials for the admin API of a cluster's nodes.
 *
 * @param trust null if the nodes do not encrypt or have no certificate yet
 */
public record AdminCredentials(
        String token, boolean encrypted, @Nullable NodeTrust trust) {
    /**
     * Access to the node at this address. It is empty if the node should encrypt but cannot be authenticated yet: the token must not
     * reach an impostor.
     */
    public Optional<Access> at(String address) {
        return encrypted && trust == null ? Optional.empty() : Optional.of(new Access(address, token, trust));
    }

    @Override
    public String toString() {
        return "AdminCredentials[…]"; // The token must not reach a log.
    }
}
