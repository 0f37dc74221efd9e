package io.omnisql.operator.api;

import static io.omnisql.operator.api.ClusterDefinition.at;
import static io.omnisql.operator.api.ClusterDefinition.rule;

import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import java.util.List;

/** The rules for access from outside, which clusters and sharded databases share. */
final class ExposureRules {
    private ExposureRules() {}

    /** The API server checks the default of an object before it fills in that of its type. */
    static void restrictService(JSONSchemaProps service) {
        service.setXKubernetesValidations(List.of(
                rule(
                        "size(self.?loadBalancerSourceRanges.orValue([])) == 0 || self.type == 'LoadBalancer'",
                        "loadBalancerSourceRanges needs the type LoadBalancer"),
                rule(
                        "!has(self.externalTrafficPolicy) || self.type != 'ClusterIP'",
                        "externalTrafficPolicy needs the type LoadBalancer or NodePort")));
        var range = at(service, "loadBalancerSourceRanges").getItems().getSchema();
        range.setMaxLength(43L);
        range.setXKubernetesValidations(List.of(rule(
                "isCIDR(self) && cidr(self) == cidr(self).masked()",
                "write a network such as 192.0.2.0/24, or 192.0.2.7/32 for one address")));
    }

    /** The last label begins with a letter, so that no name is an IP address. */
    static void restrictCertifiedNames(JSONSchemaProps tls) {
        tls.setXKubernetesValidations(List.of(rule(
                "size(self.?dnsNames.orValue([])) == 0 || self.mode == 'Operator'",
                "dnsNames needs the mode Operator: the operator cannot add names to another certificate")));
        var name = at(tls, "dnsNames").getItems().getSchema();
        name.setMaxLength(253L);
        name.setXKubernetesValidations(List.of(rule(
                "self.matches('^([*][.])?([a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?[.])*[a-z]([-a-z0-9]{0,61}[a-z0-9])?$')",
                "write a host name in lower case, such as db.example.org, and no IP address")));
    }
}
