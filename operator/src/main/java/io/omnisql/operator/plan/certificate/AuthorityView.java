package io.omnisql.operator.plan.certificate;

import io.omnisql.certificates.Lifetime;

/**
 * The properties of a certificate authority that the planner uses.
 *
 * @param fingerprint SHA-256 digest that identifies the certificate
 */
public record AuthorityView(String fingerprint, Lifetime lifetime) {}
