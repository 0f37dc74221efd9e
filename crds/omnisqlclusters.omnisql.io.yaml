# Generated from io.omnisql.operator.api by CustomResourceDefinitionTest; do not edit.
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "omnisqlclusters.omnisql.io"
spec:
  group: "omnisql.io"
  names:
    kind: "OmniSqlCluster"
    categories:
    - "all"
    - "omnisql"
    plural: "omnisqlclusters"
    shortNames:
    - "osc"
    singular: "omnisqlcluster"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".status.ready"
      name: "Ready"
      priority: 0
      type: "string"
    - jsonPath: ".status.leader"
      name: "Leader"
      priority: 0
      type: "string"
    - jsonPath: ".status.configurationId"
      name: "Config"
      priority: 0
      type: "integer"
    - jsonPath: ".status.version"
      name: "Version"
      priority: 0
      type: "string"
    - jsonPath: ".status.phase"
      name: "Phase"
      priority: 0
      type: "string"
    - jsonPath: ".spec.storage.size"
      name: "Storage"
      priority: 1
      type: "string"
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      priority: 0
      type: "date"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        properties:
          spec:
            properties:
              appSecretMetadata:
                description: "Labels and annotations for the Secret NAME-app alone,\
                  \ such as those of a tool that copies it."
                properties:
                  annotations:
                    additionalProperties:
                      maxLength: 4096
                      type: "string"
                    default: {}
                    maxProperties: 32
                    type: "object"
                    x-kubernetes-validations:
                    - message: "a key must be a name such as team or example.org/team"
                      rule: "self.all(k, !format.qualifiedName().validate(k).hasValue())"
                    - message: "a key must not be one that the operator or Kubernetes\
                        \ sets, such as app.kubernetes.io/name, instance, component\
                        \ or managed-by"
                      rule: "self.all(k, !k.matches('^(omnisql[.]io/.*|app[.]kubernetes[.]io/(name|instance|component|managed-by)|(statefulset|apps|batch|pv)[.]kubernetes[.]io/.*|controller-revision-hash|pod-template-hash)$'))"
                  labels:
                    additionalProperties:
                      pattern: "^([A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?$"
                      type: "string"
                    default: {}
                    maxProperties: 32
                    type: "object"
                    x-kubernetes-validations:
                    - message: "a key must be a name such as team or example.org/team"
                      rule: "self.all(k, !format.qualifiedName().validate(k).hasValue())"
                    - message: "a key must not be one that the operator or Kubernetes\
                        \ sets, such as app.kubernetes.io/name, instance, component\
                        \ or managed-by"
                      rule: "self.all(k, !k.matches('^(omnisql[.]io/.*|app[.]kubernetes[.]io/(name|instance|component|managed-by)|(statefulset|apps|batch|pv)[.]kubernetes[.]io/.*|controller-revision-hash|pod-template-hash)$'))"
                type: "object"
              backup:
                description: "Backups to an object store. After a change the members'\
                  \ pods are replaced one at a time."
                properties:
                  encryption:
                    description: "Encryption with age. If missing: backups are not\
                      \ encrypted."
                    properties:
                      identitySecretName:
                        description: "Name of a Secret with a private key in the key\
                          \ identity. Only verifications need it."
                        pattern: "^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$"
                        type: "string"
                      recipients:
                        description: "Public keys, as age-keygen prints them. Each\
                          \ of their private keys can restore the backups."
                        items:
                          pattern: "^age1[02-9ac-hj-np-z]{58}$"
                          type: "string"
                        maxItems: 8
                        minItems: 1
                        type: "array"
                    required:
                    - "recipients"
                    type: "object"
                  retention:
                    default: "7d"
                    description: "Every moment of this period stays restorable. Older\
                      \ backups are deleted. The units are d, h, m (minutes, not months)\
                      \ and s."
                    maxLength: 7
                    type: "string"
                    x-kubernetes-validations:
                    - message: "retention must be a period such as 90m, 24h or 7d"
                      rule: "self.matches('^[1-9][0-9]{0,5}[smhd]$')"
                  schedule:
                    default: "24h"
                    description: "When a base backup is taken: an interval (90m, 24h,\
                      \ 7d), five cron fields in UTC, or 'off'. The first backup is\
                      \ always taken."
                    maxLength: 100
                    type: "string"
                    x-kubernetes-validations:
                    - message: "schedule must be an interval such as 24h, five cron\
                        \ fields, or 'off'"
                      rule: "self == 'off' || self.matches('^[1-9][0-9]{0,5}[smhd]$')\
                        \ || (size(self.split(' ')) == 5 && !self.contains('/0') &&\
                        \ (self.split(' ')[0] + ',').matches('^(([*]|[0-5]?[0-9](-[0-5]?[0-9])?)(/[1-5]?[0-9])?,)+$')\
                        \ && (self.split(' ')[1] + ',').matches('^(([*]|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/[1-5]?[0-9])?,)+$')\
                        \ && (self.split(' ')[2] + ',').matches('^(([*]|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/[1-5]?[0-9])?,)+$')\
                        \ && (self.split(' ')[3] + ',').matches('^(([*]|(0?[1-9]|1[0-2])(-(0?[1-9]|1[0-2]))?)(/[1-5]?[0-9])?,)+$')\
                        \ && (self.split(' ')[4] + ',').matches('^(([*]|([0-7]|MON|TUE|WED|THU|FRI|SAT|SUN)(-([0-7]|MON|TUE|WED|THU|FRI|SAT|SUN))?)(/[1-5]?[0-9])?,)+$'))"
                  store:
                    description: "Where the backups are stored. Each cluster writes\
                      \ into a folder of its own."
                    properties:
                      allowEgress:
                        default: true
                        description: "Whether the NetworkPolicies let the members\
                          \ connect to the store's port at any address. If false,\
                          \ list the store in networkPolicy.egress."
                        type: "boolean"
                      authoritySecretName:
                        description: "Name of a Secret with the certificate authorities\
                          \ of an S3 endpoint in the key ca.crt. Nodes load changes\
                          \ without a restart. If missing: the public authorities."
                        pattern: "^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$"
                        type: "string"
                      credentialsSecretName:
                        description: "Name of a Secret with AWS_ACCESS_KEY_ID and\
                          \ AWS_SECRET_ACCESS_KEY, with GOOGLE_SERVICE_ACCOUNT_KEY,\
                          \ or with AZURE_STORAGE_ACCOUNT and AZURE_STORAGE_KEY or\
                          \ AZURE_STORAGE_SAS_TOKEN. Nodes load changes without a\
                          \ restart."
                        pattern: "^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$"
                        type: "string"
                      endpoint:
                        description: "URL of the store, if it is not the provider's\
                          \ own."
                        maxLength: 500
                        type: "string"
                        x-kubernetes-validations:
                        - message: "endpoint must be an http:// or https:// URL without\
                            \ credentials"
                          rule: "self.matches('^https?://[A-Za-z0-9_.-]+(:[1-9][0-9]{0,4})?(/[A-Za-z0-9_./-]*)?$')\
                            \ && (self.find(':[0-9]+') == '' || int(self.find(':[0-9]+').substring(1))\
                            \ < 65536)"
                      location:
                        description: "s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or azblob://CONTAINER/PREFIX.\
                          \ The bucket must exist."
                        maxLength: 500
                        type: "string"
                        x-kubernetes-validations:
                        - message: "location must be s3://BUCKET/PREFIX, gs://BUCKET/PREFIX\
                            \ or azblob://CONTAINER/PREFIX, with letters, digits and\
                            \ _.=/-"
                          rule: "self.matches('^(s3|gs|azblob)://[A-Za-z0-9][A-Za-z0-9_.-]*(/[A-Za-z0-9_.=/-]*)?$')"
                      region:
                        description: "Region of an S3 bucket. If missing: us-east-1."
                        pattern: "^[A-Za-z0-9_-]{1,63}$"
                        type: "string"
                      workloadIdentity:
                        default: false
                        description: "Whether the platform provides the credentials,\
                          \ for the ServiceAccount of the cluster. See spec.serviceAccount."
                        type: "boolean"
                    required:
                    - "location"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "set credentialsSecretName or workloadIdentity"
                      rule: "has(self.credentialsSecretName) || self.workloadIdentity"
                    - message: "Azure needs its account: set endpoint, or AZURE_STORAGE_ACCOUNT\
                        \ in the Secret of credentialsSecretName"
                      rule: "!self.location.startsWith('azblob:') || has(self.credentialsSecretName)\
                        \ || has(self.endpoint)"
                    - message: "authoritySecretName needs an s3:// location and an\
                        \ https:// endpoint"
                      rule: "!has(self.authoritySecretName) || (self.location.startsWith('s3:')\
                        \ && has(self.endpoint) && self.endpoint.startsWith('https:'))"
                  verificationSchedule:
                    description: "When the newest base backup is restored on trial,\
                      \ on the volume of a member: an interval or five cron fields.\
                      \ If missing: never."
                    maxLength: 100
                    type: "string"
                    x-kubernetes-validations:
                    - message: "verificationSchedule must be an interval such as 7d,\
                        \ or five cron fields"
                      rule: "self.matches('^[1-9][0-9]{0,5}[smhd]$') || (size(self.split('\
                        \ ')) == 5 && !self.contains('/0') && (self.split(' ')[0]\
                        \ + ',').matches('^(([*]|[0-5]?[0-9](-[0-5]?[0-9])?)(/[1-5]?[0-9])?,)+$')\
                        \ && (self.split(' ')[1] + ',').matches('^(([*]|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/[1-5]?[0-9])?,)+$')\
                        \ && (self.split(' ')[2] + ',').matches('^(([*]|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/[1-5]?[0-9])?,)+$')\
                        \ && (self.split(' ')[3] + ',').matches('^(([*]|(0?[1-9]|1[0-2])(-(0?[1-9]|1[0-2]))?)(/[1-5]?[0-9])?,)+$')\
                        \ && (self.split(' ')[4] + ',').matches('^(([*]|([0-7]|MON|TUE|WED|THU|FRI|SAT|SUN)(-([0-7]|MON|TUE|WED|THU|FRI|SAT|SUN))?)(/[1-5]?[0-9])?,)+$'))"
                required:
                - "store"
                type: "object"
                x-kubernetes-validations:
                - message: "verificationSchedule needs encryption.identitySecretName,\
                    \ to read the encrypted backups"
                  rule: "!has(self.verificationSchedule) || !has(self.encryption)\
                    \ || has(self.encryption.identitySecretName)"
              bootstrap:
                description: "The data with which a new cluster begins. If missing:\
                  \ an empty database."
                properties:
                  fromBackup:
                    description: "Restores a backup of another cluster. Volumes that\
                      \ have data are never overwritten."
                    properties:
                      archive:
                        description: "Id of the archive, or its beginning, which is\
                          \ status.clusterUid of the origin. Or latest: the newest\
                          \ archive with a base backup for the target. Needed if the\
                          \ location has several archives."
                        pattern: "^(latest|[0-9a-f][0-9a-f_-]{0,62})$"
                        type: "string"
                      backup:
                        description: "Id or name of the base backup to begin with.\
                          \ If missing: the newest one before the target."
                        pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$"
                        type: "string"
                      identitySecretName:
                        description: "Name of a Secret with the private key of an\
                          \ encrypted archive, in the key identity."
                        pattern: "^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$"
                        type: "string"
                      standby:
                        description: "Makes a standby cluster: one pod keeps following\
                          \ the archive and answers reads, until the promotion."
                        properties:
                          delay:
                            description: "A commit is replayed only when it is this\
                              \ old, such as 30m or 48h."
                            maxLength: 6
                            type: "string"
                            x-kubernetes-validations:
                            - message: "delay must be a period such as 90s, 30m or\
                                \ 48h, and at most 576h"
                              rule: "self.matches('^[0-9]{1,5}[smh]$') && duration(self)\
                                \ <= duration('576h')"
                          force:
                            default: false
                            description: "Lets the promotion give up the WAL that\
                              \ it cannot read, after a gap or in a lost store."
                            type: "boolean"
                          promote:
                            default: false
                            description: "Replays the rest of the archive and takes\
                              \ writes. Stop the source cluster first."
                            type: "boolean"
                        type: "object"
                        x-kubernetes-validations:
                        - message: "force needs promote"
                          rule: "self.promote || !self.force"
                        - message: "a promotion cannot be taken back"
                          rule: "(self.promote || !oldSelf.promote) && (self.force\
                            \ || !oldSelf.force)"
                      store:
                        description: "The store in spec.backup of the origin."
                        properties:
                          allowEgress:
                            default: true
                            description: "Whether the NetworkPolicies let the members\
                              \ connect to the store's port at any address. If false,\
                              \ list the store in networkPolicy.egress."
                            type: "boolean"
                          authoritySecretName:
                            description: "Name of a Secret with the certificate authorities\
                              \ of an S3 endpoint in the key ca.crt. Nodes load changes\
                              \ without a restart. If missing: the public authorities."
                            pattern: "^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$"
                            type: "string"
                          credentialsSecretName:
                            description: "Name of a Secret with AWS_ACCESS_KEY_ID\
                              \ and AWS_SECRET_ACCESS_KEY, with GOOGLE_SERVICE_ACCOUNT_KEY,\
                              \ or with AZURE_STORAGE_ACCOUNT and AZURE_STORAGE_KEY\
                              \ or AZURE_STORAGE_SAS_TOKEN. Nodes load changes without\
                              \ a restart."
                            pattern: "^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$"
                            type: "string"
                          endpoint:
                            description: "URL of the store, if it is not the provider's\
                              \ own."
                            maxLength: 500
                            type: "string"
                            x-kubernetes-validations:
                            - message: "endpoint must be an http:// or https:// URL\
                                \ without credentials"
                              rule: "self.matches('^https?://[A-Za-z0-9_.-]+(:[1-9][0-9]{0,4})?(/[A-Za-z0-9_./-]*)?$')\
                                \ && (self.find(':[0-9]+') == '' || int(self.find(':[0-9]+').substring(1))\
                                \ < 65536)"
                          location:
                            description: "s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or\
                              \ azblob://CONTAINER/PREFIX. The bucket must exist."
                            maxLength: 500
                            type: "string"
                            x-kubernetes-validations:
                            - message: "location must be s3://BUCKET/PREFIX, gs://BUCKET/PREFIX\
                                \ or azblob://CONTAINER/PREFIX, with letters, digits\
                                \ and _.=/-"
                              rule: "self.matches('^(s3|gs|azblob)://[A-Za-z0-9][A-Za-z0-9_.-]*(/[A-Za-z0-9_.=/-]*)?$')"
                          region:
                            description: "Region of an S3 bucket. If missing: us-east-1."
                            pattern: "^[A-Za-z0-9_-]{1,63}$"
                            type: "string"
                          workloadIdentity:
                            default: false
                            description: "Whether the platform provides the credentials,\
                              \ for the ServiceAccount of the cluster. See spec.serviceAccount."
                            type: "boolean"
                        required:
                        - "location"
                        type: "object"
                        x-kubernetes-validations:
                        - message: "set credentialsSecretName or workloadIdentity"
                          rule: "has(self.credentialsSecretName) || self.workloadIdentity"
                        - message: "Azure needs its account: set endpoint, or AZURE_STORAGE_ACCOUNT\
                            \ in the Secret of credentialsSecretName"
                          rule: "!self.location.startsWith('azblob:') || has(self.credentialsSecretName)\
                            \ || has(self.endpoint)"
                        - message: "authoritySecretName needs an s3:// location and\
                            \ an https:// endpoint"
                          rule: "!has(self.authoritySecretName) || (self.location.startsWith('s3:')\
                            \ && has(self.endpoint) && self.endpoint.startsWith('https:'))"
                      targetIndex:
                        description: "Keeps the writes up to this index of the origin's\
                          \ log."
                        minimum: 1.0
                        type: "integer"
                      targetName:
                        description: "Keeps what happened before this restore point."
                        pattern: "^[A-Za-z0-9_]([A-Za-z0-9 ._:-]{0,61}[A-Za-z0-9_])?$"
                        type: "string"
                      targetTime:
                        description: "Keeps the transactions that committed until\
                          \ this time, such as 2030-01-31T12:00:00Z, 2030-01-31 13:00:00+01\
                          \ or Thu Jan 31 12:00:00 UTC 2030."
                        maxLength: 40
                        type: "string"
                        x-kubernetes-validations:
                        - message: "targetTime must be a time with an offset, such\
                            \ as 2030-01-31T12:00:00Z"
                          rule: "(self.matches('^[0-9-]{10}[T ][0-9:]{8}([.][0-9]{1,9})?\
                            \ ?(Z|UTC|[+-][01][0-9](:?[0-9]{2})?)$') && !format.datetime().validate(self.substring(0,\
                            \ 10) + 'T' + self.substring(11, 19) + 'Z').hasValue())\
                            \ || (self.matches('^([A-Z][a-z]{2} ){2} ?[0-9]{1,2} (([01][0-9]|2[0-3])(:[0-5][0-9]){2}|(0[1-9]|1[0-2])(:[0-5][0-9]){2}\
                            \ [AP]M) (UTC|[+-](0[0-9]|1[0-4])(:?[0-5][0-9])?) 2[0-9]{3}$')\
                            \ && self.substring(0, 3) == ['Sun', 'Mon', 'Tue', 'Wed',\
                            \ 'Thu', 'Fri', 'Sat'][timestamp(self.find('[0-9]{4}$')\
                            \ + '-' + 'Jan01Feb02Mar03Apr04May05Jun06Jul07Aug08Sep09Oct10Nov11Dec12'.find(self.substring(4,\
                            \ 7) + '..').find('..$') + '-' + ('0' + self.find('[0-9]+')).find('..$')\
                            \ + 'T00:00:00Z').getDayOfWeek('UTC')])"
                    required:
                    - "store"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "set at most one of targetTime, targetIndex and targetName"
                      rule: "[has(self.targetTime), has(self.targetIndex), has(self.targetName)].filter(given,\
                        \ given).size() <= 1"
                    - message: "targetIndex needs the id of an archive, not latest:\
                        \ indexes begin again in each archive"
                      rule: "!has(self.targetIndex) || !has(self.archive) || self.archive\
                        \ != 'latest'"
                    - message: "a standby cluster follows the whole archive, so set\
                        \ no target"
                      rule: "!has(self.standby) || !(has(self.targetTime) || has(self.targetIndex)\
                        \ || has(self.targetName))"
                    - message: "standby cannot be added or removed: set standby.promote,\
                        \ or create another cluster"
                      rule: "has(self.standby) == has(oldSelf.standby)"
                  fromImport:
                    description: "Copies databases of an existing PostgreSQL, once,\
                      \ as the first role."
                    properties:
                      allowOtherCollation:
                        description: "Whether text may sort in another order than\
                          \ at the source."
                        type: "boolean"
                      clientCertificateSecretName:
                        description: "With tls.clientAuth Required: name of a Secret\
                          \ with a client certificate in tls.crt and tls.key."
                        pattern: "^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$"
                        type: "string"
                      database:
                        default: "omnisql"
                        description: "The database that gets the data: omnisql, or\
                          \ one in spec.databases."
                        maxLength: 63
                        type: "string"
                      databases:
                        description: "Databases to copy under their own names, instead\
                          \ of that of the URI. * means all except postgres and templates."
                        items:
                          type: "string"
                        maxItems: 100
                        minItems: 1
                        type: "array"
                      deadlineSeconds:
                        default: 86400
                        description: "The import fails if its attempts together take\
                          \ longer."
                        maximum: 2592000.0
                        minimum: 60.0
                        type: "integer"
                      requireEqualCounts:
                        description: "No effect: different row counts are always an\
                          \ error."
                        type: "boolean"
                      roles:
                        description: "No effect: every import keeps roles, owners\
                          \ and privileges."
                        type: "boolean"
                      sourceSecretName:
                        description: "Name of a Secret with the URI or connection\
                          \ string of the source in the key uri. All its keys are\
                          \ files in /etc/omnisql-secrets/source."
                        pattern: "^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$"
                        type: "string"
                    required:
                    - "sourceSecretName"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "set either database or databases"
                      rule: "!has(self.databases) || self.database == 'omnisql'"
                    - message: "* must be the only entry of databases"
                      rule: "!has(self.databases) || self.databases.size() == 1 ||\
                        \ !('*' in self.databases)"
                type: "object"
                x-kubernetes-validations:
                - message: "set either fromBackup or fromImport"
                  rule: "has(self.fromBackup) != has(self.fromImport)"
              consensus:
                default: {}
                description: "Replication protocol and default read level."
                properties:
                  defaultReadLevel:
                    default: "leader"
                    description: "Read level of sessions that do not set one."
                    enum:
                    - "leader"
                    - "linearizable"
                    - "local"
                    type: "string"
                  electionTimeoutMs:
                    default: 500
                    description: "Approximate time without a message from the leader\
                      \ before the nodes elect another one."
                    maximum: 60000.0
                    minimum: 200.0
                    type: "integer"
                    x-kubernetes-validations:
                    - message: "electionTimeoutMs must be a multiple of 50"
                      rule: "self % 50 == 0"
                type: "object"
              databases:
                default: []
                description: "Databases with their owners and extensions. List omnisql\
                  \ to give it extensions. Databases that are not in this list stay\
                  \ as they are."
                items:
                  properties:
                    ensure:
                      default: "present"
                      description: "present: the database is created if necessary.\
                        \ absent: it is dropped with all its data, once it has no\
                        \ sessions."
                      enum:
                      - "absent"
                      - "present"
                      type: "string"
                    extensions:
                      default: []
                      description: "Extensions, each after those that it requires.\
                        \ Extensions that are not in this list stay as they are."
                      items:
                        properties:
                          ensure:
                            default: "present"
                            description: "present: the extension is created if necessary.\
                              \ absent: it is dropped if nothing depends on it."
                            enum:
                            - "absent"
                            - "present"
                            type: "string"
                          name:
                            maxLength: 63
                            pattern: "^[a-zA-Z0-9_][a-zA-Z0-9_-]*$"
                            type: "string"
                          schema:
                            description: "Schema of the extension's objects. It must\
                              \ exist. If missing: public."
                            maxLength: 63
                            pattern: "^[a-z_][a-z0-9_-]*$"
                            type: "string"
                          version:
                            description: "Version to create or update to. If missing:\
                              \ the image's default at creation, and no updates."
                            maxLength: 63
                            pattern: "^[a-zA-Z0-9][a-zA-Z0-9._-]*$"
                            type: "string"
                        required:
                        - "name"
                        type: "object"
                      maxItems: 50
                      type: "array"
                      x-kubernetes-list-map-keys:
                      - "name"
                      x-kubernetes-list-type: "map"
                    name:
                      maxLength: 63
                      pattern: "^[a-z_][a-z0-9_-]*$"
                      type: "string"
                      x-kubernetes-validations:
                      - message: "the name of a database must not be postgres, template0\
                          \ or template1"
                        rule: "!(self in ['postgres', 'template0', 'template1'])"
                    owner:
                      description: "Role that owns the database. If missing: a new\
                        \ database belongs to the first role, and an existing one\
                        \ keeps its owner."
                      maxLength: 63
                      pattern: "^[a-z_][a-z0-9_-]*$"
                      type: "string"
                    schemas:
                      default: []
                      description: "Schemas and their owners. Schemas that are not\
                        \ in this list stay as they are."
                      items:
                        properties:
                          ensure:
                            default: "present"
                            description: "present: the schema is created if necessary.\
                              \ absent: it is dropped if it is empty."
                            enum:
                            - "absent"
                            - "present"
                            type: "string"
                          name:
                            maxLength: 63
                            pattern: "^[a-z_][a-z0-9_-]*$"
                            type: "string"
                            x-kubernetes-validations:
                            - message: "the name of a schema must not be information_schema\
                                \ or begin with pg_ or omnisql"
                              rule: "!self.startsWith('pg_') && !self.startsWith('omnisql')\
                                \ && self != 'information_schema'"
                          owner:
                            description: "Role that owns the schema. If missing: the\
                              \ owner in the entry of its database, else the first\
                              \ role."
                            maxLength: 63
                            pattern: "^[a-z_][a-z0-9_-]*$"
                            type: "string"
                        required:
                        - "name"
                        type: "object"
                      maxItems: 50
                      type: "array"
                      x-kubernetes-list-map-keys:
                      - "name"
                      x-kubernetes-list-type: "map"
                  required:
                  - "name"
                  type: "object"
                  x-kubernetes-validations:
                  - message: "the database omnisql cannot be dropped"
                    rule: "self.name != 'omnisql' || self.ensure == 'present'"
                maxItems: 50
                type: "array"
                x-kubernetes-list-map-keys:
                - "name"
                x-kubernetes-list-type: "map"
              fencedOrdinal:
                description: "Stops node and PostgreSQL in the pod with this ordinal,\
                  \ so that you can inspect its files. Meanwhile the operator does\
                  \ not scale, update or repair the members."
                maximum: 8.0
                minimum: 0.0
                type: "integer"
              gateway:
                description: "Gateways behind the Service NAME. Their clients keep\
                  \ their connections when a member stops. If missing: none."
                properties:
                  image:
                    description: "Image of the node for the gateways. If missing:\
                      \ they begin with the members' image, and keep it when the members\
                      \ are updated."
                    minLength: 1
                    type: "string"
                  maxConnections:
                    default: 500
                    description: "Number of clients of each gateway."
                    maximum: 10000.0
                    minimum: 1.0
                    type: "integer"
                  replicas:
                    default: 2
                    description: "Number of gateways."
                    maximum: 32.0
                    minimum: 0.0
                    type: "integer"
                  resources:
                    default: {}
                    description: "Resource requests. The memory limit equals the request."
                    properties:
                      cpu:
                        allOf:
                        - anyOf:
                          - enum:
                            - "this value in quotes, such as 'on' or '0.5'"
                          - multipleOf: 1.0
                            not:
                              enum:
                              - true
                              - false
                        anyOf:
                        - type: "integer"
                        - type: "string"
                        default: "100m"
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: "cpu must be a quantity that is not negative"
                          rule: "type(self) == int ? self >= 0 : isQuantity(self)\
                            \ && !self.startsWith('-')"
                      memory:
                        default: "640Mi"
                        type: "string"
                        x-kubernetes-validations:
                        - message: "memory must be a quantity"
                          rule: "isQuantity(self)"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "memory of a gateway must be at least 512Mi"
                      rule: "!has(self.memory) || !isQuantity(self.memory) || quantity(self.memory).compareTo(quantity('512Mi'))\
                        \ >= 0"
                  stopTimeoutSeconds:
                    default: 1800
                    description: "How long a gateway that stops waits for its clients\
                      \ to disconnect."
                    maximum: 86400.0
                    minimum: 1.0
                    type: "integer"
                type: "object"
              hibernate:
                default: false
                description: "Stops all pods. The volumes of the members stay."
                type: "boolean"
              images:
                default: {}
                description: "Container images. Default: the images of the operator's\
                  \ release."
                properties:
                  node:
                    description: "Image of the node."
                    type: "string"
                  postgres:
                    description: "Image of PostgreSQL."
                    type: "string"
                  pullPolicy:
                    default: "IfNotPresent"
                    enum:
                    - "Always"
                    - "IfNotPresent"
                    - "Never"
                    type: "string"
                  pullSecret:
                    description: "Name of the Secret for the image registry."
                    type: "string"
                type: "object"
              logging:
                default: {}
                description: "Logs of the nodes."
                properties:
                  clientData:
                    default: true
                    description: "Whether PostgreSQL's log has the errors of statements,\
                      \ the details of messages and bound values."
                    type: "boolean"
                  format:
                    default: "json"
                    enum:
                    - "json"
                    - "text"
                    type: "string"
                  level:
                    default: "INFO"
                    enum:
                    - "DEBUG"
                    - "INFO"
                    - "WARN"
                    type: "string"
                type: "object"
              monitoring:
                default: {}
                description: "Objects for the Prometheus operator, and your own metrics."
                properties:
                  podMonitor:
                    default: {}
                    description: "PodMonitor: Prometheus collects the metrics of the\
                      \ nodes."
                    properties:
                      enabled:
                        default: false
                        description: "Whether the object exists. If the Prometheus\
                          \ operator is missing, the condition Monitored reports it."
                        type: "boolean"
                      labels:
                        additionalProperties:
                          type: "string"
                        default: {}
                        description: "Labels by which your Prometheus selects the\
                          \ object."
                        type: "object"
                    type: "object"
                  prometheusRule:
                    default: {}
                    description: "PrometheusRule: alerts for this cluster. Requires\
                      \ podMonitor."
                    properties:
                      enabled:
                        default: false
                        description: "Whether the object exists. If the Prometheus\
                          \ operator is missing, the condition Monitored reports it."
                        type: "boolean"
                      labels:
                        additionalProperties:
                          type: "string"
                        default: {}
                        description: "Labels by which your Prometheus selects the\
                          \ object."
                        type: "object"
                    type: "object"
                  queries:
                    default: []
                    description: "Your own metrics. Each node runs these queries as\
                      \ the role omnisql_metrics."
                    items:
                      properties:
                        labels:
                          default: []
                          description: "Columns that become labels. Values of rows\
                            \ with equal labels are added."
                          items:
                            maxLength: 63
                            pattern: "^[a-z][a-z0-9_]*$"
                            type: "string"
                            x-kubernetes-validations:
                            - message: "a label must not have the name value or server"
                              rule: "!(self in ['value', 'server'])"
                          maxItems: 5
                          type: "array"
                          x-kubernetes-list-type: "set"
                        name:
                          description: "The metric has the name omnisql_query_NAME_value."
                          maxLength: 63
                          pattern: "^[a-z][a-z0-9_]*$"
                          type: "string"
                        sql:
                          description: "One query that returns a number in the column\
                            \ value, and a column for each label."
                          maxLength: 4000
                          minLength: 1
                          type: "string"
                      required:
                      - "name"
                      - "sql"
                      type: "object"
                    maxItems: 20
                    type: "array"
                    x-kubernetes-list-map-keys:
                    - "name"
                    x-kubernetes-list-type: "map"
                type: "object"
                x-kubernetes-validations:
                - message: "prometheusRule needs podMonitor: the alerts use labels\
                    \ that the PodMonitor sets"
                  rule: "!has(self.prometheusRule) || !self.prometheusRule.enabled\
                    \ || (has(self.podMonitor) && self.podMonitor.enabled)"
              networkPolicy:
                default: {}
                description: "Network access to the nodes."
                properties:
                  clients:
                    default: []
                    description: "Pods that may connect as clients. If empty: all\
                      \ pods in the namespace of the cluster."
                    items:
                      properties:
                        namespaceLabels:
                          additionalProperties:
                            type: "string"
                          description: "Labels of the namespaces. If missing: the\
                            \ namespace of the cluster."
                          type: "object"
                        podLabels:
                          additionalProperties:
                            type: "string"
                          description: "Labels of the pods. If missing: all pods."
                          type: "object"
                      type: "object"
                    maxItems: 32
                    type: "array"
                  egress:
                    default: []
                    description: "Servers to which PostgreSQL may connect, such as\
                      \ the publisher of a subscription. If empty: none."
                    items:
                      properties:
                        cidr:
                          description: "Addresses outside Kubernetes, such as 10.1.2.3/32."
                          maxLength: 43
                          pattern: "^[0-9a-fA-F:.]+/[0-9]{1,3}$"
                          type: "string"
                        namespaceLabels:
                          additionalProperties:
                            type: "string"
                          description: "Labels of the namespaces. If missing: the\
                            \ namespace of the cluster."
                          type: "object"
                        podLabels:
                          additionalProperties:
                            type: "string"
                          description: "Labels of the pods. If missing: all pods."
                          type: "object"
                        port:
                          default: 5432
                          description: "TCP port of the server."
                          maximum: 65535.0
                          minimum: 1.0
                          type: "integer"
                      type: "object"
                      x-kubernetes-validations:
                      - message: "set either cidr, or podLabels and namespaceLabels"
                        rule: "has(self.cidr) != (has(self.podLabels) || has(self.namespaceLabels))"
                    maxItems: 32
                    type: "array"
                  enabled:
                    default: true
                    description: "Whether NetworkPolicies admit only the cluster's\
                      \ nodes, the operator, Prometheus and the clients below."
                    type: "boolean"
                type: "object"
              paused:
                default: false
                description: "Stops all changes by the operator, except the renewal\
                  \ of certificates and updates of the status."
                type: "boolean"
              podAdditions:
                description: "Sidecars, volumes and variables for members and read\
                  \ replicas. After a change the pods are replaced one at a time."
                properties:
                  env:
                    default: []
                    description: "Environment variables for the containers node and\
                      \ postgres."
                    items:
                      properties:
                        name:
                          maxLength: 128
                          pattern: "^[A-Za-z_][A-Za-z0-9_]*$"
                          type: "string"
                        value:
                          type: "string"
                        valueFrom:
                          properties:
                            configMapKeyRef:
                              properties:
                                key:
                                  type: "string"
                                name:
                                  type: "string"
                              required:
                              - "key"
                              - "name"
                              type: "object"
                            fieldRef:
                              properties:
                                apiVersion:
                                  default: "v1"
                                  type: "string"
                                fieldPath:
                                  type: "string"
                              required:
                              - "fieldPath"
                              type: "object"
                            secretKeyRef:
                              properties:
                                key:
                                  type: "string"
                                name:
                                  type: "string"
                              required:
                              - "key"
                              - "name"
                              type: "object"
                          type: "object"
                      required:
                      - "name"
                      type: "object"
                    maxItems: 32
                    type: "array"
                    x-kubernetes-list-map-keys:
                    - "name"
                    x-kubernetes-list-type: "map"
                    x-kubernetes-validations:
                    - message: "POD_NAME and the variables that begin with OMNISQL_,\
                        \ QUARKUS_, SMALLRYE_ or PG belong to the operator"
                      rule: "self.all(v, !v.name.matches('(?i)^(OMNISQL_|QUARKUS_|SMALLRYE_|PG|POD_NAME$)'))"
                  sidecars:
                    default: []
                    description: "Further containers. They run as podUser, with a\
                      \ read-only root file system."
                    items:
                      properties:
                        args:
                          default: []
                          items:
                            type: "string"
                          maxItems: 64
                          type: "array"
                        command:
                          default: []
                          items:
                            type: "string"
                          maxItems: 64
                          type: "array"
                        env:
                          default: []
                          items:
                            properties:
                              name:
                                maxLength: 128
                                pattern: "^[A-Za-z_][A-Za-z0-9_]*$"
                                type: "string"
                              value:
                                type: "string"
                              valueFrom:
                                properties:
                                  configMapKeyRef:
                                    properties:
                                      key:
                                        type: "string"
                                      name:
                                        type: "string"
                                    required:
                                    - "key"
                                    - "name"
                                    type: "object"
                                  fieldRef:
                                    properties:
                                      apiVersion:
                                        default: "v1"
                                        type: "string"
                                      fieldPath:
                                        type: "string"
                                    required:
                                    - "fieldPath"
                                    type: "object"
                                  secretKeyRef:
                                    properties:
                                      key:
                                        type: "string"
                                      name:
                                        type: "string"
                                    required:
                                    - "key"
                                    - "name"
                                    type: "object"
                                type: "object"
                            required:
                            - "name"
                            type: "object"
                          maxItems: 32
                          type: "array"
                          x-kubernetes-list-map-keys:
                          - "name"
                          x-kubernetes-list-type: "map"
                        image:
                          pattern: "^[!-~]{1,512}$"
                          type: "string"
                        name:
                          pattern: "^[a-z0-9]([-a-z0-9]{0,48}[a-z0-9])?$"
                          type: "string"
                        ports:
                          default: []
                          items:
                            properties:
                              containerPort:
                                maximum: 65535.0
                                minimum: 1.0
                                type: "integer"
                              name:
                                maxLength: 15
                                type: "string"
                            required:
                            - "containerPort"
                            - "name"
                            type: "object"
                            x-kubernetes-validations:
                            - message: "the names sql, http, peer, admin, pooler and\
                                \ queries, and the ports 5432, 7000, 8080 and 9000,\
                                \ belong to the node"
                              rule: "!(self.name in ['sql', 'http', 'peer', 'admin',\
                                \ 'pooler', 'queries']) && !(self.containerPort in\
                                \ [5432, 7000, 8080, 9000])"
                          maxItems: 8
                          type: "array"
                          x-kubernetes-list-map-keys:
                          - "containerPort"
                          x-kubernetes-list-type: "map"
                        resources:
                          description: "Resource requests. The memory limit equals\
                            \ the request."
                          properties:
                            cpu:
                              allOf:
                              - anyOf:
                                - enum:
                                  - "this value in quotes, such as 'on' or '0.5'"
                                - multipleOf: 1.0
                                  not:
                                    enum:
                                    - true
                                    - false
                              anyOf:
                              - type: "integer"
                              - type: "string"
                              default: "10m"
                              pattern: "^[0-9]{1,6}([.][0-9]{1,3}|m)?$"
                              x-kubernetes-int-or-string: true
                            memory:
                              pattern: "^[0-9]{1,6}([.][0-9]{1,3})?[MG]i?$"
                              type: "string"
                          required:
                          - "memory"
                          type: "object"
                        volumeMounts:
                          default: []
                          items:
                            properties:
                              mountPath:
                                maxLength: 256
                                type: "string"
                              name:
                                pattern: "^[a-z0-9]([-a-z0-9]{0,48}[a-z0-9])?$"
                                type: "string"
                              readOnly:
                                type: "boolean"
                              subPath:
                                type: "string"
                            required:
                            - "mountPath"
                            - "name"
                            type: "object"
                          maxItems: 16
                          type: "array"
                          x-kubernetes-list-map-keys:
                          - "mountPath"
                          x-kubernetes-list-type: "map"
                      required:
                      - "image"
                      - "name"
                      - "resources"
                      type: "object"
                    maxItems: 8
                    type: "array"
                    x-kubernetes-list-map-keys:
                    - "name"
                    x-kubernetes-list-type: "map"
                  volumeMounts:
                    default: []
                    description: "Mounts for the containers node and postgres."
                    items:
                      properties:
                        mountPath:
                          maxLength: 256
                          type: "string"
                        name:
                          pattern: "^[a-z0-9]([-a-z0-9]{0,48}[a-z0-9])?$"
                          type: "string"
                        readOnly:
                          type: "boolean"
                        subPath:
                          type: "string"
                      required:
                      - "mountPath"
                      - "name"
                      type: "object"
                    maxItems: 16
                    type: "array"
                    x-kubernetes-list-map-keys:
                    - "mountPath"
                    x-kubernetes-list-type: "map"
                    x-kubernetes-validations:
                    - message: "mountPath must be below /mnt, /usr/share, /usr/lib/postgresql/N/share\
                        \ or /etc/ssl, so that it hides no data of the node"
                      rule: "self.all(m, m.mountPath.matches('^/(mnt|usr/share|usr/lib/postgresql/[0-9]+/share|etc/ssl)/[^/]')\
                        \ && !m.mountPath.contains('..'))"
                  volumes:
                    default: []
                    description: "Volumes for volumeMounts and for the sidecars."
                    items:
                      properties:
                        configMap:
                          properties:
                            name:
                              type: "string"
                          required:
                          - "name"
                          type: "object"
                        emptyDir:
                          properties:
                            sizeLimit:
                              maxLength: 20
                              type: "string"
                              x-kubernetes-validations:
                              - message: "sizeLimit must be a quantity such as 64Mi"
                                rule: "isQuantity(self)"
                          type: "object"
                        name:
                          pattern: "^[a-z0-9]([-a-z0-9]{0,48}[a-z0-9])?$"
                          type: "string"
                        persistentVolumeClaim:
                          properties:
                            claimName:
                              type: "string"
                          required:
                          - "claimName"
                          type: "object"
                        secret:
                          properties:
                            secretName:
                              type: "string"
                          required:
                          - "secretName"
                          type: "object"
                      required:
                      - "name"
                      type: "object"
                      x-kubernetes-validations:
                      - message: "set one of configMap, secret, persistentVolumeClaim\
                          \ and emptyDir"
                        rule: "[has(self.configMap), has(self.secret), has(self.persistentVolumeClaim),\
                          \ has(self.emptyDir)].exists_one(set, set)"
                    maxItems: 16
                    type: "array"
                    x-kubernetes-list-map-keys:
                    - "name"
                    x-kubernetes-list-type: "map"
                type: "object"
              podDisruptionBudget:
                default: {}
                description: "Limit for evictions of pods."
                properties:
                  enabled:
                    default: true
                    description: "Whether PodDisruptionBudgets exist. They allow one\
                      \ eviction at a time. A single node has none."
                    type: "boolean"
                type: "object"
              podMetadata:
                description: "Labels and annotations for all pods. After a change\
                  \ the pods are replaced one at a time."
                properties:
                  annotations:
                    additionalProperties:
                      maxLength: 4096
                      type: "string"
                    default: {}
                    maxProperties: 32
                    type: "object"
                    x-kubernetes-validations:
                    - message: "a key must be a name such as team or example.org/team"
                      rule: "self.all(k, !format.qualifiedName().validate(k).hasValue())"
                    - message: "a key must not be one that the operator or Kubernetes\
                        \ sets, such as app.kubernetes.io/name, instance, component\
                        \ or managed-by"
                      rule: "self.all(k, !k.matches('^(omnisql[.]io/.*|app[.]kubernetes[.]io/(name|instance|component|managed-by)|(statefulset|apps|batch|pv)[.]kubernetes[.]io/.*|controller-revision-hash|pod-template-hash)$'))"
                  labels:
                    additionalProperties:
                      pattern: "^([A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?$"
                      type: "string"
                    default: {}
                    maxProperties: 32
                    type: "object"
                    x-kubernetes-validations:
                    - message: "a key must be a name such as team or example.org/team"
                      rule: "self.all(k, !format.qualifiedName().validate(k).hasValue())"
                    - message: "a key must not be one that the operator or Kubernetes\
                        \ sets, such as app.kubernetes.io/name, instance, component\
                        \ or managed-by"
                      rule: "self.all(k, !k.matches('^(omnisql[.]io/.*|app[.]kubernetes[.]io/(name|instance|component|managed-by)|(statefulset|apps|batch|pv)[.]kubernetes[.]io/.*|controller-revision-hash|pod-template-hash)$'))"
                type: "object"
              podUser:
                default: {}
                description: "The user of all containers."
                properties:
                  assignedByPlatform:
                    default: false
                    description: "Whether the pods name no user and group, because\
                      \ the platform assigns them, as OpenShift does."
                    type: "boolean"
                  id:
                    default: 10001
                    description: "Id of the user and of its group."
                    minimum: 1.0
                    type: "integer"
                    x-kubernetes-validations:
                    - message: "podUser.id must be at most 2147483647"
                      rule: "self <= 2147483647"
                type: "object"
                x-kubernetes-validations:
                - message: "podUser cannot be changed: it owns the files on the volumes"
                  rule: "self == oldSelf"
              pooler:
                default: {}
                description: "Connection pooling. After a change the pods are replaced\
                  \ one at a time."
                properties:
                  enabled:
                    default: false
                    description: "Whether the Services have the port 6432, which leads\
                      \ to PgBouncer in transaction mode."
                    type: "boolean"
                  maxClientConnections:
                    default: 1000
                    description: "Maximum number of client connections to the PgBouncer\
                      \ of each node."
                    maximum: 10000.0
                    minimum: 1.0
                    type: "integer"
                  poolSize:
                    default: 20
                    description: "Maximum number of sessions that PgBouncer opens\
                      \ for one role and database on each node."
                    maximum: 200.0
                    minimum: 1.0
                    type: "integer"
                type: "object"
              postgresql:
                default: {}
                description: "PostgreSQL on each node."
                properties:
                  allowUnlogged:
                    description: "Whether UNLOGGED tables and sequences stay unlogged.\
                      \ Each change of the leader then empties them. If missing: they\
                      \ are logged."
                    type: "boolean"
                  keepLexemes:
                    description: "Whether a major upgrade may keep the old lexemes\
                      \ in columns for text search that it cannot compute again. If\
                      \ missing: it is refused."
                    type: "boolean"
                  owner:
                    default: "app"
                    description: "First database role. Its password is in the Secret\
                      \ NAME-app."
                    pattern: "^[a-z_][a-z0-9_-]{0,62}$"
                    type: "string"
                    x-kubernetes-validations:
                    - message: "owner cannot be changed after creation"
                      rule: "self == oldSelf"
                    - message: "owner must not be a name that OmniSQL or PostgreSQL\
                        \ reserves"
                      rule: "self != 'omnisql' && self != 'omnisql_system' && self\
                        \ != 'omnisql_metrics' && !self.startsWith('pg_')"
                  parameters:
                    additionalProperties:
                      allOf:
                      - anyOf:
                        - enum:
                          - "this value in quotes, such as 'on' or '0.5'"
                        - multipleOf: 1.0
                          not:
                            enum:
                            - true
                            - false
                      anyOf:
                      - type: "integer"
                      - type: "string"
                      maxLength: 200
                      pattern: "^([^$\\\\[:cntrl:]]|[$]user)*$"
                      x-kubernetes-int-or-string: true
                    default: {}
                    description: "Parameters of PostgreSQL. A running node checks\
                      \ a change first. If it needs a restart, the pods are replaced\
                      \ one at a time, the leader last."
                    maxProperties: 64
                    type: "object"
                    x-kubernetes-validations:
                    - message: "only these of PostgreSQL's parameters can be set:\
                        \ those that docs/parameters.md does not list as reserved,\
                        \ in lower case"
                      messageExpression: "self.map(k, !(k in ['array_nulls', 'autovacuum',\
                        \ 'autovacuum_analyze_scale_factor', 'autovacuum_analyze_score_weight',\
                        \ 'autovacuum_analyze_threshold', 'autovacuum_freeze_max_age',\
                        \ 'autovacuum_freeze_score_weight', 'autovacuum_max_parallel_workers',\
                        \ 'autovacuum_max_workers', 'autovacuum_multixact_freeze_max_age',\
                        \ 'autovacuum_multixact_freeze_score_weight', 'autovacuum_naptime',\
                        \ 'autovacuum_vacuum_cost_delay', 'autovacuum_vacuum_cost_limit',\
                        \ 'autovacuum_vacuum_insert_scale_factor', 'autovacuum_vacuum_insert_score_weight',\
                        \ 'autovacuum_vacuum_insert_threshold', 'autovacuum_vacuum_max_threshold',\
                        \ 'autovacuum_vacuum_scale_factor', 'autovacuum_vacuum_score_weight',\
                        \ 'autovacuum_vacuum_threshold', 'autovacuum_work_mem', 'autovacuum_worker_slots',\
                        \ 'backend_flush_after', 'backslash_quote', 'bgwriter_delay',\
                        \ 'bgwriter_flush_after', 'bgwriter_lru_maxpages', 'bgwriter_lru_multiplier',\
                        \ 'bytea_output', 'check_function_bodies', 'checkpoint_completion_target',\
                        \ 'checkpoint_flush_after', 'checkpoint_timeout', 'checkpoint_warning',\
                        \ 'client_connection_check_interval', 'client_min_messages',\
                        \ 'cluster_name', 'commit_timestamp_buffers', 'compute_query_id',\
                        \ 'constraint_exclusion', 'cpu_index_tuple_cost', 'cpu_operator_cost',\
                        \ 'cpu_tuple_cost', 'createrole_self_grant', 'cursor_tuple_fraction',\
                        \ 'datestyle', 'deadlock_timeout', 'default_statistics_target',\
                        \ 'default_table_access_method', 'default_tablespace', 'default_text_search_config',\
                        \ 'default_toast_compression', 'default_transaction_deferrable',\
                        \ 'default_transaction_isolation', 'default_transaction_read_only',\
                        \ 'effective_cache_size', 'effective_io_concurrency', 'enable_async_append',\
                        \ 'enable_bitmapscan', 'enable_distinct_reordering', 'enable_eager_aggregate',\
                        \ 'enable_gathermerge', 'enable_group_by_reordering', 'enable_hashagg',\
                        \ 'enable_hashjoin', 'enable_incremental_sort', 'enable_indexonlyscan',\
                        \ 'enable_indexscan', 'enable_material', 'enable_memoize',\
                        \ 'enable_mergejoin', 'enable_nestloop', 'enable_parallel_append',\
                        \ 'enable_parallel_hash', 'enable_partition_pruning', 'enable_partitionwise_aggregate',\
                        \ 'enable_partitionwise_join', 'enable_presorted_aggregate',\
                        \ 'enable_self_join_elimination', 'enable_seqscan', 'enable_sort',\
                        \ 'enable_tidscan', 'escape_string_warning', 'extra_float_digits',\
                        \ 'file_copy_method', 'file_extend_method', 'from_collapse_limit',\
                        \ 'geqo', 'geqo_effort', 'geqo_generations', 'geqo_pool_size',\
                        \ 'geqo_seed', 'geqo_selection_bias', 'geqo_threshold', 'gin_fuzzy_search_limit',\
                        \ 'gin_pending_list_limit', 'hash_mem_multiplier', 'huge_page_size',\
                        \ 'huge_pages', 'icu_validation_level', 'idle_in_transaction_session_timeout',\
                        \ 'idle_session_timeout', 'intervalstyle', 'io_combine_limit',\
                        \ 'io_max_combine_limit', 'io_max_concurrency', 'io_max_workers',\
                        \ 'io_method', 'io_min_workers', 'io_worker_idle_timeout',\
                        \ 'io_worker_launch_interval', 'io_workers', 'jit', 'jit_above_cost',\
                        \ 'jit_inline_above_cost', 'jit_optimize_above_cost', 'join_collapse_limit',\
                        \ 'lc_monetary', 'lc_numeric', 'lc_time', 'lo_compat_privileges',\
                        \ 'lock_timeout', 'log_autoanalyze_min_duration', 'log_autovacuum_min_duration',\
                        \ 'log_checkpoints', 'log_connections', 'log_destination',\
                        \ 'log_disconnections', 'log_duration', 'log_error_verbosity',\
                        \ 'log_executor_stats', 'log_line_prefix', 'log_lock_failures',\
                        \ 'log_lock_waits', 'log_min_duration_sample', 'log_min_duration_statement',\
                        \ 'log_min_error_statement', 'log_min_messages', 'log_parameter_max_length',\
                        \ 'log_parameter_max_length_on_error', 'log_parser_stats',\
                        \ 'log_planner_stats', 'log_recovery_conflict_waits', 'log_replication_commands',\
                        \ 'log_startup_progress_interval', 'log_statement', 'log_statement_sample_rate',\
                        \ 'log_statement_stats', 'log_temp_files', 'log_timezone',\
                        \ 'log_transaction_sample_rate', 'logical_decoding_work_mem',\
                        \ 'maintenance_io_concurrency', 'maintenance_work_mem', 'max_active_replication_origins',\
                        \ 'max_connections', 'max_files_per_process', 'max_locks_per_transaction',\
                        \ 'max_logical_replication_workers', 'max_notify_queue_pages',\
                        \ 'max_parallel_apply_workers_per_subscription', 'max_parallel_maintenance_workers',\
                        \ 'max_parallel_workers', 'max_parallel_workers_per_gather',\
                        \ 'max_pred_locks_per_page', 'max_pred_locks_per_relation',\
                        \ 'max_pred_locks_per_transaction', 'max_prepared_transactions',\
                        \ 'max_repack_replication_slots', 'max_replication_slots',\
                        \ 'max_slot_wal_keep_size', 'max_stack_depth', 'max_standby_streaming_delay',\
                        \ 'max_sync_workers_per_subscription', 'max_wal_senders',\
                        \ 'max_wal_size', 'max_worker_processes', 'md5_password_warnings',\
                        \ 'min_dynamic_shared_memory', 'min_eager_agg_group_size',\
                        \ 'min_parallel_index_scan_size', 'min_parallel_table_scan_size',\
                        \ 'min_wal_size', 'multixact_member_buffers', 'multixact_offset_buffers',\
                        \ 'notify_buffers', 'output_plugin_libraries', 'parallel_leader_participation',\
                        \ 'parallel_setup_cost', 'parallel_tuple_cost', 'plan_cache_mode',\
                        \ 'quote_all_identifiers', 'random_page_cost', 'recovery_init_sync_method',\
                        \ 'recovery_prefetch', 'recursive_worktable_factor', 'restrict_nonsystem_relation_kind',\
                        \ 'row_security', 'scram_iterations', 'search_path', 'seq_page_cost',\
                        \ 'serializable_buffers', 'shared_buffers', 'shared_preload_libraries',\
                        \ 'standard_conforming_strings', 'statement_timeout', 'stats_fetch_consistency',\
                        \ 'subtransaction_buffers', 'synchronize_seqscans', 'tcp_keepalives_count',\
                        \ 'tcp_keepalives_idle', 'tcp_keepalives_interval', 'temp_buffers',\
                        \ 'temp_file_limit', 'temp_tablespaces', 'timezone', 'timezone_abbreviations',\
                        \ 'timing_clock_source', 'track_activity_query_size', 'track_commit_timestamp',\
                        \ 'track_cost_delay_timing', 'track_functions', 'track_io_timing',\
                        \ 'track_wal_io_timing', 'transaction_buffers', 'transaction_timeout',\
                        \ 'transform_null_equals', 'update_process_title', 'vacuum_buffer_usage_limit',\
                        \ 'vacuum_cost_delay', 'vacuum_cost_limit', 'vacuum_cost_page_dirty',\
                        \ 'vacuum_cost_page_hit', 'vacuum_cost_page_miss', 'vacuum_failsafe_age',\
                        \ 'vacuum_freeze_min_age', 'vacuum_freeze_table_age', 'vacuum_max_eager_freeze_failure_rate',\
                        \ 'vacuum_multixact_failsafe_age', 'vacuum_multixact_freeze_min_age',\
                        \ 'vacuum_multixact_freeze_table_age', 'vacuum_truncate',\
                        \ 'wal_buffers', 'wal_compression', 'wal_decode_buffer_size',\
                        \ 'wal_level', 'wal_log_hints', 'wal_skip_threshold', 'work_mem',\
                        \ 'xmlbinary', 'xmloption'] || k.matches('^[a-z][a-z0-9_]{0,62}([.][a-z][a-z0-9_]{0,62}){1,3}$')),\
                        \ [['array_nulls', 'autovacuum', 'autovacuum_analyze_scale_factor',\
                        \ 'autovacuum_analyze_score_weight', 'autovacuum_analyze_threshold',\
                        \ 'autovacuum_freeze_max_age', 'autovacuum_freeze_score_weight',\
                        \ 'autovacuum_max_parallel_workers', 'autovacuum_max_workers',\
                        \ 'autovacuum_multixact_freeze_max_age', 'autovacuum_multixact_freeze_score_weight',\
                        \ 'autovacuum_naptime', 'autovacuum_vacuum_cost_delay', 'autovacuum_vacuum_cost_limit',\
                        \ 'autovacuum_vacuum_insert_scale_factor', 'autovacuum_vacuum_insert_score_weight',\
                        \ 'autovacuum_vacuum_insert_threshold', 'autovacuum_vacuum_max_threshold',\
                        \ 'autovacuum_vacuum_scale_factor', 'autovacuum_vacuum_score_weight',\
                        \ 'autovacuum_vacuum_threshold', 'autovacuum_work_mem', 'autovacuum_worker_slots',\
                        \ 'backend_flush_after', 'backslash_quote', 'bgwriter_delay',\
                        \ 'bgwriter_flush_after', 'bgwriter_lru_maxpages', 'bgwriter_lru_multiplier',\
                        \ 'bytea_output', 'check_function_bodies', 'checkpoint_completion_target',\
                        \ 'checkpoint_flush_after', 'checkpoint_timeout', 'checkpoint_warning',\
                        \ 'client_connection_check_interval', 'client_min_messages',\
                        \ 'cluster_name', 'commit_timestamp_buffers', 'compute_query_id',\
                        \ 'constraint_exclusion', 'cpu_index_tuple_cost', 'cpu_operator_cost',\
                        \ 'cpu_tuple_cost', 'createrole_self_grant', 'cursor_tuple_fraction',\
                        \ 'datestyle', 'deadlock_timeout', 'default_statistics_target',\
                        \ 'default_table_access_method', 'default_tablespace', 'default_text_search_config',\
                        \ 'default_toast_compression', 'default_transaction_deferrable',\
                        \ 'default_transaction_isolation', 'default_transaction_read_only',\
                        \ 'effective_cache_size', 'effective_io_concurrency', 'enable_async_append',\
                        \ 'enable_bitmapscan', 'enable_distinct_reordering', 'enable_eager_aggregate',\
                        \ 'enable_gathermerge', 'enable_group_by_reordering', 'enable_hashagg',\
                        \ 'enable_hashjoin', 'enable_incremental_sort', 'enable_indexonlyscan',\
                        \ 'enable_indexscan', 'enable_material', 'enable_memoize',\
                        \ 'enable_mergejoin', 'enable_nestloop', 'enable_parallel_append',\
                        \ 'enable_parallel_hash', 'enable_partition_pruning', 'enable_partitionwise_aggregate',\
                        \ 'enable_partitionwise_join', 'enable_presorted_aggregate',\
                        \ 'enable_self_join_elimination', 'enable_seqscan', 'enable_sort',\
                        \ 'enable_tidscan', 'escape_string_warning', 'extra_float_digits',\
                        \ 'file_copy_method', 'file_extend_method', 'from_collapse_limit',\
                        \ 'geqo', 'geqo_effort', 'geqo_generations', 'geqo_pool_size',\
                        \ 'geqo_seed', 'geqo_selection_bias', 'geqo_threshold', 'gin_fuzzy_search_limit',\
                        \ 'gin_pending_list_limit', 'hash_mem_multiplier', 'huge_page_size',\
                        \ 'huge_pages', 'icu_validation_level', 'idle_in_transaction_session_timeout',\
                        \ 'idle_session_timeout', 'intervalstyle', 'io_combine_limit',\
                        \ 'io_max_combine_limit', 'io_max_concurrency', 'io_max_workers',\
                        \ 'io_method', 'io_min_workers', 'io_worker_idle_timeout',\
                        \ 'io_worker_launch_interval', 'io_workers', 'jit', 'jit_above_cost',\
                        \ 'jit_inline_above_cost', 'jit_optimize_above_cost', 'join_collapse_limit',\
                        \ 'lc_monetary', 'lc_numeric', 'lc_time', 'lo_compat_privileges',\
                        \ 'lock_timeout', 'log_autoanalyze_min_duration', 'log_autovacuum_min_duration',\
                        \ 'log_checkpoints', 'log_connections', 'log_destination',\
                        \ 'log_disconnections', 'log_duration', 'log_error_verbosity',\
                        \ 'log_executor_stats', 'log_line_prefix', 'log_lock_failures',\
                        \ 'log_lock_waits', 'log_min_duration_sample', 'log_min_duration_statement',\
                        \ 'log_min_error_statement', 'log_min_messages', 'log_parameter_max_length',\
                        \ 'log_parameter_max_length_on_error', 'log_parser_stats',\
                        \ 'log_planner_stats', 'log_recovery_conflict_waits', 'log_replication_commands',\
                        \ 'log_startup_progress_interval', 'log_statement', 'log_statement_sample_rate',\
                        \ 'log_statement_stats', 'log_temp_files', 'log_timezone',\
                        \ 'log_transaction_sample_rate', 'logical_decoding_work_mem',\
                        \ 'maintenance_io_concurrency', 'maintenance_work_mem', 'max_active_replication_origins',\
                        \ 'max_connections', 'max_files_per_process', 'max_locks_per_transaction',\
                        \ 'max_logical_replication_workers', 'max_notify_queue_pages',\
                        \ 'max_parallel_apply_workers_per_subscription', 'max_parallel_maintenance_workers',\
                        \ 'max_parallel_workers', 'max_parallel_workers_per_gather',\
                        \ 'max_pred_locks_per_page', 'max_pred_locks_per_relation',\
                        \ 'max_pred_locks_per_transaction', 'max_prepared_transactions',\
                        \ 'max_repack_replication_slots', 'max_replication_slots',\
                        \ 'max_slot_wal_keep_size', 'max_stack_depth', 'max_standby_streaming_delay',\
                        \ 'max_sync_workers_per_subscription', 'max_wal_senders',\
                        \ 'max_wal_size', 'max_worker_processes', 'md5_password_warnings',\
                        \ 'min_dynamic_shared_memory', 'min_eager_agg_group_size',\
                        \ 'min_parallel_index_scan_size', 'min_parallel_table_scan_size',\
                        \ 'min_wal_size', 'multixact_member_buffers', 'multixact_offset_buffers',\
                        \ 'notify_buffers', 'output_plugin_libraries', 'parallel_leader_participation',\
                        \ 'parallel_setup_cost', 'parallel_tuple_cost', 'plan_cache_mode',\
                        \ 'quote_all_identifiers', 'random_page_cost', 'recovery_init_sync_method',\
                        \ 'recovery_prefetch', 'recursive_worktable_factor', 'restrict_nonsystem_relation_kind',\
                        \ 'row_security', 'scram_iterations', 'search_path', 'seq_page_cost',\
                        \ 'serializable_buffers', 'shared_buffers', 'shared_preload_libraries',\
                        \ 'standard_conforming_strings', 'statement_timeout', 'stats_fetch_consistency',\
                        \ 'subtransaction_buffers', 'synchronize_seqscans', 'tcp_keepalives_count',\
                        \ 'tcp_keepalives_idle', 'tcp_keepalives_interval', 'temp_buffers',\
                        \ 'temp_file_limit', 'temp_tablespaces', 'timezone', 'timezone_abbreviations',\
                        \ 'timing_clock_source', 'track_activity_query_size', 'track_commit_timestamp',\
                        \ 'track_cost_delay_timing', 'track_functions', 'track_io_timing',\
                        \ 'track_wal_io_timing', 'transaction_buffers', 'transaction_timeout',\
                        \ 'transform_null_equals', 'update_process_title', 'vacuum_buffer_usage_limit',\
                        \ 'vacuum_cost_delay', 'vacuum_cost_limit', 'vacuum_cost_page_dirty',\
                        \ 'vacuum_cost_page_hit', 'vacuum_cost_page_miss', 'vacuum_failsafe_age',\
                        \ 'vacuum_freeze_min_age', 'vacuum_freeze_table_age', 'vacuum_max_eager_freeze_failure_rate',\
                        \ 'vacuum_multixact_failsafe_age', 'vacuum_multixact_freeze_min_age',\
                        \ 'vacuum_multixact_freeze_table_age', 'vacuum_truncate',\
                        \ 'wal_buffers', 'wal_compression', 'wal_decode_buffer_size',\
                        \ 'wal_level', 'wal_log_hints', 'wal_skip_threshold', 'work_mem',\
                        \ 'xmlbinary', 'xmloption'].filter(n, n == k.lowerAscii()\
                        \ || (size(n) - size(k) in [-1, 0, 1] && [0, 1, 2, 3, 4, 5,\
                        \ 6, 7].exists(i, n.startsWith(k.substring(0, size(k) * i\
                        \ / 8)) && (i == 7 || n.endsWith(k.substring(size(k) * (i\
                        \ + 1) / 8 + 1))))))].map(similar, size(similar) == 0 ? \"\
                        %s is unknown or reserved; only these of PostgreSQL's parameters\
                        \ can be set: those that docs/parameters.md does not list\
                        \ as reserved, in lower case\".format([k]) : \"%s is unknown\
                        \ or reserved: did you mean %s?\".format([k, similar[0]]))[0])[0]"
                      rule: "self.all(k, k in ['array_nulls', 'autovacuum', 'autovacuum_analyze_scale_factor',\
                        \ 'autovacuum_analyze_score_weight', 'autovacuum_analyze_threshold',\
                        \ 'autovacuum_freeze_max_age', 'autovacuum_freeze_score_weight',\
                        \ 'autovacuum_max_parallel_workers', 'autovacuum_max_workers',\
                        \ 'autovacuum_multixact_freeze_max_age', 'autovacuum_multixact_freeze_score_weight',\
                        \ 'autovacuum_naptime', 'autovacuum_vacuum_cost_delay', 'autovacuum_vacuum_cost_limit',\
                        \ 'autovacuum_vacuum_insert_scale_factor', 'autovacuum_vacuum_insert_score_weight',\
                        \ 'autovacuum_vacuum_insert_threshold', 'autovacuum_vacuum_max_threshold',\
                        \ 'autovacuum_vacuum_scale_factor', 'autovacuum_vacuum_score_weight',\
                        \ 'autovacuum_vacuum_threshold', 'autovacuum_work_mem', 'autovacuum_worker_slots',\
                        \ 'backend_flush_after', 'backslash_quote', 'bgwriter_delay',\
                        \ 'bgwriter_flush_after', 'bgwriter_lru_maxpages', 'bgwriter_lru_multiplier',\
                        \ 'bytea_output', 'check_function_bodies', 'checkpoint_completion_target',\
                        \ 'checkpoint_flush_after', 'checkpoint_timeout', 'checkpoint_warning',\
                        \ 'client_connection_check_interval', 'client_min_messages',\
                        \ 'cluster_name', 'commit_timestamp_buffers', 'compute_query_id',\
                        \ 'constraint_exclusion', 'cpu_index_tuple_cost', 'cpu_operator_cost',\
                        \ 'cpu_tuple_cost', 'createrole_self_grant', 'cursor_tuple_fraction',\
                        \ 'datestyle', 'deadlock_timeout', 'default_statistics_target',\
                        \ 'default_table_access_method', 'default_tablespace', 'default_text_search_config',\
                        \ 'default_toast_compression', 'default_transaction_deferrable',\
                        \ 'default_transaction_isolation', 'default_transaction_read_only',\
                        \ 'effective_cache_size', 'effective_io_concurrency', 'enable_async_append',\
                        \ 'enable_bitmapscan', 'enable_distinct_reordering', 'enable_eager_aggregate',\
                        \ 'enable_gathermerge', 'enable_group_by_reordering', 'enable_hashagg',\
                        \ 'enable_hashjoin', 'enable_incremental_sort', 'enable_indexonlyscan',\
                        \ 'enable_indexscan', 'enable_material', 'enable_memoize',\
                        \ 'enable_mergejoin', 'enable_nestloop', 'enable_parallel_append',\
                        \ 'enable_parallel_hash', 'enable_partition_pruning', 'enable_partitionwise_aggregate',\
                        \ 'enable_partitionwise_join', 'enable_presorted_aggregate',\
                        \ 'enable_self_join_elimination', 'enable_seqscan', 'enable_sort',\
                        \ 'enable_tidscan', 'escape_string_warning', 'extra_float_digits',\
                        \ 'file_copy_method', 'file_extend_method', 'from_collapse_limit',\
                        \ 'geqo', 'geqo_effort', 'geqo_generations', 'geqo_pool_size',\
                        \ 'geqo_seed', 'geqo_selection_bias', 'geqo_threshold', 'gin_fuzzy_search_limit',\
                        \ 'gin_pending_list_limit', 'hash_mem_multiplier', 'huge_page_size',\
                        \ 'huge_pages', 'icu_validation_level', 'idle_in_transaction_session_timeout',\
                        \ 'idle_session_timeout', 'intervalstyle', 'io_combine_limit',\
                        \ 'io_max_combine_limit', 'io_max_concurrency', 'io_max_workers',\
                        \ 'io_method', 'io_min_workers', 'io_worker_idle_timeout',\
                        \ 'io_worker_launch_interval', 'io_workers', 'jit', 'jit_above_cost',\
                        \ 'jit_inline_above_cost', 'jit_optimize_above_cost', 'join_collapse_limit',\
                        \ 'lc_monetary', 'lc_numeric', 'lc_time', 'lo_compat_privileges',\
                        \ 'lock_timeout', 'log_autoanalyze_min_duration', 'log_autovacuum_min_duration',\
                        \ 'log_checkpoints', 'log_connections', 'log_destination',\
                        \ 'log_disconnections', 'log_duration', 'log_error_verbosity',\
                        \ 'log_executor_stats', 'log_line_prefix', 'log_lock_failures',\
                        \ 'log_lock_waits', 'log_min_duration_sample', 'log_min_duration_statement',\
                        \ 'log_min_error_statement', 'log_min_messages', 'log_parameter_max_length',\
                        \ 'log_parameter_max_length_on_error', 'log_parser_stats',\
                        \ 'log_planner_stats', 'log_recovery_conflict_waits', 'log_replication_commands',\
                        \ 'log_startup_progress_interval', 'log_statement', 'log_statement_sample_rate',\
                        \ 'log_statement_stats', 'log_temp_files', 'log_timezone',\
                        \ 'log_transaction_sample_rate', 'logical_decoding_work_mem',\
                        \ 'maintenance_io_concurrency', 'maintenance_work_mem', 'max_active_replication_origins',\
                        \ 'max_connections', 'max_files_per_process', 'max_locks_per_transaction',\
                        \ 'max_logical_replication_workers', 'max_notify_queue_pages',\
                        \ 'max_parallel_apply_workers_per_subscription', 'max_parallel_maintenance_workers',\
                        \ 'max_parallel_workers', 'max_parallel_workers_per_gather',\
                        \ 'max_pred_locks_per_page', 'max_pred_locks_per_relation',\
                        \ 'max_pred_locks_per_transaction', 'max_prepared_transactions',\
                        \ 'max_repack_replication_slots', 'max_replication_slots',\
                        \ 'max_slot_wal_keep_size', 'max_stack_depth', 'max_standby_streaming_delay',\
                        \ 'max_sync_workers_per_subscription', 'max_wal_senders',\
                        \ 'max_wal_size', 'max_worker_processes', 'md5_password_warnings',\
                        \ 'min_dynamic_shared_memory', 'min_eager_agg_group_size',\
                        \ 'min_parallel_index_scan_size', 'min_parallel_table_scan_size',\
                        \ 'min_wal_size', 'multixact_member_buffers', 'multixact_offset_buffers',\
                        \ 'notify_buffers', 'output_plugin_libraries', 'parallel_leader_participation',\
                        \ 'parallel_setup_cost', 'parallel_tuple_cost', 'plan_cache_mode',\
                        \ 'quote_all_identifiers', 'random_page_cost', 'recovery_init_sync_method',\
                        \ 'recovery_prefetch', 'recursive_worktable_factor', 'restrict_nonsystem_relation_kind',\
                        \ 'row_security', 'scram_iterations', 'search_path', 'seq_page_cost',\
                        \ 'serializable_buffers', 'shared_buffers', 'shared_preload_libraries',\
                        \ 'standard_conforming_strings', 'statement_timeout', 'stats_fetch_consistency',\
                        \ 'subtransaction_buffers', 'synchronize_seqscans', 'tcp_keepalives_count',\
                        \ 'tcp_keepalives_idle', 'tcp_keepalives_interval', 'temp_buffers',\
                        \ 'temp_file_limit', 'temp_tablespaces', 'timezone', 'timezone_abbreviations',\
                        \ 'timing_clock_source', 'track_activity_query_size', 'track_commit_timestamp',\
                        \ 'track_cost_delay_timing', 'track_functions', 'track_io_timing',\
                        \ 'track_wal_io_timing', 'transaction_buffers', 'transaction_timeout',\
                        \ 'transform_null_equals', 'update_process_title', 'vacuum_buffer_usage_limit',\
                        \ 'vacuum_cost_delay', 'vacuum_cost_limit', 'vacuum_cost_page_dirty',\
                        \ 'vacuum_cost_page_hit', 'vacuum_cost_page_miss', 'vacuum_failsafe_age',\
                        \ 'vacuum_freeze_min_age', 'vacuum_freeze_table_age', 'vacuum_max_eager_freeze_failure_rate',\
                        \ 'vacuum_multixact_failsafe_age', 'vacuum_multixact_freeze_min_age',\
                        \ 'vacuum_multixact_freeze_table_age', 'vacuum_truncate',\
                        \ 'wal_buffers', 'wal_compression', 'wal_decode_buffer_size',\
                        \ 'wal_level', 'wal_log_hints', 'wal_skip_threshold', 'work_mem',\
                        \ 'xmlbinary', 'xmloption'] || k.matches('^[a-z][a-z0-9_]{0,62}([.][a-z][a-z0-9_]{0,62}){1,3}$'))"
                    - message: "only these of PostgreSQL's parameters with a dot can\
                        \ be set: those of pg_stat_statements and of shared_preload_libraries"
                      rule: "sets.contains(['pg_stat_statements'] + ('shared_preload_libraries'\
                        \ in self ? self['shared_preload_libraries'].replace(' ',\
                        \ '').split(',', 100) + self['shared_preload_libraries'].replace('\
                        \ ', '').replace('pg_', '').split(',', 100) : []), self.map(k,\
                        \ k.contains('.'), k.find('^[^.]+')))"
                    - message: "shared_preload_libraries must be names of libraries,\
                        \ separated by commas"
                      rule: "!('shared_preload_libraries' in self) || self['shared_preload_libraries'].matches(r'^([\\\
                        w-]+( *, *[\\w-]+)*)?$')"
                    - message: "autovacuum_analyze_scale_factor must be a number from\
                        \ 0 to 100"
                      rule: "!('autovacuum_analyze_scale_factor' in self) || ((type(self['autovacuum_analyze_scale_factor'])\
                        \ == int || self['autovacuum_analyze_scale_factor'].matches(r'^[-.\\\
                        d]+$')) && [double(self['autovacuum_analyze_scale_factor'])].exists(n,\
                        \ n >= 0.0 && n <= 100.0))"
                    - message: "autovacuum_analyze_threshold must be a number from\
                        \ 0 to 2147483647"
                      rule: "!('autovacuum_analyze_threshold' in self) || ((type(self['autovacuum_analyze_threshold'])\
                        \ == int || self['autovacuum_analyze_threshold'].matches(r'^[-.\\\
                        d]+$')) && [double(self['autovacuum_analyze_threshold'])].exists(n,\
                        \ n >= 0.0 && n <= 2147483647.0))"
                    - message: "autovacuum_max_workers must be a number from 1 to\
                        \ 64"
                      rule: "!('autovacuum_max_workers' in self) || ((type(self['autovacuum_max_workers'])\
                        \ == int || self['autovacuum_max_workers'].matches(r'^[-.\\\
                        d]+$')) && [double(self['autovacuum_max_workers'])].exists(n,\
                        \ n >= 1.0 && n <= 64.0))"
                    - message: "autovacuum_naptime must be a number from 1 to 2147483\
                        \ (s), or with a unit: us, ms, s, min, h, d"
                      rule: "!('autovacuum_naptime' in self) || ((type(self['autovacuum_naptime'])\
                        \ == int ? [double(self['autovacuum_naptime']) * 1000.0] :\
                        \ [self['autovacuum_naptime'].find(r'[^-.\\d].*').trim()].map(u,\
                        \ u in ['', 'd', 'h', 'min', 'ms', 's', 'us'], double(self['autovacuum_naptime'].find(r'^[-.\\\
                        d]+')) * {'': 1000.0, 'd': 86400000.0, 'h': 3600000.0, 'min':\
                        \ 60000.0, 'ms': 1.0, 's': 1000.0, 'us': 0.001}[u])).exists(n,\
                        \ n >= 1000.0 && n <= 2147483000.0))"
                    - message: "autovacuum_vacuum_cost_delay must be a number from\
                        \ -1 to 100 (ms), or with a unit: us, ms, s, min, h, d"
                      rule: "!('autovacuum_vacuum_cost_delay' in self) || ((type(self['autovacuum_vacuum_cost_delay'])\
                        \ == int ? [double(self['autovacuum_vacuum_cost_delay']) *\
                        \ 1.0] : [self['autovacuum_vacuum_cost_delay'].find(r'[^-.\\\
                        d].*').trim()].map(u, u in ['', 'd', 'h', 'min', 'ms', 's',\
                        \ 'us'], double(self['autovacuum_vacuum_cost_delay'].find(r'^[-.\\\
                        d]+')) * {'': 1.0, 'd': 86400000.0, 'h': 3600000.0, 'min':\
                        \ 60000.0, 'ms': 1.0, 's': 1000.0, 'us': 0.001}[u])).exists(n,\
                        \ n >= -1.0 && n <= 100.0))"
                    - message: "autovacuum_vacuum_cost_limit must be a number from\
                        \ -1 to 10000"
                      rule: "!('autovacuum_vacuum_cost_limit' in self) || ((type(self['autovacuum_vacuum_cost_limit'])\
                        \ == int || self['autovacuum_vacuum_cost_limit'].matches(r'^[-.\\\
                        d]+$')) && [double(self['autovacuum_vacuum_cost_limit'])].exists(n,\
                        \ n >= -1.0 && n <= 10000.0))"
                    - message: "autovacuum_vacuum_scale_factor must be a number from\
                        \ 0 to 100"
                      rule: "!('autovacuum_vacuum_scale_factor' in self) || ((type(self['autovacuum_vacuum_scale_factor'])\
                        \ == int || self['autovacuum_vacuum_scale_factor'].matches(r'^[-.\\\
                        d]+$')) && [double(self['autovacuum_vacuum_scale_factor'])].exists(n,\
                        \ n >= 0.0 && n <= 100.0))"
                    - message: "autovacuum_vacuum_threshold must be a number from\
                        \ 0 to 2147483647"
                      rule: "!('autovacuum_vacuum_threshold' in self) || ((type(self['autovacuum_vacuum_threshold'])\
                        \ == int || self['autovacuum_vacuum_threshold'].matches(r'^[-.\\\
                        d]+$')) && [double(self['autovacuum_vacuum_threshold'])].exists(n,\
                        \ n >= 0.0 && n <= 2147483647.0))"
                    - message: "autovacuum_work_mem must be a number from -1 to 2147483647\
                        \ (kB), or with a unit: B, kB, MB, GB, TB"
                      rule: "!('autovacuum_work_mem' in self) || ((type(self['autovacuum_work_mem'])\
                        \ == int ? [double(self['autovacuum_work_mem']) * 1.0] : [self['autovacuum_work_mem'].find(r'[^-.\\\
                        d].*').trim()].map(u, u in ['', 'B', 'GB', 'MB', 'TB', 'kB'],\
                        \ double(self['autovacuum_work_mem'].find(r'^[-.\\d]+')) *\
                        \ {'': 1.0, 'B': 0.0009765625, 'GB': 1048576.0, 'MB': 1024.0,\
                        \ 'TB': 1073741824.0, 'kB': 1.0}[u])).exists(n, n >= -1.0\
                        \ && n <= 2147483647.0))"
                    - message: "bgwriter_delay must be a number from 10 to 10000 (ms),\
                        \ or with a unit: us, ms, s, min, h, d"
                      rule: "!('bgwriter_delay' in self) || ((type(self['bgwriter_delay'])\
                        \ == int ? [double(self['bgwriter_delay']) * 1.0] : [self['bgwriter_delay'].find(r'[^-.\\\
                        d].*').trim()].map(u, u in ['', 'd', 'h', 'min', 'ms', 's',\
                        \ 'us'], double(self['bgwriter_delay'].find(r'^[-.\\d]+'))\
                        \ * {'': 1.0, 'd': 86400000.0, 'h': 3600000.0, 'min': 60000.0,\
                        \ 'ms': 1.0, 's': 1000.0, 'us': 0.001}[u])).exists(n, n >=\
                        \ 10.0 && n <= 10000.0))"
                    - message: "bgwriter_lru_maxpages must be a number from 0 to 1073741823"
                      rule: "!('bgwriter_lru_maxpages' in self) || ((type(self['bgwriter_lru_maxpages'])\
                        \ == int || self['bgwriter_lru_maxpages'].matches(r'^[-.\\\
                        d]+$')) && [double(self['bgwriter_lru_maxpages'])].exists(n,\
                        \ n >= 0.0 && n <= 1073741823.0))"
                    - message: "checkpoint_completion_target must be a number from\
                        \ 0 to 1"
                      rule: "!('checkpoint_completion_target' in self) || ((type(self['checkpoint_completion_target'])\
                        \ == int || self['checkpoint_completion_target'].matches(r'^[-.\\\
                        d]+$')) && [double(self['checkpoint_completion_target'])].exists(n,\
                        \ n >= 0.0 && n <= 1.0))"
                    - message: "checkpoint_timeout must be a number from 30 to 86400\
                        \ (s), or with a unit: us, ms, s, min, h, d"
                      rule: "!('checkpoint_timeout' in self) || ((type(self['checkpoint_timeout'])\
                        \ == int ? [double(self['checkpoint_timeout']) * 1000.0] :\
                        \ [self['checkpoint_timeout'].find(r'[^-.\\d].*').trim()].map(u,\
                        \ u in ['', 'd', 'h', 'min', 'ms', 's', 'us'], double(self['checkpoint_timeout'].find(r'^[-.\\\
                        d]+')) * {'': 1000.0, 'd': 86400000.0, 'h': 3600000.0, 'min':\
                        \ 60000.0, 'ms': 1.0, 's': 1000.0, 'us': 0.001}[u])).exists(n,\
                        \ n >= 30000.0 && n <= 86400000.0))"
                    - message: "effective_cache_size must be a number from 1 to 2147483647\
                        \ (8kB), or with a unit: B, kB, MB, GB, TB"
                      rule: "!('effective_cache_size' in self) || ((type(self['effective_cache_size'])\
                        \ == int ? [double(self['effective_cache_size']) * 8.0] :\
                        \ [self['effective_cache_size'].find(r'[^-.\\d].*').trim()].map(u,\
                        \ u in ['', 'B', 'GB', 'MB', 'TB', 'kB'], double(self['effective_cache_size'].find(r'^[-.\\\
                        d]+')) * {'': 8.0, 'B': 0.0009765625, 'GB': 1048576.0, 'MB':\
                        \ 1024.0, 'TB': 1073741824.0, 'kB': 1.0}[u])).exists(n, n\
                        \ >= 8.0 && n <= 17179869176.0))"
                    - message: "effective_io_concurrency must be a number from 0 to\
                        \ 1000"
                      rule: "!('effective_io_concurrency' in self) || ((type(self['effective_io_concurrency'])\
                        \ == int || self['effective_io_concurrency'].matches(r'^[-.\\\
                        d]+$')) && [double(self['effective_io_concurrency'])].exists(n,\
                        \ n >= 0.0 && n <= 1000.0))"
                    - message: "huge_pages must be one of off, try"
                      rule: "!('huge_pages' in self) || self['huge_pages'] in ['off',\
                        \ 'try']"
                    - message: "log_autovacuum_min_duration must be a number from\
                        \ -1 to 2147483647 (ms), or with a unit: us, ms, s, min, h,\
                        \ d"
                      rule: "!('log_autovacuum_min_duration' in self) || ((type(self['log_autovacuum_min_duration'])\
                        \ == int ? [double(self['log_autovacuum_min_duration']) *\
                        \ 1.0] : [self['log_autovacuum_min_duration'].find(r'[^-.\\\
                        d].*').trim()].map(u, u in ['', 'd', 'h', 'min', 'ms', 's',\
                        \ 'us'], double(self['log_autovacuum_min_duration'].find(r'^[-.\\\
                        d]+')) * {'': 1.0, 'd': 86400000.0, 'h': 3600000.0, 'min':\
                        \ 60000.0, 'ms': 1.0, 's': 1000.0, 'us': 0.001}[u])).exists(n,\
                        \ n >= -1.0 && n <= 2147483647.0))"
                    - message: "log_checkpoints must be on or off"
                      rule: "!('log_checkpoints' in self) || (type(self['log_checkpoints'])\
                        \ == int ? self['log_checkpoints'] in [0, 1] : self['log_checkpoints'].lowerAscii()\
                        \ in ['on', 'off', 'true', 'false', 'yes', 'no', '1', '0'])"
                    - message: "log_lock_waits must be on or off"
                      rule: "!('log_lock_waits' in self) || (type(self['log_lock_waits'])\
                        \ == int ? self['log_lock_waits'] in [0, 1] : self['log_lock_waits'].lowerAscii()\
                        \ in ['on', 'off', 'true', 'false', 'yes', 'no', '1', '0'])"
                    - message: "log_min_duration_statement must be a number from -1\
                        \ to 2147483647 (ms), or with a unit: us, ms, s, min, h, d"
                      rule: "!('log_min_duration_statement' in self) || ((type(self['log_min_duration_statement'])\
                        \ == int ? [double(self['log_min_duration_statement']) * 1.0]\
                        \ : [self['log_min_duration_statement'].find(r'[^-.\\d].*').trim()].map(u,\
                        \ u in ['', 'd', 'h', 'min', 'ms', 's', 'us'], double(self['log_min_duration_statement'].find(r'^[-.\\\
                        d]+')) * {'': 1.0, 'd': 86400000.0, 'h': 3600000.0, 'min':\
                        \ 60000.0, 'ms': 1.0, 's': 1000.0, 'us': 0.001}[u])).exists(n,\
                        \ n >= -1.0 && n <= 2147483647.0))"
                    - message: "log_temp_files must be a number from -1 to 2147483647\
                        \ (kB), or with a unit: B, kB, MB, GB, TB"
                      rule: "!('log_temp_files' in self) || ((type(self['log_temp_files'])\
                        \ == int ? [double(self['log_temp_files']) * 1.0] : [self['log_temp_files'].find(r'[^-.\\\
                        d].*').trim()].map(u, u in ['', 'B', 'GB', 'MB', 'TB', 'kB'],\
                        \ double(self['log_temp_files'].find(r'^[-.\\d]+')) * {'':\
                        \ 1.0, 'B': 0.0009765625, 'GB': 1048576.0, 'MB': 1024.0, 'TB':\
                        \ 1073741824.0, 'kB': 1.0}[u])).exists(n, n >= -1.0 && n <=\
                        \ 2147483647.0))"
                    - message: "logical_decoding_work_mem must be a number from 64\
                        \ to 2147483647 (kB), or with a unit: B, kB, MB, GB, TB"
                      rule: "!('logical_decoding_work_mem' in self) || ((type(self['logical_decoding_work_mem'])\
                        \ == int || self['logical_decoding_work_mem'].matches(r'^(-1|\\\
                        d{1,9} ?([kMGT]B)?)$')) && (type(self['logical_decoding_work_mem'])\
                        \ == int ? [double(self['logical_decoding_work_mem']) * 1.0]\
                        \ : [self['logical_decoding_work_mem'].find(r'[^-.\\d].*').trim()].map(u,\
                        \ u in ['', 'B', 'GB', 'MB', 'TB', 'kB'], double(self['logical_decoding_work_mem'].find(r'^[-.\\\
                        d]+')) * {'': 1.0, 'B': 0.0009765625, 'GB': 1048576.0, 'MB':\
                        \ 1024.0, 'TB': 1073741824.0, 'kB': 1.0}[u])).exists(n, n\
                        \ >= 64.0 && n <= 2147483647.0))"
                    - message: "maintenance_work_mem must be a number from 64 to 2147483647\
                        \ (kB), or with a unit: B, kB, MB, GB, TB"
                      rule: "!('maintenance_work_mem' in self) || ((type(self['maintenance_work_mem'])\
                        \ == int ? [double(self['maintenance_work_mem']) * 1.0] :\
                        \ [self['maintenance_work_mem'].find(r'[^-.\\d].*').trim()].map(u,\
                        \ u in ['', 'B', 'GB', 'MB', 'TB', 'kB'], double(self['maintenance_work_mem'].find(r'^[-.\\\
                        d]+')) * {'': 1.0, 'B': 0.0009765625, 'GB': 1048576.0, 'MB':\
                        \ 1024.0, 'TB': 1073741824.0, 'kB': 1.0}[u])).exists(n, n\
                        \ >= 64.0 && n <= 2147483647.0))"
                    - message: "max_connections must be a number from 1 to 10000"
                      rule: "!('max_connections' in self) || ((type(self['max_connections'])\
                        \ == int || self['max_connections'].matches(r'^(0|[1-9]\\\
                        d*)$')) && [double(self['max_connections'])].exists(n, n >=\
                        \ 1.0 && n <= 10000.0))"
                    - message: "max_locks_per_transaction must be a number from 10\
                        \ to 999999"
                      rule: "!('max_locks_per_transaction' in self) || ((type(self['max_locks_per_transaction'])\
                        \ == int || self['max_locks_per_transaction'].matches(r'^(0|[1-9]\\\
                        d*)$')) && [double(self['max_locks_per_transaction'])].exists(n,\
                        \ n >= 10.0 && n <= 999999.0))"
                    - message: "max_logical_replication_workers must be a number from\
                        \ 0 to 262143"
                      rule: "!('max_logical_replication_workers' in self) || ((type(self['max_logical_replication_workers'])\
                        \ == int || self['max_logical_replication_workers'].matches(r'^(0|[1-9]\\\
                        d*)$')) && [double(self['max_logical_replication_workers'])].exists(n,\
                        \ n >= 0.0 && n <= 262143.0))"
                    - message: "max_parallel_apply_workers_per_subscription must be\
                        \ a number from 0 to 1024"
                      rule: "!('max_parallel_apply_workers_per_subscription' in self)\
                        \ || ((type(self['max_parallel_apply_workers_per_subscription'])\
                        \ == int || self['max_parallel_apply_workers_per_subscription'].matches(r'^(0|[1-9]\\\
                        d*)$')) && [double(self['max_parallel_apply_workers_per_subscription'])].exists(n,\
                        \ n >= 0.0 && n <= 1024.0))"
                    - message: "max_parallel_maintenance_workers must be a number\
                        \ from 0 to 1024"
                      rule: "!('max_parallel_maintenance_workers' in self) || ((type(self['max_parallel_maintenance_workers'])\
                        \ == int || self['max_parallel_maintenance_workers'].matches(r'^[-.\\\
                        d]+$')) && [double(self['max_parallel_maintenance_workers'])].exists(n,\
                        \ n >= 0.0 && n <= 1024.0))"
                    - message: "max_parallel_workers_per_gather must be a number from\
                        \ 0 to 1024"
                      rule: "!('max_parallel_workers_per_gather' in self) || ((type(self['max_parallel_workers_per_gather'])\
                        \ == int || self['max_parallel_workers_per_gather'].matches(r'^[-.\\\
                        d]+$')) && [double(self['max_parallel_workers_per_gather'])].exists(n,\
                        \ n >= 0.0 && n <= 1024.0))"
                    - message: "max_parallel_workers must be a number from 0 to 1024"
                      rule: "!('max_parallel_workers' in self) || ((type(self['max_parallel_workers'])\
                        \ == int || self['max_parallel_workers'].matches(r'^[-.\\\
                        d]+$')) && [double(self['max_parallel_workers'])].exists(n,\
                        \ n >= 0.0 && n <= 1024.0))"
                    - message: "max_prepared_transactions must be a number from 0\
                        \ to 262143"
                      rule: "!('max_prepared_transactions' in self) || ((type(self['max_prepared_transactions'])\
                        \ == int || self['max_prepared_transactions'].matches(r'^(0|[1-9]\\\
                        d*)$')) && [double(self['max_prepared_transactions'])].exists(n,\
                        \ n >= 0.0 && n <= 262143.0))"
                    - message: "max_replication_slots must be a number from 1 to 262143"
                      rule: "!('max_replication_slots' in self) || ((type(self['max_replication_slots'])\
                        \ == int || self['max_replication_slots'].matches(r'^(0|[1-9]\\\
                        d*)$')) && [double(self['max_replication_slots'])].exists(n,\
                        \ n >= 1.0 && n <= 262143.0))"
                    - message: "max_slot_wal_keep_size must be a number from -1 to\
                        \ 2147483647 (MB), or with a unit: B, kB, MB, GB, TB"
                      rule: "!('max_slot_wal_keep_size' in self) || ((type(self['max_slot_wal_keep_size'])\
                        \ == int || self['max_slot_wal_keep_size'].matches(r'^(-1|\\\
                        d{1,9} ?([kMGT]B)?)$')) && (type(self['max_slot_wal_keep_size'])\
                        \ == int ? [double(self['max_slot_wal_keep_size']) * 1024.0]\
                        \ : [self['max_slot_wal_keep_size'].find(r'[^-.\\d].*').trim()].map(u,\
                        \ u in ['', 'B', 'GB', 'MB', 'TB', 'kB'], double(self['max_slot_wal_keep_size'].find(r'^[-.\\\
                        d]+')) * {'': 1024.0, 'B': 0.0009765625, 'GB': 1048576.0,\
                        \ 'MB': 1024.0, 'TB': 1073741824.0, 'kB': 1.0}[u])).exists(n,\
                        \ n >= -1024.0 && n <= 2199023254528.0))"
                    - message: "max_sync_workers_per_subscription must be a number\
                        \ from 0 to 262143"
                      rule: "!('max_sync_workers_per_subscription' in self) || ((type(self['max_sync_workers_per_subscription'])\
                        \ == int || self['max_sync_workers_per_subscription'].matches(r'^(0|[1-9]\\\
                        d*)$')) && [double(self['max_sync_workers_per_subscription'])].exists(n,\
                        \ n >= 0.0 && n <= 262143.0))"
                    - message: "max_wal_senders must be a number from 4 to 262143"
                      rule: "!('max_wal_senders' in self) || ((type(self['max_wal_senders'])\
                        \ == int || self['max_wal_senders'].matches(r'^(0|[1-9]\\\
                        d*)$')) && [double(self['max_wal_senders'])].exists(n, n >=\
                        \ 4.0 && n <= 262143.0))"
                    - message: "max_wal_size must be a number from 32 to 2147483647\
                        \ (MB), or with a unit: B, kB, MB, GB, TB"
                      rule: "!('max_wal_size' in self) || ((type(self['max_wal_size'])\
                        \ == int ? [double(self['max_wal_size']) * 1024.0] : [self['max_wal_size'].find(r'[^-.\\\
                        d].*').trim()].map(u, u in ['', 'B', 'GB', 'MB', 'TB', 'kB'],\
                        \ double(self['max_wal_size'].find(r'^[-.\\d]+')) * {'': 1024.0,\
                        \ 'B': 0.0009765625, 'GB': 1048576.0, 'MB': 1024.0, 'TB':\
                        \ 1073741824.0, 'kB': 1.0}[u])).exists(n, n >= 32768.0 &&\
                        \ n <= 2199023254528.0))"
                    - message: "max_worker_processes must be a number from 0 to 262143"
                      rule: "!('max_worker_processes' in self) || ((type(self['max_worker_processes'])\
                        \ == int || self['max_worker_processes'].matches(r'^(0|[1-9]\\\
                        d*)$')) && [double(self['max_worker_processes'])].exists(n,\
                        \ n >= 0.0 && n <= 262143.0))"
                    - message: "min_wal_size must be a number from 32 to 2147483647\
                        \ (MB), or with a unit: B, kB, MB, GB, TB"
                      rule: "!('min_wal_size' in self) || ((type(self['min_wal_size'])\
                        \ == int ? [double(self['min_wal_size']) * 1024.0] : [self['min_wal_size'].find(r'[^-.\\\
                        d].*').trim()].map(u, u in ['', 'B', 'GB', 'MB', 'TB', 'kB'],\
                        \ double(self['min_wal_size'].find(r'^[-.\\d]+')) * {'': 1024.0,\
                        \ 'B': 0.0009765625, 'GB': 1048576.0, 'MB': 1024.0, 'TB':\
                        \ 1073741824.0, 'kB': 1.0}[u])).exists(n, n >= 32768.0 &&\
                        \ n <= 2199023254528.0))"
                    - message: "random_page_cost must be a number of at least 0"
                      rule: "!('random_page_cost' in self) || ((type(self['random_page_cost'])\
                        \ == int || self['random_page_cost'].matches(r'^[-.\\d]+$'))\
                        \ && [double(self['random_page_cost'])].exists(n, n >= 0.0))"
                    - message: "seq_page_cost must be a number of at least 0"
                      rule: "!('seq_page_cost' in self) || ((type(self['seq_page_cost'])\
                        \ == int || self['seq_page_cost'].matches(r'^[-.\\d]+$'))\
                        \ && [double(self['seq_page_cost'])].exists(n, n >= 0.0))"
                    - message: "shared_buffers must be a number from 16 to 1073741823\
                        \ (8kB), or with a unit: B, kB, MB, GB, TB"
                      rule: "!('shared_buffers' in self) || ((type(self['shared_buffers'])\
                        \ == int ? [double(self['shared_buffers']) * 8.0] : [self['shared_buffers'].find(r'[^-.\\\
                        d].*').trim()].map(u, u in ['', 'B', 'GB', 'MB', 'TB', 'kB'],\
                        \ double(self['shared_buffers'].find(r'^[-.\\d]+')) * {'':\
                        \ 8.0, 'B': 0.0009765625, 'GB': 1048576.0, 'MB': 1024.0, 'TB':\
                        \ 1073741824.0, 'kB': 1.0}[u])).exists(n, n >= 128.0 && n\
                        \ <= 8589934584.0))"
                    - message: "tcp_keepalives_count must be a number from 0 to 2147483647"
                      rule: "!('tcp_keepalives_count' in self) || ((type(self['tcp_keepalives_count'])\
                        \ == int || self['tcp_keepalives_count'].matches(r'^[-.\\\
                        d]+$')) && [double(self['tcp_keepalives_count'])].exists(n,\
                        \ n >= 0.0 && n <= 2147483647.0))"
                    - message: "tcp_keepalives_idle must be a number from 0 to 2147483647\
                        \ (s), or with a unit: us, ms, s, min, h, d"
                      rule: "!('tcp_keepalives_idle' in self) || ((type(self['tcp_keepalives_idle'])\
                        \ == int ? [double(self['tcp_keepalives_idle']) * 1000.0]\
                        \ : [self['tcp_keepalives_idle'].find(r'[^-.\\d].*').trim()].map(u,\
                        \ u in ['', 'd', 'h', 'min', 'ms', 's', 'us'], double(self['tcp_keepalives_idle'].find(r'^[-.\\\
                        d]+')) * {'': 1000.0, 'd': 86400000.0, 'h': 3600000.0, 'min':\
                        \ 60000.0, 'ms': 1.0, 's': 1000.0, 'us': 0.001}[u])).exists(n,\
                        \ n >= 0.0 && n <= 2147483647000.0))"
                    - message: "tcp_keepalives_interval must be a number from 0 to\
                        \ 2147483647 (s), or with a unit: us, ms, s, min, h, d"
                      rule: "!('tcp_keepalives_interval' in self) || ((type(self['tcp_keepalives_interval'])\
                        \ == int ? [double(self['tcp_keepalives_interval']) * 1000.0]\
                        \ : [self['tcp_keepalives_interval'].find(r'[^-.\\d].*').trim()].map(u,\
                        \ u in ['', 'd', 'h', 'min', 'ms', 's', 'us'], double(self['tcp_keepalives_interval'].find(r'^[-.\\\
                        d]+')) * {'': 1000.0, 'd': 86400000.0, 'h': 3600000.0, 'min':\
                        \ 60000.0, 'ms': 1.0, 's': 1000.0, 'us': 0.001}[u])).exists(n,\
                        \ n >= 0.0 && n <= 2147483647000.0))"
                    - message: "temp_buffers must be a number from 100 to 1073741823\
                        \ (8kB), or with a unit: B, kB, MB, GB, TB"
                      rule: "!('temp_buffers' in self) || ((type(self['temp_buffers'])\
                        \ == int ? [double(self['temp_buffers']) * 8.0] : [self['temp_buffers'].find(r'[^-.\\\
                        d].*').trim()].map(u, u in ['', 'B', 'GB', 'MB', 'TB', 'kB'],\
                        \ double(self['temp_buffers'].find(r'^[-.\\d]+')) * {'': 8.0,\
                        \ 'B': 0.0009765625, 'GB': 1048576.0, 'MB': 1024.0, 'TB':\
                        \ 1073741824.0, 'kB': 1.0}[u])).exists(n, n >= 800.0 && n\
                        \ <= 8589934584.0))"
                    - message: "temp_file_limit must be a number from -1 to 2147483647\
                        \ (kB), or with a unit: B, kB, MB, GB, TB"
                      rule: "!('temp_file_limit' in self) || ((type(self['temp_file_limit'])\
                        \ == int ? [double(self['temp_file_limit']) * 1.0] : [self['temp_file_limit'].find(r'[^-.\\\
                        d].*').trim()].map(u, u in ['', 'B', 'GB', 'MB', 'TB', 'kB'],\
                        \ double(self['temp_file_limit'].find(r'^[-.\\d]+')) * {'':\
                        \ 1.0, 'B': 0.0009765625, 'GB': 1048576.0, 'MB': 1024.0, 'TB':\
                        \ 1073741824.0, 'kB': 1.0}[u])).exists(n, n >= -1.0 && n <=\
                        \ 2147483647.0))"
                    - message: "track_io_timing must be on or off"
                      rule: "!('track_io_timing' in self) || (type(self['track_io_timing'])\
                        \ == int ? self['track_io_timing'] in [0, 1] : self['track_io_timing'].lowerAscii()\
                        \ in ['on', 'off', 'true', 'false', 'yes', 'no', '1', '0'])"
                    - message: "wal_buffers must be a number from -1 to 8192 (8kB),\
                        \ or with a unit: B, kB, MB, GB, TB"
                      rule: "!('wal_buffers' in self) || ((type(self['wal_buffers'])\
                        \ == int ? [double(self['wal_buffers']) * 8.0] : [self['wal_buffers'].find(r'[^-.\\\
                        d].*').trim()].map(u, u in ['', 'B', 'GB', 'MB', 'TB', 'kB'],\
                        \ double(self['wal_buffers'].find(r'^[-.\\d]+')) * {'': 8.0,\
                        \ 'B': 0.0009765625, 'GB': 1048576.0, 'MB': 1024.0, 'TB':\
                        \ 1073741824.0, 'kB': 1.0}[u])).exists(n, n >= -8.0 && n <=\
                        \ 65536.0))"
                    - message: "wal_compression must be one of off, on, pglz, lz4,\
                        \ zstd"
                      rule: "!('wal_compression' in self) || self['wal_compression']\
                        \ in ['off', 'on', 'pglz', 'lz4', 'zstd']"
                    - message: "wal_level must be one of replica, logical"
                      rule: "!('wal_level' in self) || self['wal_level'] in ['replica',\
                        \ 'logical']"
                    - message: "work_mem must be a number from 64 to 2147483647 (kB),\
                        \ or with a unit: B, kB, MB, GB, TB"
                      rule: "!('work_mem' in self) || ((type(self['work_mem']) ==\
                        \ int ? [double(self['work_mem']) * 1.0] : [self['work_mem'].find(r'[^-.\\\
                        d].*').trim()].map(u, u in ['', 'B', 'GB', 'MB', 'TB', 'kB'],\
                        \ double(self['work_mem'].find(r'^[-.\\d]+')) * {'': 1.0,\
                        \ 'B': 0.0009765625, 'GB': 1048576.0, 'MB': 1024.0, 'TB':\
                        \ 1073741824.0, 'kB': 1.0}[u])).exists(n, n >= 64.0 && n <=\
                        \ 2147483647.0))"
                  pgHba:
                    description: "Rules of pg_hba.conf, such as 'hostssl omnisql app\
                      \ 10.0.0.0/8 scram-sha-256'. A client that matches none is refused.\
                      \ If missing: every role logs in by password."
                    items:
                      maxLength: 500
                      type: "string"
                      x-kubernetes-validations:
                      - message: "a rule has these fields: host, hostssl or hostnossl;\
                          \ databases; roles; all or a CIDR address; scram-sha-256,\
                          \ cert or reject"
                        rule: "self.matches('^host(ssl|nossl)?( +[+]?[A-Za-z0-9_.-]{1,63}(,[+]?[A-Za-z0-9_.-]{1,63})*){2}\
                          \ +(all|((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])[.]){3}(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])/(3[0-2]|[12]?[0-9])|(::1?|[1-9a-f][0-9a-f]{0,3}((:[0-9a-f]{1,4}){7}|(:[0-9a-f]{1,4}){0,6}::|(:[0-9a-f]{1,4}){0,3}:(:[0-9a-f]{1,4}){1,3}))/(12[0-8]|1[01][0-9]|[1-9]?[0-9]))\
                          \ +(reject|cert|(scram-sha-256|md5)( +clientcert=verify-(ca|full))?)$')"
                      - message: "a rule with a client certificate must have the type\
                          \ hostssl"
                        rule: "self.startsWith('hostssl ') || !self.matches('cert(=verify-[a-z]+)?$')"
                    maxItems: 100
                    minItems: 1
                    type: "array"
                  version:
                    description: "Version of PostgreSQL: a major one such as '18',\
                      \ or a minor one, which replaces the tag of the operator's PostgreSQL\
                      \ image. A higher major version upgrades a cluster in place,\
                      \ with a pause. If missing: 17."
                    maxLength: 8
                    type: "string"
                    x-kubernetes-validations:
                    - message: "version must be '17', '18' or '19', or a minor version\
                        \ such as '17.6'"
                      rule: "self.matches('^(17|18|19)([.][0-9]{1,3})?$')"
                type: "object"
                x-kubernetes-validations:
                - message: "PostgreSQL 17 has none of these parameters: autovacuum_analyze_score_weight,\
                    \ autovacuum_freeze_score_weight, autovacuum_max_parallel_workers,\
                    \ autovacuum_multixact_freeze_score_weight, autovacuum_vacuum_insert_score_weight,\
                    \ autovacuum_vacuum_max_threshold, autovacuum_vacuum_score_weight,\
                    \ autovacuum_worker_slots, enable_distinct_reordering, enable_eager_aggregate,\
                    \ enable_self_join_elimination, file_copy_method, io_max_combine_limit,\
                    \ io_max_concurrency, io_max_workers, io_method, io_min_workers,\
                    \ io_worker_idle_timeout, io_worker_launch_interval, io_workers,\
                    \ log_autoanalyze_min_duration, log_lock_failures, max_active_replication_origins,\
                    \ max_repack_replication_slots, md5_password_warnings, min_eager_agg_group_size,\
                    \ timing_clock_source, track_cost_delay_timing, vacuum_max_eager_freeze_failure_rate,\
                    \ vacuum_truncate"
                  rule: "!(has(self.version) ? self.version : '17').startsWith('17')\
                    \ || !has(self.parameters) || !['autovacuum_analyze_score_weight',\
                    \ 'autovacuum_freeze_score_weight', 'autovacuum_max_parallel_workers',\
                    \ 'autovacuum_multixact_freeze_score_weight', 'autovacuum_vacuum_insert_score_weight',\
                    \ 'autovacuum_vacuum_max_threshold', 'autovacuum_vacuum_score_weight',\
                    \ 'autovacuum_worker_slots', 'enable_distinct_reordering', 'enable_eager_aggregate',\
                    \ 'enable_self_join_elimination', 'file_copy_method', 'io_max_combine_limit',\
                    \ 'io_max_concurrency', 'io_max_workers', 'io_method', 'io_min_workers',\
                    \ 'io_worker_idle_timeout', 'io_worker_launch_interval', 'io_workers',\
                    \ 'log_autoanalyze_min_duration', 'log_lock_failures', 'max_active_replication_origins',\
                    \ 'max_repack_replication_slots', 'md5_password_warnings', 'min_eager_agg_group_size',\
                    \ 'timing_clock_source', 'track_cost_delay_timing', 'vacuum_max_eager_freeze_failure_rate',\
                    \ 'vacuum_truncate'].exists(name, name in self.parameters)"
                - message: "PostgreSQL 18 has none of these parameters: autovacuum_analyze_score_weight,\
                    \ autovacuum_freeze_score_weight, autovacuum_max_parallel_workers,\
                    \ autovacuum_multixact_freeze_score_weight, autovacuum_vacuum_insert_score_weight,\
                    \ autovacuum_vacuum_score_weight, enable_eager_aggregate, io_max_workers,\
                    \ io_min_workers, io_worker_idle_timeout, io_worker_launch_interval,\
                    \ log_autoanalyze_min_duration, max_repack_replication_slots,\
                    \ min_eager_agg_group_size, timing_clock_source"
                  rule: "!(has(self.version) ? self.version : '17').startsWith('18')\
                    \ || !has(self.parameters) || !['autovacuum_analyze_score_weight',\
                    \ 'autovacuum_freeze_score_weight', 'autovacuum_max_parallel_workers',\
                    \ 'autovacuum_multixact_freeze_score_weight', 'autovacuum_vacuum_insert_score_weight',\
                    \ 'autovacuum_vacuum_score_weight', 'enable_eager_aggregate',\
                    \ 'io_max_workers', 'io_min_workers', 'io_worker_idle_timeout',\
                    \ 'io_worker_launch_interval', 'log_autoanalyze_min_duration',\
                    \ 'max_repack_replication_slots', 'min_eager_agg_group_size',\
                    \ 'timing_clock_source'].exists(name, name in self.parameters)"
                - message: "PostgreSQL 19 has none of these parameters: escape_string_warning,\
                    \ io_workers"
                  rule: "!(has(self.version) ? self.version : '17').startsWith('19')\
                    \ || !has(self.parameters) || !['escape_string_warning', 'io_workers'].exists(name,\
                    \ name in self.parameters)"
              readers:
                default: {}
                description: "Read replicas: nodes that answer reads but never vote."
                properties:
                  readLevel:
                    default: "local"
                    description: "Read level of sessions at read replicas that do\
                      \ not set one."
                    enum:
                    - "leader"
                    - "linearizable"
                    - "local"
                    type: "string"
                  replicas:
                    default: 0
                    description: "Number of read replicas. They never vote, so no\
                      \ write waits for them."
                    maximum: 20.0
                    minimum: 0.0
                    type: "integer"
                  resources:
                    description: "Resource requests of both containers. If missing:\
                      \ those of the members."
                    properties:
                      node:
                        default: {}
                        properties:
                          cpu:
                            allOf:
                            - anyOf:
                              - enum:
                                - "this value in quotes, such as 'on' or '0.5'"
                              - multipleOf: 1.0
                                not:
                                  enum:
                                  - true
                                  - false
                            anyOf:
                            - type: "integer"
                            - type: "string"
                            default: "100m"
                            x-kubernetes-int-or-string: true
                            x-kubernetes-validations:
                            - message: "cpu must be a quantity that is not negative"
                              rule: "type(self) == int ? self >= 0 : isQuantity(self)\
                                \ && !self.startsWith('-')"
                          memory:
                            default: "640Mi"
                            type: "string"
                            x-kubernetes-validations:
                            - message: "memory must be a quantity"
                              rule: "isQuantity(self)"
                        type: "object"
                        x-kubernetes-validations:
                        - message: "memory of the node must be at least 512Mi"
                          rule: "!has(self.memory) || !isQuantity(self.memory) ||\
                            \ quantity(self.memory).compareTo(quantity('512Mi')) >=\
                            \ 0"
                      postgres:
                        default: {}
                        properties:
                          cpu:
                            allOf:
                            - anyOf:
                              - enum:
                                - "this value in quotes, such as 'on' or '0.5'"
                              - multipleOf: 1.0
                                not:
                                  enum:
                                  - true
                                  - false
                            anyOf:
                            - type: "integer"
                            - type: "string"
                            default: "100m"
                            x-kubernetes-int-or-string: true
                            x-kubernetes-validations:
                            - message: "cpu must be a quantity that is not negative"
                              rule: "type(self) == int ? self >= 0 : isQuantity(self)\
                                \ && !self.startsWith('-')"
                          memory:
                            default: "640Mi"
                            type: "string"
                            x-kubernetes-validations:
                            - message: "memory must be a quantity"
                              rule: "isQuantity(self)"
                        type: "object"
                        x-kubernetes-validations:
                        - message: "memory of PostgreSQL must be at least 256Mi"
                          rule: "!has(self.memory) || !isQuantity(self.memory) ||\
                            \ quantity(self.memory).compareTo(quantity('256Mi')) >=\
                            \ 0"
                    type: "object"
                type: "object"
              recovery:
                default: {}
                description: "Automatic replacement of lost members, and recovery\
                  \ after the loss of the quorum."
                properties:
                  autoReplace:
                    default: true
                    description: "Replaces a member that has lost its volume, if the\
                      \ other members are a quorum."
                    type: "boolean"
                  forceNewCluster:
                    description: "Order after a permanent loss of the quorum: one\
                      \ member continues as a new cluster. The operator executes an\
                      \ order once, and refuses it while a quorum answers."
                    properties:
                      acknowledgeDataLoss:
                        description: "Value of status.clusterUid. It confirms that\
                          \ writes that only the lost members had are lost, and that\
                          \ the volumes of all other members are deleted."
                        pattern: "^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$"
                        type: "string"
                      ordinal:
                        description: "Ordinal of the pod whose member continues. If\
                          \ missing: the answering member with a usable PostgreSQL\
                          \ and the most log entries."
                        maximum: 99.0
                        minimum: 0.0
                        type: "integer"
                    required:
                    - "acknowledgeDataLoss"
                    type: "object"
                  replaceAfterSeconds:
                    default: 600
                    description: "If no machine can run a pod for this time, the operator\
                      \ gives up the volume of the pod."
                    maximum: 86400.0
                    minimum: 60.0
                    type: "integer"
                type: "object"
              replicas:
                default: 3
                description: "Number of members. Members vote in the replication protocol;\
                  \ read replicas do not count."
                maximum: 9.0
                minimum: 1.0
                type: "integer"
                x-kubernetes-validations:
                - message: "replicas must be odd (1, 3, 5, 7 or 9): an even member\
                    \ adds no tolerance of failures"
                  rule: "self % 2 == 1"
              resources:
                default: {}
                description: "Resource requests of both containers. The memory limit\
                  \ equals the request."
                properties:
                  node:
                    default: {}
                    properties:
                      cpu:
                        allOf:
                        - anyOf:
                          - enum:
                            - "this value in quotes, such as 'on' or '0.5'"
                          - multipleOf: 1.0
                            not:
                              enum:
                              - true
                              - false
                        anyOf:
                        - type: "integer"
                        - type: "string"
                        default: "100m"
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: "cpu must be a quantity that is not negative"
                          rule: "type(self) == int ? self >= 0 : isQuantity(self)\
                            \ && !self.startsWith('-')"
                      memory:
                        default: "640Mi"
                        type: "string"
                        x-kubernetes-validations:
                        - message: "memory must be a quantity"
                          rule: "isQuantity(self)"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "memory of the node must be at least 512Mi"
                      rule: "!has(self.memory) || !isQuantity(self.memory) || quantity(self.memory).compareTo(quantity('512Mi'))\
                        \ >= 0"
                  postgres:
                    default: {}
                    properties:
                      cpu:
                        allOf:
                        - anyOf:
                          - enum:
                            - "this value in quotes, such as 'on' or '0.5'"
                          - multipleOf: 1.0
                            not:
                              enum:
                              - true
                              - false
                        anyOf:
                        - type: "integer"
                        - type: "string"
                        default: "100m"
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: "cpu must be a quantity that is not negative"
                          rule: "type(self) == int ? self >= 0 : isQuantity(self)\
                            \ && !self.startsWith('-')"
                      memory:
                        default: "640Mi"
                        type: "string"
                        x-kubernetes-validations:
                        - message: "memory must be a quantity"
                          rule: "isQuantity(self)"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "memory of PostgreSQL must be at least 256Mi"
                      rule: "!has(self.memory) || !isQuantity(self.memory) || quantity(self.memory).compareTo(quantity('256Mi'))\
                        \ >= 0"
                type: "object"
              roles:
                default: []
                description: "Database roles. The first role may be listed too. Roles\
                  \ that are not in this list stay as they are."
                items:
                  properties:
                    connectionLimit:
                      default: -1
                      description: "Maximum number of the role's sessions on each\
                        \ node; -1: no limit."
                      minimum: -1.0
                      type: "integer"
                    createdb:
                      description: "Whether the role can create databases. If missing:\
                        \ it stays as it is."
                      type: "boolean"
                    ensure:
                      default: "present"
                      description: "present: the role is created if necessary. absent:\
                        \ it is dropped. A role that you remove from the list stays\
                        \ as it is."
                      enum:
                      - "absent"
                      - "present"
                      type: "string"
                    login:
                      default: true
                      description: "Whether clients can log in as this role."
                      type: "boolean"
                    memberOf:
                      description: "All roles that this role is a member of: predefined\
                        \ ones such as pg_monitor, or those earlier in the list. If\
                        \ missing: memberships stay as they are."
                      items:
                        maxLength: 63
                        type: "string"
                      maxItems: 32
                      type: "array"
                      x-kubernetes-validations:
                      - message: "memberOf must not name pg_read_server_files, pg_write_server_files,\
                          \ pg_execute_server_program or pg_database_owner"
                        rule: "self.all(r, !(r in ['pg_read_server_files', 'pg_write_server_files',\
                          \ 'pg_execute_server_program', 'pg_database_owner']))"
                    name:
                      maxLength: 63
                      pattern: "^[a-z_][a-z0-9_-]*$"
                      type: "string"
                      x-kubernetes-validations:
                      - message: "the name of a role must not be one of OmniSQL's\
                          \ or PostgreSQL's own roles"
                        rule: "!(self in ['omnisql', 'omnisql_system', 'omnisql_replay',\
                          \ 'omnisql_metrics', 'public', 'none']) && !self.startsWith('pg_')"
                    passwordSecretName:
                      description: "Name of the Secret with the role's password in\
                        \ the key password. The key username is optional and must\
                        \ be the name of the role."
                      maxLength: 253
                      minLength: 1
                      type: "string"
                    replication:
                      description: "Whether the role can open replication connections,\
                        \ as subscribers do. If missing: it stays as it is."
                      type: "boolean"
                  required:
                  - "name"
                  type: "object"
                maxItems: 50
                type: "array"
                x-kubernetes-list-map-keys:
                - "name"
                x-kubernetes-list-type: "map"
              rollout:
                default: {}
                description: "Replacement of pods after a change of the spec."
                properties:
                  progressDeadlineSeconds:
                    default: 600
                    description: "If a new pod is not ready after this time, the rollout\
                      \ stops and the other pods stay as they are."
                    maximum: 86400.0
                    minimum: 30.0
                    type: "integer"
                type: "object"
              scheduling:
                default: {}
                description: "Scheduling rules for the pods."
                properties:
                  antiAffinity:
                    default: "preferred"
                    description: "required: two nodes never share a topology domain.\
                      \ preferred: they share one only if no other is free."
                    enum:
                    - "preferred"
                    - "required"
                    type: "string"
                  nodeAffinity:
                    description: "Node affinity, as in a pod's spec."
                    properties:
                      preferredDuringSchedulingIgnoredDuringExecution:
                        items:
                          properties:
                            preference:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: "string"
                                      operator:
                                        type: "string"
                                      values:
                                        items:
                                          type: "string"
                                        type: "array"
                                    type: "object"
                                  type: "array"
                                matchFields:
                                  items:
                                    properties:
                                      key:
                                        type: "string"
                                      operator:
                                        type: "string"
                                      values:
                                        items:
                                          type: "string"
                                        type: "array"
                                    type: "object"
                                  type: "array"
                              type: "object"
                            weight:
                              maximum: 100.0
                              minimum: 1.0
                              type: "integer"
                          type: "object"
                        maxItems: 32
                        type: "array"
                      requiredDuringSchedulingIgnoredDuringExecution:
                        properties:
                          nodeSelectorTerms:
                            items:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: "string"
                                      operator:
                                        type: "string"
                                      values:
                                        items:
                                          type: "string"
                                        type: "array"
                                    type: "object"
                                  type: "array"
                                matchFields:
                                  items:
                                    properties:
                                      key:
                                        type: "string"
                                      operator:
                                        type: "string"
                                      values:
                                        items:
                                          type: "string"
                                        type: "array"
                                    type: "object"
                                  type: "array"
                              type: "object"
                            type: "array"
                        type: "object"
                    type: "object"
                  nodeSelector:
                    additionalProperties:
                      pattern: "^([A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?$"
                      type: "string"
                    default: {}
                    description: "Labels that a machine must have."
                    maxProperties: 256
                    type: "object"
                    x-kubernetes-validations:
                    - message: "a key must be a name such as team or example.org/team"
                      rule: "self.all(k, !format.qualifiedName().validate(k).hasValue())"
                  priorityClassName:
                    description: "Priority class of the pods."
                    type: "string"
                  spread:
                    default: true
                    description: "Whether pods are spread evenly over zones if possible."
                    type: "boolean"
                  tolerations:
                    default: []
                    description: "Tolerations of the pods."
                    items:
                      properties:
                        effect:
                          type: "string"
                        key:
                          type: "string"
                        operator:
                          type: "string"
                        tolerationSeconds:
                          type: "integer"
                        value:
                          type: "string"
                      type: "object"
                    maxItems: 32
                    type: "array"
                  topologyKey:
                    default: "kubernetes.io/hostname"
                    description: "Label of machines that defines the topology domain,\
                      \ for example topology.kubernetes.io/zone."
                    pattern: "^[-A-Za-z0-9._/]{1,317}$"
                    type: "string"
                  topologySpreadConstraints:
                    default: []
                    description: "As in a pod's spec, without a selector: members,\
                      \ read replicas and routers are spread separately."
                    items:
                      properties:
                        maxSkew:
                          default: 1
                          maximum: 100.0
                          minimum: 1.0
                          type: "integer"
                        minDomains:
                          maximum: 100.0
                          minimum: 1.0
                          type: "integer"
                        nodeAffinityPolicy:
                          pattern: "^(Honor|Ignore)$"
                          type: "string"
                        nodeTaintsPolicy:
                          pattern: "^(Honor|Ignore)$"
                          type: "string"
                        topologyKey:
                          maxLength: 317
                          minLength: 1
                          type: "string"
                        whenUnsatisfiable:
                          default: "DoNotSchedule"
                          pattern: "^(DoNotSchedule|ScheduleAnyway)$"
                          type: "string"
                      required:
                      - "topologyKey"
                      type: "object"
                    maxItems: 8
                    type: "array"
                type: "object"
              schemas:
                default: []
                description: "Schemas of the database omnisql and their owners. Schemas\
                  \ that are not in this list stay as they are."
                items:
                  properties:
                    ensure:
                      default: "present"
                      description: "present: the schema is created if necessary. absent:\
                        \ it is dropped if it is empty."
                      enum:
                      - "absent"
                      - "present"
                      type: "string"
                    name:
                      maxLength: 63
                      pattern: "^[a-z_][a-z0-9_-]*$"
                      type: "string"
                      x-kubernetes-validations:
                      - message: "the name of a schema must not be information_schema\
                          \ or begin with pg_ or omnisql"
                        rule: "!self.startsWith('pg_') && !self.startsWith('omnisql')\
                          \ && self != 'information_schema'"
                    owner:
                      description: "Role that owns the schema. If missing: the owner\
                        \ in the entry of its database, else the first role."
                      maxLength: 63
                      pattern: "^[a-z_][a-z0-9_-]*$"
                      type: "string"
                  required:
                  - "name"
                  type: "object"
                maxItems: 50
                type: "array"
                x-kubernetes-list-map-keys:
                - "name"
                x-kubernetes-list-type: "map"
              serviceAccount:
                description: "The ServiceAccount of the nodes, which has the name\
                  \ of the cluster."
                properties:
                  annotations:
                    additionalProperties:
                      type: "string"
                    default: {}
                    description: "Annotations for Workload Identity, such as iam.gke.io/gcp-service-account.\
                      \ After a change the members' pods are replaced one at a time."
                    type: "object"
                type: "object"
              services:
                default: {}
                description: "Services for clients."
                properties:
                  client:
                    default: {}
                    description: "Service for reads and writes at all ready members."
                    properties:
                      annotations:
                        additionalProperties:
                          type: "string"
                        default: {}
                        type: "object"
                      externalTrafficPolicy:
                        description: "If missing: Local with loadBalancerSourceRanges,\
                          \ so that the network policy sees the client's address;\
                          \ else Cluster."
                        enum:
                        - "Cluster"
                        - "Local"
                        type: "string"
                      loadBalancerSourceRanges:
                        default: []
                        description: "Addresses that the load balancer and the network\
                          \ policy admit, such as 192.0.2.0/24."
                        items:
                          maxLength: 43
                          type: "string"
                          x-kubernetes-validations:
                          - message: "write a network such as 192.0.2.0/24, or 192.0.2.7/32\
                              \ for one address"
                            rule: "isCIDR(self) && cidr(self) == cidr(self).masked()"
                        maxItems: 64
                        type: "array"
                      type:
                        default: "ClusterIP"
                        enum:
                        - "ClusterIP"
                        - "LoadBalancer"
                        - "NodePort"
                        type: "string"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "loadBalancerSourceRanges needs the type LoadBalancer"
                      rule: "size(self.?loadBalancerSourceRanges.orValue([])) == 0\
                        \ || self.type == 'LoadBalancer'"
                    - message: "externalTrafficPolicy needs the type LoadBalancer\
                        \ or NodePort"
                      rule: "!has(self.externalTrafficPolicy) || self.type != 'ClusterIP'"
                  readOnly:
                    default: {}
                    description: "Service for reads at the nearest read replica, or\
                      \ at the nearest member while no read replica is ready."
                    properties:
                      annotations:
                        additionalProperties:
                          type: "string"
                        default: {}
                        type: "object"
                      enabled:
                        default: true
                        type: "boolean"
                      externalTrafficPolicy:
                        description: "If missing: Local with loadBalancerSourceRanges,\
                          \ so that the network policy sees the client's address;\
                          \ else Cluster."
                        enum:
                        - "Cluster"
                        - "Local"
                        type: "string"
                      loadBalancerSourceRanges:
                        default: []
                        description: "Addresses that the load balancer and the network\
                          \ policy admit, such as 192.0.2.0/24."
                        items:
                          maxLength: 43
                          type: "string"
                          x-kubernetes-validations:
                          - message: "write a network such as 192.0.2.0/24, or 192.0.2.7/32\
                              \ for one address"
                            rule: "isCIDR(self) && cidr(self) == cidr(self).masked()"
                        maxItems: 64
                        type: "array"
                      type:
                        default: "ClusterIP"
                        enum:
                        - "ClusterIP"
                        - "LoadBalancer"
                        - "NodePort"
                        type: "string"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "loadBalancerSourceRanges needs the type LoadBalancer"
                      rule: "size(self.?loadBalancerSourceRanges.orValue([])) == 0\
                        \ || self.type == 'LoadBalancer'"
                    - message: "externalTrafficPolicy needs the type LoadBalancer\
                        \ or NodePort"
                      rule: "!has(self.externalTrafficPolicy) || self.type != 'ClusterIP'"
                  readWrite:
                    default: {}
                    description: "Service for reads and writes at the leader."
                    properties:
                      annotations:
                        additionalProperties:
                          type: "string"
                        default: {}
                        type: "object"
                      externalTrafficPolicy:
                        description: "If missing: Local with loadBalancerSourceRanges,\
                          \ so that the network policy sees the client's address;\
                          \ else Cluster."
                        enum:
                        - "Cluster"
                        - "Local"
                        type: "string"
                      loadBalancerSourceRanges:
                        default: []
                        description: "Addresses that the load balancer and the network\
                          \ policy admit, such as 192.0.2.0/24."
                        items:
                          maxLength: 43
                          type: "string"
                          x-kubernetes-validations:
                          - message: "write a network such as 192.0.2.0/24, or 192.0.2.7/32\
                              \ for one address"
                            rule: "isCIDR(self) && cidr(self) == cidr(self).masked()"
                        maxItems: 64
                        type: "array"
                      type:
                        default: "ClusterIP"
                        enum:
                        - "ClusterIP"
                        - "LoadBalancer"
                        - "NodePort"
                        type: "string"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "loadBalancerSourceRanges needs the type LoadBalancer"
                      rule: "size(self.?loadBalancerSourceRanges.orValue([])) == 0\
                        \ || self.type == 'LoadBalancer'"
                    - message: "externalTrafficPolicy needs the type LoadBalancer\
                        \ or NodePort"
                      rule: "!has(self.externalTrafficPolicy) || self.type != 'ClusterIP'"
                type: "object"
              storage:
                description: "Volumes of the nodes."
                properties:
                  autoGrow:
                    description: "Enlarges all volumes before one is full. If missing:\
                      \ they grow only with size."
                    properties:
                      limit:
                        description: "No volume grows beyond this size by itself."
                        maxLength: 20
                        type: "string"
                        x-kubernetes-validations:
                        - message: "limit must be a quantity from 256Mi to 1Pi"
                          rule: "isQuantity(self) && quantity(self).isGreaterThan(quantity('255Mi'))\
                            \ && !quantity(self).isGreaterThan(quantity('1Pi'))"
                      stepPercent:
                        default: 25
                        description: "How much they grow at a time. The new size is\
                          \ rounded up to whole GiB."
                        maximum: 400.0
                        minimum: 10.0
                        type: "integer"
                      thresholdPercent:
                        default: 50
                        description: "The volumes grow when this much of a member's\
                          \ volume is in use. Above 50, a snapshot may not fit."
                        maximum: 95.0
                        minimum: 1.0
                        type: "integer"
                    required:
                    - "limit"
                    type: "object"
                  claimMetadata:
                    description: "Labels and annotations for the volume claims, and\
                      \ for the Secrets that are kept with them. No pod restarts for\
                      \ a change."
                    properties:
                      annotations:
                        additionalProperties:
                          maxLength: 4096
                          type: "string"
                        default: {}
                        maxProperties: 32
                        type: "object"
                        x-kubernetes-validations:
                        - message: "a key must be a name such as team or example.org/team"
                          rule: "self.all(k, !format.qualifiedName().validate(k).hasValue())"
                        - message: "a key must not be one that the operator or Kubernetes\
                            \ sets, such as app.kubernetes.io/name, instance, component\
                            \ or managed-by"
                          rule: "self.all(k, !k.matches('^(omnisql[.]io/.*|app[.]kubernetes[.]io/(name|instance|component|managed-by)|(statefulset|apps|batch|pv)[.]kubernetes[.]io/.*|controller-revision-hash|pod-template-hash)$'))"
                      labels:
                        additionalProperties:
                          pattern: "^([A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?$"
                          type: "string"
                        default: {}
                        maxProperties: 32
                        type: "object"
                        x-kubernetes-validations:
                        - message: "a key must be a name such as team or example.org/team"
                          rule: "self.all(k, !format.qualifiedName().validate(k).hasValue())"
                        - message: "a key must not be one that the operator or Kubernetes\
                            \ sets, such as app.kubernetes.io/name, instance, component\
                            \ or managed-by"
                          rule: "self.all(k, !k.matches('^(omnisql[.]io/.*|app[.]kubernetes[.]io/(name|instance|component|managed-by)|(statefulset|apps|batch|pv)[.]kubernetes[.]io/.*|controller-revision-hash|pod-template-hash)$'))"
                    type: "object"
                  retention:
                    default: {}
                    description: "Whether volumes are kept or deleted when the cluster\
                      \ no longer needs them."
                    properties:
                      whenDeleted:
                        default: "Retain"
                        description: "After the deletion of the cluster. The Secrets\
                          \ NAME-app and NAME-ca are kept or deleted with the volumes."
                        enum:
                        - "Delete"
                        - "Retain"
                        type: "string"
                      whenScaled:
                        default: "Delete"
                        description: "After a member has left the cluster. The other\
                          \ members have the same data."
                        enum:
                        - "Delete"
                        - "Retain"
                        type: "string"
                    type: "object"
                  size:
                    anyOf:
                    - type: "integer"
                    - type: "string"
                    description: "Size of each volume. It can grow if the storage\
                      \ class allows it."
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: "size must be a quantity of at least 256Mi with a unit,\
                        \ such as 10Gi"
                      rule: "type(self) == string && isQuantity(self) && quantity(self).isGreaterThan(quantity('255Mi'))"
                  storageClassName:
                    description: "Storage class of the volumes. If missing: the default\
                      \ class. It can be changed until the nodes have created the\
                      \ cluster."
                    maxLength: 253
                    type: "string"
                required:
                - "size"
                type: "object"
              superuser:
                default: {}
                description: "The superuser postgres, which exists only on request."
                properties:
                  enabled:
                    default: false
                    description: "Whether clients can log in as the superuser postgres.\
                      \ A superuser can read and destroy all data of the pod."
                    type: "boolean"
                  passwordSecretName:
                    description: "Name of the Secret with its password in the key\
                      \ password. If missing: the operator generates the Secret NAME-superuser."
                    maxLength: 253
                    type: "string"
                type: "object"
              tls:
                default: {}
                description: "Encryption of all connections of a node."
                properties:
                  authorityDays:
                    default: 1825
                    description: "Mode Operator: lifetime of the certificate authority.\
                      \ It is replaced when a third of the lifetime is left."
                    maximum: 7300.0
                    minimum: 7.0
                    type: "integer"
                  certificateDays:
                    default: 90
                    description: "Mode Operator: lifetime of a certificate. It is\
                      \ renewed when a third of the lifetime is left."
                    maximum: 825.0
                    minimum: 1.0
                    type: "integer"
                  clientAuth:
                    default: "None"
                    description: "None: clients need a password. Required: clients\
                      \ of the SQL port need a password and a certificate, and SQL\
                      \ over HTTP is not available."
                    enum:
                    - "None"
                    - "Required"
                    type: "string"
                  clientAuthoritySecretName:
                    description: "With clientAuth Required or postgresql.pgHba: name\
                      \ of your Secret whose ca.crt contains the authorities of the\
                      \ clients' certificates. Nodes load changes without a restart."
                    pattern: "^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$"
                    type: "string"
                  dnsNames:
                    default: []
                    description: "Mode Operator: further host names in the certificate,\
                      \ such as that of a load balancer."
                    items:
                      maxLength: 253
                      type: "string"
                      x-kubernetes-validations:
                      - message: "write a host name in lower case, such as db.example.org,\
                          \ and no IP address"
                        rule: "self.matches('^([*][.])?([a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?[.])*[a-z]([-a-z0-9]{0,61}[a-z0-9])?$')"
                    maxItems: 32
                    type: "array"
                  mode:
                    default: "Operator"
                    description: "Operator: the operator issues and renews the certificates.\
                      \ Secret: the certificates are in your own Secret. Insecure:\
                      \ no encryption."
                    enum:
                    - "Insecure"
                    - "Operator"
                    - "Secret"
                    type: "string"
                  secretName:
                    description: "Mode Secret: name of a Secret with tls.crt, tls.key\
                      \ and ca.crt, for example from cert-manager."
                    pattern: "^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$"
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - message: "dnsNames needs the mode Operator: the operator cannot\
                    \ add names to another certificate"
                  rule: "size(self.?dnsNames.orValue([])) == 0 || self.mode == 'Operator'"
            required:
            - "storage"
            type: "object"
            x-kubernetes-validations:
            - message: "nodes with and without encryption cannot communicate: set\
                \ hibernate to true before you change tls.mode from or to Insecure"
              rule: "(self.tls.mode == 'Insecure') == (oldSelf.tls.mode == 'Insecure')\
                \ || (self.hibernate && oldSelf.hibernate)"
            - message: "tls.secretName is required with tls.mode Secret and not allowed\
                \ with the other modes"
              rule: "(self.tls.mode == 'Secret') == has(self.tls.secretName)"
            - message: "tls.clientAuthoritySecretName is required with tls.clientAuth\
                \ Required and not allowed with None, unless postgresql.pgHba is set"
              rule: "(self.tls.clientAuth == 'Required') == has(self.tls.clientAuthoritySecretName)\
                \ || (has(self.tls.clientAuthoritySecretName) && has(self.postgresql.pgHba))"
            - message: "a rule of postgresql.pgHba with a client certificate needs\
                \ tls.clientAuthoritySecretName"
              rule: "has(self.tls.clientAuthoritySecretName) || !has(self.postgresql.pgHba)\
                \ || self.postgresql.pgHba.all(r, !r.matches('cert(=verify-[a-z]+)?$'))"
            - message: "pooler cannot be used with postgresql.pgHba: the rules would\
                \ not see its clients"
              rule: "!has(self.postgresql.pgHba) || !self.pooler.enabled"
            - message: "client certificates need encryption: tls.mode must not be\
                \ Insecure"
              rule: "!has(self.tls.clientAuthoritySecretName) || self.tls.mode !=\
                \ 'Insecure'"
            - message: "tls.authorityDays must be at least three times tls.certificateDays"
              rule: "self.tls.authorityDays >= 3 * self.tls.certificateDays"
            - message: "roles must not drop postgresql.owner"
              rule: "self.roles.all(r, r.name != self.postgresql.owner || r.ensure\
                \ == 'present')"
            - message: "the superuser is called postgres: postgresql.owner and roles\
                \ must not use this name"
              rule: "!self.superuser.enabled || (self.postgresql.owner != 'postgres'\
                \ && self.roles.all(r, r.name != 'postgres'))"
            - message: "pooler and monitoring.queries cannot be used with tls.clientAuth\
                \ Required: they have no client certificate"
              rule: "self.tls.clientAuth == 'None' || (!self.pooler.enabled && size(self.monitoring.queries)\
                \ == 0)"
            - message: "fencedOrdinal must be less than replicas"
              rule: "!has(self.fencedOrdinal) || self.fencedOrdinal < self.replicas"
            - message: "set either postgresql.version or images.postgres, unless the\
                \ version is a major one"
              rule: "!has(self.postgresql.version) || !self.postgresql.version.contains('.')\
                \ || !has(self.images.postgres)"
            - message: "bootstrap.fromImport.database must be omnisql or one of databases"
              rule: "!has(self.bootstrap) || !has(self.bootstrap.fromImport) || self.bootstrap.fromImport.database\
                \ == 'omnisql' || self.databases.exists(d, d.name == self.bootstrap.fromImport.database\
                \ && d.ensure == 'present')"
            - message: "bootstrap.fromImport needs clientCertificateSecretName with\
                \ tls.clientAuth Required"
              rule: "!has(self.bootstrap) || !has(self.bootstrap.fromImport) || self.tls.clientAuth\
                \ == 'None' || has(self.bootstrap.fromImport.clientCertificateSecretName)"
            - message: "gateways have no pooler: set pooler.enabled to false, or gateway.replicas\
                \ to 0"
              rule: "!has(self.gateway) || self.gateway.replicas == 0 || !self.pooler.enabled"
            - message: "gateways cannot serve a standby cluster: set gateway.replicas\
                \ to 0 until you set standby.promote"
              rule: "!has(self.gateway) || self.gateway.replicas == 0 || !has(self.bootstrap)\
                \ || !has(self.bootstrap.fromBackup) || !has(self.bootstrap.fromBackup.standby)\
                \ || self.bootstrap.fromBackup.standby.promote"
            - message: "postgresql.parameters.shared_buffers must be at most half\
                \ of resources.postgres.memory, also of that in readers: PostgreSQL\
                \ needs the rest for its sessions"
              rule: "!('shared_buffers' in self.postgresql.parameters) || (type(self.postgresql.parameters['shared_buffers'])\
                \ == int ? [double(self.postgresql.parameters['shared_buffers']) *\
                \ 8.0] : [self.postgresql.parameters['shared_buffers'].find(r'[^-.\\\
                d].*').trim()].map(u, u in ['', 'B', 'GB', 'MB', 'TB', 'kB'], double(self.postgresql.parameters['shared_buffers'].find(r'^[-.\\\
                d]+')) * {'': 8.0, 'B': 0.0009765625, 'GB': 1048576.0, 'MB': 1024.0,\
                \ 'TB': 1073741824.0, 'kB': 1.0}[u])).all(n, n * 2048.0 <= quantity(self.resources.postgres.memory).asApproximateFloat()\
                \ && (!has(self.readers.resources) || n * 2048.0 <= quantity(self.readers.resources.postgres.memory).asApproximateFloat()))"
          status:
            default:
              observedGeneration: -1
            properties:
              backup:
                description: "The newest backup. Missing if the spec asks for no backups."
                properties:
                  lastBackupAt:
                    description: "End of the newest base backup."
                    type: "string"
                  lastVerifiedAt:
                    description: "End of the last successful verification."
                    type: "string"
                type: "object"
              clusterUid:
                description: "Unique id of the cluster."
                type: "string"
              conditions:
                items:
                  properties:
                    lastTransitionTime:
                      description: "Time of the last change of the status."
                      format: "date-time"
                      type: "string"
                    message:
                      description: "Explanation for users."
                      type: "string"
                    observedGeneration:
                      description: "Generation of the spec that the condition describes."
                      type: "integer"
                    reason:
                      description: "Cause as one word."
                      type: "string"
                    status:
                      description: "True, False or Unknown."
                      enum:
                      - "True"
                      - "False"
                      - "Unknown"
                      type: "string"
                    type:
                      maxLength: 316
                      type: "string"
                  required:
                  - "lastTransitionTime"
                  - "message"
                  - "reason"
                  - "status"
                  - "type"
                  type: "object"
                maxItems: 32
                type: "array"
                x-kubernetes-list-map-keys:
                - "type"
                x-kubernetes-list-type: "map"
              configurationId:
                description: "Id of the newest configuration."
                type: "integer"
              connection:
                description: "Where clients connect."
                properties:
                  database:
                    type: "string"
                  host:
                    type: "string"
                  port:
                    type: "integer"
                  secretName:
                    type: "string"
                type: "object"
              gateway:
                description: "Gateways. Missing if there are none."
                properties:
                  image:
                    description: "Their wanted image."
                    type: "string"
                  readyReplicas:
                    description: "Number of gateways that take new clients."
                    type: "integer"
                  replicas:
                    description: "Number of wanted gateways."
                    type: "integer"
                type: "object"
              leader:
                description: "Pod of the leader."
                type: "string"
              members:
                description: "State of each node, by ordinal."
                items:
                  properties:
                    caughtUp:
                      description: "Whether the node has caught up with the log."
                      type: "boolean"
                    memberId:
                      description: "Id in the replication protocol. The id of a replaced\
                        \ member is never used again."
                      type: "integer"
                    ordinal:
                      type: "integer"
                    pod:
                      type: "string"
                    role:
                      description: "Leader or Follower."
                      type: "string"
                    state:
                      description: "Joining, Learner, Voting or Retired. Former: member\
                        \ of the cluster before a recovery. Unknown: the node does\
                        \ not answer."
                      type: "string"
                    upToDate:
                      description: "Whether the pod matches the current spec."
                      type: "boolean"
                    version:
                      type: "string"
                  required:
                  - "ordinal"
                  - "pod"
                  - "state"
                  type: "object"
                type: "array"
                x-kubernetes-list-map-keys:
                - "ordinal"
                x-kubernetes-list-type: "map"
              nextMemberId:
                description: "Id for the next new member."
                type: "integer"
              observedGeneration:
                description: "Generation of the spec that this status describes."
                type: "integer"
              phase:
                description: "Summary for people. Programs should read the conditions."
                type: "string"
              postgresql:
                description: "Major version of PostgreSQL. Missing until the cluster\
                  \ is bootstrapped."
                properties:
                  oldestVersion:
                    description: "Oldest major version that the spec may name: the\
                      \ previous one until the first write after an upgrade."
                    type: "integer"
                  upgrade:
                    description: "The last major upgrade. The condition Upgraded has\
                      \ its progress."
                    properties:
                      checkedAt:
                        description: "When the checks last began."
                        type: "string"
                      earlierAttempts:
                        description: "Number of attempts that the nodes had made before."
                        type: "integer"
                      from:
                        type: "integer"
                      image:
                        description: "Image with both versions. The pods keep it until\
                          \ a rollback has ended."
                        type: "string"
                      preparedAt:
                        description: "When all pods had both versions."
                        type: "string"
                      retry:
                        description: "Value of the annotation omnisql.io/retry-upgrade."
                        type: "string"
                      to:
                        type: "integer"
                    type: "object"
                  version:
                    description: "Major version of the data."
                    type: "integer"
                type: "object"
              readers:
                description: "Read replicas. Missing if there are none."
                properties:
                  readyReplicas:
                    description: "Number of ready read replicas."
                    type: "integer"
                  replicas:
                    description: "Number of existing read replicas."
                    type: "integer"
                type: "object"
              ready:
                description: "Ready members and all members, for example 2/3."
                type: "string"
              readyReplicas:
                description: "Number of ready members."
                type: "integer"
              recovery:
                description: "Progress of the order in spec.recovery.forceNewCluster."
                properties:
                  clusterUid:
                    description: "Uid of the cluster in the order."
                    type: "string"
                  formerVolumes:
                    description: "Uids of the volume claims of former members. They\
                      \ are deleted before a pod may use them."
                    items:
                      type: "string"
                    type: "array"
                  message:
                    description: "Explanation for users."
                    type: "string"
                  newClusterUid:
                    description: "Uid of the new cluster."
                    type: "string"
                  phase:
                    description: "Chosen: the surviving member is chosen, and the\
                      \ operator waits for 30 seconds. CarriedOut: the member is a\
                      \ new cluster. Refused: the order had no effect and is not tried\
                      \ again."
                    enum:
                    - "CarriedOut"
                    - "Chosen"
                    - "Refused"
                    type: "string"
                  requestedOrdinal:
                    description: "Ordinal of the pod in the order, if any."
                    type: "integer"
                  since:
                    description: "Time at which the surviving member was chosen or\
                      \ the order was refused."
                    type: "string"
                  survivor:
                    properties:
                      acceptedIndex:
                        description: "All log entries below this index are kept."
                        type: "integer"
                      decidedIndex:
                        description: "All log entries below this index were certainly\
                          \ decided."
                        type: "integer"
                      incarnation:
                        description: "Incarnation of the member's data folder."
                        type: "string"
                      ordinal:
                        type: "integer"
                      pod:
                        type: "string"
                    type: "object"
                type: "object"
              replicas:
                description: "Number of members in the newest configuration."
                type: "integer"
              selector:
                description: "Label selector of the pods."
                type: "string"
              step:
                description: "Change that is in progress."
                type: "string"
              version:
                description: "Version of the members, or 'mixed' during an upgrade."
                type: "string"
            type: "object"
        required:
        - "spec"
        type: "object"
        x-kubernetes-validations:
        - message: "the name becomes a part of host names: at most 40 characters,\
            \ lowercase letters, digits and '-', with a letter first"
          rule: "size(self.metadata.name) <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')"
        - message: "a name must not end in -ro, -rw, -readers or -peers: another cluster's\
            \ objects could have the same names"
          optionalOldSelf: true
          rule: "oldSelf.hasValue() || !self.metadata.name.matches('-(ro|rw|readers|peers)$')"
        - message: "storageClassName cannot be changed any more: the volumes have\
            \ data"
          rule: "!has(oldSelf.status) || !has(oldSelf.status.conditions) || !oldSelf.status.conditions.exists(c,\
            \ c.type == 'Initialized' && c.status == 'True') || (has(self.spec.storage.storageClassName)\
            \ == has(oldSelf.spec.storage.storageClassName) && (!has(self.spec.storage.storageClassName)\
            \ || self.spec.storage.storageClassName == oldSelf.spec.storage.storageClassName))"
        - message: "bootstrap can only be removed now, because the cluster has its\
            \ data: restore or import into a new cluster"
          rule: "!has(self.spec.bootstrap) || !has(oldSelf.status) || !has(oldSelf.status.conditions)\
            \ || !oldSelf.status.conditions.exists(c, c.type == 'Initialized' && c.status\
            \ == 'True') || (has(oldSelf.spec.bootstrap) && (self.spec.bootstrap ==\
            \ oldSelf.spec.bootstrap || (has(self.spec.bootstrap.fromImport) && has(oldSelf.spec.bootstrap.fromImport)\
            \ && !oldSelf.status.conditions.exists(c, c.type == 'Imported' && c.status\
            \ == 'True'))))"
        - message: "storage can only grow, unless the condition VolumesReady says\
            \ that the volumes did not get their size"
          rule: "type(self.spec.storage.size) == int || !quantity(self.spec.storage.size).isLessThan(quantity(oldSelf.spec.storage.size))\
            \ || (has(oldSelf.status) && has(oldSelf.status.conditions) && oldSelf.status.conditions.exists(c,\
            \ c.type == 'VolumesReady' && c.reason in ['NoVolumes', 'Resizing', 'ExpansionRefused',\
            \ 'ExpansionFailed']))"
        - message: "the major version of PostgreSQL cannot be changed until the operator\
            \ reports it in status.postgresql: after the bootstrap, or the promotion\
            \ of a standby cluster"
          rule: "(has(oldSelf.status) && has(oldSelf.status.postgresql)) || (has(self.spec.postgresql.version)\
            \ ? int(self.spec.postgresql.version.find('^[0-9]+')) : 17) == (has(oldSelf.spec.postgresql.version)\
            \ ? int(oldSelf.spec.postgresql.version.find('^[0-9]+')) : 17)"
        - message: "the major version of PostgreSQL can be set back only until the\
            \ first write after an upgrade"
          rule: "!has(oldSelf.status) || !has(oldSelf.status.postgresql) || (has(self.spec.postgresql.version)\
            \ ? int(self.spec.postgresql.version.find('^[0-9]+')) : 17) == (has(oldSelf.spec.postgresql.version)\
            \ ? int(oldSelf.spec.postgresql.version.find('^[0-9]+')) : 17) || (has(self.spec.postgresql.version)\
            \ ? int(self.spec.postgresql.version.find('^[0-9]+')) : 17) >= oldSelf.status.postgresql.oldestVersion"
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: ".status.selector"
        specReplicasPath: ".spec.replicas"
        statusReplicasPath: ".status.replicas"
      status: {}
