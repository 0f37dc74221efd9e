package io.omnisql.operator.reconcile.certificate;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.OmniSqlShardedDatabase;
import io.omnisql.operator.api.TlsSpec;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.ShardedNames;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A resource whose pods need a certificate.
 *
 * @param certified the host names in a certificate that the operator issues
 * @param required the host names that a user's certificate must contain
 */
public record CertificateHolder(HasMetadata resource, TlsSpec tls, List<String> certified, List<String> required) {
    /** A user's certificate must name the Services and all wanted pods. */
    public static CertificateHolder of(OmniSqlCluster cluster) {
        var names = Names.of(cluster);
        var spec = cluster.getSpec();
        var services = spec.services().readOnly().enabled()
                ? Stream.of(names.cluster(), names.readOnly())
                : Stream.of(names.cluster());
        var pods = IntStream.range(0, spec.replicas()).mapToObj(ordinal -> names.peerHost(names.pod(ordinal)));
        return new CertificateHolder(
                cluster,
                spec.tls(),
                withDnsNames(names.certified(), spec.tls()),
                Stream.concat(services.map(names::host), pods).toList());
    }

    /** The routers of a sharded database. */
    public static CertificateHolder of(OmniSqlShardedDatabase database) {
        var names = ShardedNames.of(database);
        return new CertificateHolder(
                database,
                database.getSpec().tls(),
                withDnsNames(names.certified(), database.getSpec().tls()),
                List.of(names.shared().host(names.database())));
    }

    private static List<String> withDnsNames(List<String> own, TlsSpec tls) {
        return Stream.concat(own.stream(), tls.dnsNames().stream())
                .distinct()
                .sorted()
                .toList();
    }

    Names names() {
        return Names.of(resource);
    }
}
