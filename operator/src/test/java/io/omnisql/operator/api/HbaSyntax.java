package io.omnisql.operator.api;

import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.api.model.apiextensions.v1.ValidationRuleBuilder;
import java.util.List;

/** The rules of pg_hba.conf that the API server accepts. A node must accept each of them, or its pod could not start. */
final class HbaSyntax {
    private static final String NAME = "[+]?[A-Za-z0-9_.-]{1,63}";
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final String IPV4 = "(%1$s[.]){3}%1$s/(3[0-2]|[12]?[0-9])".formatted(OCTET);

    /** The first group is not zero, which excludes IPv4-mapped addresses. */
    private static final String IPV6 =
            "(::1?|[1-9a-f][0-9a-f]{0,3}((%1$s){7}|(%1$s){0,6}::|(%1$s){0,3}:(%1$s){1,3}))/(12[0-8]|1[01][0-9]|[1-9]?[0-9])"
                    .formatted(":[0-9a-f]{1,4}");

    private static final String METHOD = "(reject|cert|(scram-sha-256|md5)( +clientcert=verify-(ca|full))?)";
    private static final String RULE =
            "^host(ssl|nossl)?( +%1$s(,%1$s)*){2} +(all|%2$s|%3$s) +%4$s$".formatted(NAME, IPV4, IPV6, METHOD);

    private HbaSyntax() {}

    static void restrict(JSONSchemaProps rule) {
        rule.setMaxLength(500L);
        rule.setXKubernetesValidations(List.of(
                new ValidationRuleBuilder()
                        .withRule("self.matches('" + RULE + "')")
                        .withMessage(
                                "a rule has these fields: host, hostssl or hostnossl; databases; roles; all or a CIDR address; scram-sha-256, cert or reject")
                        .build(),
                new ValidationRuleBuilder()
                        .withRule("self.startsWith('hostssl ') || !self.matches('cert(=verify-[a-z]+)?$')")
                        .withMessage("a rule with a client certificate must have the type hostssl")
                        .build()));
    }
}
