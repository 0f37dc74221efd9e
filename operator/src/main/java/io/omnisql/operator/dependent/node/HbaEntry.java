package io.omnisql.operator.dependent.node;

import io.omnisql.operator.dependent.desired.DesiredRouters;
import io.omnisql.operator.dependent.desired.DesiredState;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The file with the rules of postgresql.pgHba, in the ConfigMap of settings. Pods read it again while they run. */
public record HbaEntry(String name, String text) {
    private static final String NAME = "pg_hba.conf";

    /** A node that has started without the clients' authorities trusts those of the nodes, so it must not load these rules. */
    private static final String NAME_WITH_AUTHORITIES = "pg_hba-certificates.conf";

    /** The rules for nodes and gateways; empty if the spec has none. */
    public static Optional<HbaEntry> of(DesiredState desired) {
        var spec = desired.spec();
        return named(
                spec.tls().clientAuthoritySecretName() == null ? NAME : NAME_WITH_AUTHORITIES,
                spec.postgresql().pgHba());
    }

    /** The rules for the routers; empty if the spec has none. */
    public static Optional<HbaEntry> of(DesiredRouters desired) {
        return named(NAME, desired.template().postgresql().pgHba());
    }

    private static Optional<HbaEntry> named(String name, @Nullable List<String> rules) {
        return rules == null ? Optional.empty() : Optional.of(new HbaEntry(name, String.join("\n", rules) + "\n"));
    }

    /** Where a pod finds the file. */
    public String path() {
        return "/etc/omnisql/" + name;
    }
}
