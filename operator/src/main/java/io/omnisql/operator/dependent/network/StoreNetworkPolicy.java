package io.omnisql.operator.dependent.network;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyEgressRule;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyEgressRuleBuilder;
import io.omnisql.operator.api.StoreSpec;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Role;
import io.omnisql.operator.dependent.node.StoreAccess;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The NetworkPolicy that lets the members reach the store of their backups, and that of a restore until the cluster exists. A policy cannot
 * name a host, so it opens the store's port at any address.
 */
public final class StoreNetworkPolicy {
    private static final int HTTP = 80;
    private static final int HTTPS = 443;
    private static final int GKE_METADATA = 988;
    private static final Pattern PORT = Pattern.compile("^https?://[^/:]+:([0-9]+)");

    private StoreNetworkPolicy() {}

    /** The wanted NetworkPolicy; empty if the cluster needs none. */
    public static Optional<NetworkPolicy> desired(DesiredState desired) {
        var rules = StoreAccess.of(desired, Role.MEMBER).stream()
                .filter(access -> !access.isRestore() || !desired.initialized())
                .map(StoreAccess::store)
                .filter(StoreSpec::allowEgress)
                .flatMap(store -> Stream.concat(Stream.of(anywhere(port(store))), identityProviders(store)))
                .distinct()
                .toList();
        if (!desired.spec().networkPolicy().enabled() || rules.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(NetworkRules.of(desired, "store")
                .editSpec()
                .withNewPodSelector()
                .withMatchLabels(desired.names().selector())
                .endPodSelector()
                .withPolicyTypes("Egress")
                .withEgress(rules)
                .endSpec()
                .build());
    }

    private static int port(StoreSpec store) {
        String endpoint = Objects.requireNonNullElse(store.endpoint(), "https://");
        Matcher port = PORT.matcher(endpoint);
        return port.find() ? Integer.parseInt(port.group(1)) : endpoint.startsWith("https:") ? HTTPS : HTTP;
    }

    /**
     * GKE's metadata server has one address with Dataplane V2 and another without. The agent of EKS Pod Identity has one for each version
     * of IP. The others exchange a token over HTTPS.
     */
    private static Stream<NetworkPolicyEgressRule> identityProviders(StoreSpec store) {
        if (!store.workloadIdentity()) {
            return store.provider() == StoreSpec.Provider.GOOGLE ? Stream.of(anywhere(HTTPS)) : Stream.empty();
        }
        return switch (store.provider()) {
            case GOOGLE -> Stream.of(at("169.254.169.254/32", HTTP), at("169.254.169.252/32", GKE_METADATA));
            case S3 -> Stream.of(anywhere(HTTPS), at("169.254.170.23/32", HTTP), at("fd00:ec2::23/128", HTTP));
            case AZURE -> Stream.of(anywhere(HTTPS));
        };
    }

    private static NetworkPolicyEgressRule anywhere(int port) {
        return new NetworkPolicyEgressRuleBuilder()
                .withPorts(NetworkRules.tcp(port))
                .build();
    }

    private static NetworkPolicyEgressRule at(String cidr, int port) {
        return new NetworkPolicyEgressRuleBuilder(anywhere(port))
                .withTo(NetworkRules.addresses(cidr))
                .build();
    }
}
