package io.omnisql.node.upgrade;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.admin.UpgradeRequest;
import io.omnisql.node.cluster.membership.NodeIdentity;
import io.omnisql.node.upgrade.schema.Schemas;
import io.omnisql.postgres.server.PgUpgrade;
import io.omnisql.postgres.server.PostgresServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to upgrade. All members store it.
 *
 * @param number higher than that of all earlier attempts
 * @param configuration the members that take part
 * @param source the member that converts its data; it leads when the attempt begins
 * @param oldPrograms see {@link UpgradeRequest#oldProgramsFolder}
 * @param keepsLexemes see {@link UpgradeRequest#keepLexemes}. It is left out unless chosen, because earlier releases refuse unknown fields
 */
record Attempt(
        UUID id,
        long number,
        UUID clusterUid,
        ClusterMembership configuration,
        long source,
        Installation target,
        @Nullable String oldPrograms,
        int consumerTimeoutSeconds,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean keepsLexemes) {
    /** Whether this data folder takes part. One that was retired or recovered since does not. */
    boolean includes(NodeIdentity identity) {
        return clusterUid.equals(identity.clusterUid())
                && configuration.names(identity.belonging().self().value(), identity.incarnation());
    }

    /** Whether this is the only follower that may use its old files for the new version. */
    boolean isPartner(long member) {
        return configuration.members().stream()
                .mapToLong(Member::memberId)
                .filter(id -> id != source)
                .min()
                .equals(OptionalLong.of(member));
    }

    Schemas schemas(PostgresServer server, Duration statementMax) {
        return new Schemas(server, statementMax, keepsLexemes);
    }

    PgUpgrade pgUpgrade(PostgresServer old, PostgresServer next) {
        return new PgUpgrade(old, next, oldPrograms == null ? null : Path.of(oldPrograms));
    }
}
