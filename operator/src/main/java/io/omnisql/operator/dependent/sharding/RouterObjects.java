package io.omnisql.operator.dependent.sharding;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.omnisql.operator.dependent.desired.DesiredRouters;
import io.omnisql.operator.dependent.desired.Ports;
import io.omnisql.operator.dependent.network.PeerService;
import io.omnisql.operator.dependent.network.SqlService;
import io.omnisql.operator.dependent.node.ReaderDisruptionBudget;
import io.omnisql.operator.dependent.secret.AuthoritySecret;
import io.omnisql.operator.dependent.secret.CertificateSecret;
import io.omnisql.operator.dependent.secret.ConnectionSecret;
import io.omnisql.operator.dependent.secret.RouterSecret;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The Kubernetes objects of a sharded database except its groups, in the order in which they must be created. */
public final class RouterObjects {
    private RouterObjects() {}

    /** The objects that must exist. */
    public static List<HasMetadata> of(DesiredRouters desired) {
        var names = desired.names();
        var shared = names.shared();
        var tls = Optional.ofNullable(desired.tls());
        return Stream.<Optional<? extends HasMetadata>>of(
                        Optional.of(ConnectionSecret.desired(desired)),
                        Optional.of(RouterSecret.desired(desired)),
                        AuthoritySecret.of(desired.kept(shared.authority()), desired.tls()),
                        tls.map(material -> CertificateSecret.of(desired.owned(shared.certificate()), material)),
                        Optional.of(RouterConfigMap.desired(desired)),
                        Optional.of(SqlService.of(
                                desired.owned(names.database()),
                                desired.spec().service(),
                                names.selector(),
                                List.of(PeerService.port("sql", Ports.SQL)))),
                        desired.spec().routers().replicas() > 1
                                ? Optional.of(
                                        ReaderDisruptionBudget.of(desired.owned(names.routers()), names.selector()))
                                : Optional.empty(),
                        RouterNetworkPolicy.desired(desired),
                        desired.running() && tls.isPresent()
                                ? Optional.of(RouterDeployment.desired(desired))
                                : Optional.empty())
                .<HasMetadata>flatMap(Optional::stream)
                .toList();
    }
}
