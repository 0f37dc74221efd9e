# Three nodes that accept only clients with a password and a certificate. Your Secret "orders-clients" contains the authorities of the clients'
# certificates in ca.crt. In this example cert-manager creates it, with your Issuer "self-signed", whose spec is selfSigned: {}.
# An Issuer with ca.secretName "orders-clients" can sign certificates for clients.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: orders-clients
spec:
  isCA: true
  commonName: clients of orders
  secretName: orders-clients
  issuerRef: {name: self-signed, kind: Issuer}
  duration: 87600h # Ten years.
  # With a new key, a renewal would lock out every client: cert-manager does not reissue their certificates.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
---
apiVersion: omnisql.io/v1alpha1
kind: OmniSqlCluster
metadata:
  name: orders
spec:
  replicas: 3
  storage: {size: 10Gi}
  tls:
    clientAuth: Required
    clientAuthoritySecretName: orders-clients
