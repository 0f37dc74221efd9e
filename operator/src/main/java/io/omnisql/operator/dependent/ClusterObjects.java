package io.omnisql.operator.dependent;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.Role;
import io.omnisql.operator.dependent.gateway.GatewayObjects;
import io.omnisql.operator.dependent.network.ClientNetworkPolicy;
import io.omnisql.operator.dependent.network.EgressNetworkPolicy;
import io.omnisql.operator.dependent.network.MetricsNetworkPolicy;
import io.omnisql.operator.dependent.network.NodeNetworkPolicy;
import io.omnisql.operator.dependent.network.PeerService;
import io.omnisql.operator.dependent.network.ReadOnlyService;
import io.omnisql.operator.dependent.network.ReadWriteService;
import io.omnisql.operator.dependent.network.SqlService;
import io.omnisql.operator.dependent.network.StoreNetworkPolicy;
import io.omnisql.operator.dependent.node.NodeConfigMap;
import io.omnisql.operator.dependent.node.NodeDisruptionBudget;
import io.omnisql.operator.dependent.node.NodeServiceAccount;
import io.omnisql.operator.dependent.node.NodeStatefulSet;
import io.omnisql.operator.dependent.node.QueryExporter;
import io.omnisql.operator.dependent.node.ReaderConfigMap;
import io.omnisql.operator.dependent.node.ReaderDisruptionBudget;
import io.omnisql.operator.dependent.node.ReaderStatefulSet;
import io.omnisql.operator.dependent.secret.AdminTokenSecret;
import io.omnisql.operator.dependent.secret.AuthoritySecret;
import io.omnisql.operator.dependent.secret.CertificateSecret;
import io.omnisql.operator.dependent.secret.ConnectionSecret;
import io.omnisql.operator.dependent.secret.PeerSecret;
import io.omnisql.operator.dependent.secret.SuperuserSecret;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** All Kubernetes objects of a cluster, in the order in which they must be created. */
public final class ClusterObjects {
    private ClusterObjects() {}

    /** The objects that must exist. */
    public static List<HasMetadata> of(DesiredState desired) {
        var ofNodes = Stream.<Optional<? extends HasMetadata>>of(
                        Optional.of(NodeServiceAccount.desired(desired)),
                        Optional.of(ConnectionSecret.desired(desired)),
                        Optional.of(AdminTokenSecret.desired(desired)),
                        PeerSecret.desired(desired),
                        QueryExporter.secret(desired),
                        SuperuserSecret.desired(desired),
                        AuthoritySecret.desired(desired),
                        CertificateSecret.desired(desired),
                        Optional.of(NodeConfigMap.desired(desired)),
                        Optional.of(PeerService.desired(desired)),
                        Optional.of(SqlService.desired(desired)),
                        Optional.of(ReadWriteService.desired(desired)),
                        ReadOnlyService.desired(desired),
                        NodeDisruptionBudget.desired(desired),
                        NodeNetworkPolicy.desired(desired),
                        ClientNetworkPolicy.desired(desired),
                        MetricsNetworkPolicy.desired(desired),
                        EgressNetworkPolicy.desired(desired),
                        StoreNetworkPolicy.desired(desired),
                        ImportJob.policy(desired),
                        Optional.of(NodeStatefulSet.desired(desired)),
                        ReaderConfigMap.desired(desired),
                        ReaderDisruptionBudget.desired(desired),
                        ReaderStatefulSet.desired(desired))
                .<HasMetadata>flatMap(Optional::stream);
        return Stream.concat(ofNodes, GatewayObjects.of(desired).stream()).toList();
    }

    /** Whether only read replicas need the object. */
    public static boolean isForReaders(HasMetadata object) {
        return Role.READER.component().equals(object.getMetadata().getLabels().get(Names.COMPONENT));
    }

    /** Whether the object is a gateway, or only gateways need it. */
    public static boolean isForGateways(HasMetadata object) {
        return Names.GATEWAY.equals(object.getMetadata().getLabels().get(Names.SOFTWARE));
    }

    /** The Secrets that contain certificates or trusted authorities. */
    public static List<HasMetadata> certificates(DesiredState desired) {
        return Stream.of(
                        Optional.of(ConnectionSecret.desired(desired)),
                        AuthoritySecret.desired(desired),
                        CertificateSecret.desired(desired))
                .<HasMetadata>flatMap(Optional::stream)
                .toList();
    }
}
