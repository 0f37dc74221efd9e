apiVersion: v2
name: omnisql-operator
description: Operator for OmniSQL, a PostgreSQL database that is replicated through a consensus log.
type: application
version: 0.3.0
# Tag of the images where the values name none.
appVersion: dev
kubeVersion: ">=1.33.0-0"
keywords: [database, postgresql, sql, operator]
annotations:
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: "true"
