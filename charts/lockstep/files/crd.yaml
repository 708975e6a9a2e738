---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: lockstepclusters.lockstep.dev
spec:
  group: lockstep.dev
  names:
    categories:
    - all
    kind: LockstepCluster
    listKind: LockstepClusterList
    plural: lockstepclusters
    shortNames:
    - lsc
    singular: lockstepcluster
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.instances
      name: Instances
      type: integer
    - jsonPath: .status.readyInstances
      name: Ready
      type: integer
    - jsonPath: .status.primary
      name: Primary
      type: string
    - jsonPath: .status.phase
      name: Status
      type: string
    - jsonPath: .status.conditions[?(@.type=="BackupCurrent")].reason
      name: Backup
      type: string
    - jsonPath: .status.memory.usage
      name: Memory
      type: string
    - jsonPath: .status.copies
      name: Copies
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.epoch
      name: Epoch
      priority: 1
      type: integer
    - jsonPath: .status.lagBytes
      name: Lag
      priority: 1
      type: integer
    - jsonPath: .status.window
      name: Window
      priority: 1
      type: string
    - jsonPath: .status.version
      name: Version
      priority: 1
      type: string
    - jsonPath: .status.diskWindow
      name: Disk-Window
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          LockstepCluster is a primary and its replicas: one data set, kept on several
          instances, of which the operator always knows which one may be written to.

          The name becomes part of the names of pods and services, hence its rules.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            default: {}
            description: |-
              spec is the desired state. "spec: {}" is a valid cluster of three instances. Most clusters set only instances,
              autoscaling, storage, durability, backup and config.
            properties:
              access:
                description: |-
                  access says who may connect. Closed: everybody needs a password, and the Secret NAME-app holds one for your
                  applications. Open: everybody in the network may read and write everything. The default is Closed.
                enum:
                - Closed
                - Open
                type: string
              autoscaling:
                description: |-
                  autoscaling lets memory and volumes grow with the data, up to a ceiling. resources.limits.memory (512Mi if left
                  out) and storage.size are then minimums. Nothing shrinks automatically.
                properties:
                  maxMemoryLimit:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      maxMemoryLimit is the largest memory limit that the operator gives an instance. It also
                      bounds the volumes. At this ceiling a full cluster refuses writes, and a cache evicts.
                    maxLength: 64
                    pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: autoscaling.maxMemoryLimit must be a quantity between
                        128Mi and 64Ti, such as 8Gi
                      rule: (type(self) == int || !self.matches('[eE][+-]?[0-9]{3}'))
                        && isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('128Mi'))
                        >= 0 && quantity(string(self)).compareTo(quantity('64Ti'))
                        <= 0
                required:
                - maxMemoryLimit
                type: object
              backup:
                description: backup archives every write to an object store, for recovery
                  to any point in time.
                properties:
                  caSecret:
                    description: caSecret is the key of a Secret with the store's
                      private CA, in PEM form.
                    properties:
                      key:
                        description: The key of the secret to select from.  Must be
                          a valid secret key.
                        type: string
                      name:
                        default: ""
                        description: |-
                          Name of the referent.
                          This field is effectively required, but due to backwards compatibility is
                          allowed to be empty. Instances of this type with an empty value here are
                          almost certainly wrong.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                        type: string
                      optional:
                        description: Specify whether the Secret or its key must be
                          defined
                        type: boolean
                    required:
                    - key
                    type: object
                    x-kubernetes-map-type: atomic
                  credentialsSecret:
                    description: |-
                      credentialsSecret is a Secret whose keys become environment variables:
                      AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, GOOGLE_CREDENTIALS, or
                      AZURE_STORAGE_ACCOUNT with AZURE_STORAGE_KEY. Leave it out for workload identity.
                    properties:
                      name:
                        default: ""
                        description: |-
                          Name of the referent.
                          This field is effectively required, but due to backwards compatibility is
                          allowed to be empty. Instances of this type with an empty value here are
                          almost certainly wrong.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                        type: string
                    type: object
                    x-kubernetes-map-type: atomic
                  destination:
                    description: |-
                      destination is the bucket and prefix, such as s3://backups/prod?region=eu-west-1.
                      The cluster's archive goes below DESTINATION/NAME, and outlives the cluster.
                    maxLength: 1024
                    type: string
                    x-kubernetes-validations:
                    - message: must be a URL such as s3://BUCKET/PREFIX, gs://BUCKET/PREFIX
                        or azblob://CONTAINER/PREFIX; keys belong in credentialsSecret
                      rule: 'self.matches(''^(s3|gs|azblob)://[A-Za-z0-9._-]+([/?][^
                        #]*)?$'')'
                  drillSchedule:
                    description: |-
                      drillSchedule says when a pod with an instance's resources restores the archive and compares digests; written
                      like schedule, or Never. The default is "0 4 * * *". The first drill follows the first base backup.
                    maxLength: 128
                    type: string
                    x-kubernetes-validations:
                    - message: backup.drillSchedule must be five cron fields such
                        as '0 4 * * *', or @daily, or '@every 6h', or Never
                      rule: self.matches('^(Never|@[a-z]+|@every [0-9hms]+|[^ ]+(
                        +[^ ]+){4})$')
                  encryption:
                    description: encryption asks the store to encrypt objects differently
                      from the bucket's default.
                    properties:
                      algorithm:
                        description: 'algorithm is for S3: AES256, aws:kms or aws:kms:dsse.'
                        enum:
                        - AES256
                        - aws:kms
                        - aws:kms:dsse
                        type: string
                      key:
                        description: key names a KMS key (S3, Google) or an encryption
                          scope (Azure).
                        maxLength: 1024
                        type: string
                    type: object
                  interval:
                    description: interval is how long a write waits for its upload.
                      The default is 5s.
                    maxLength: 32
                    type: string
                    x-kubernetes-validations:
                    - message: backup.interval must be a duration between 1s and 5m
                      rule: self.matches('^([0-9]+(s|m))+$') && duration(self) >=
                        duration('1s') && duration(self) <= duration('5m')
                  plaintext:
                    description: 'plaintext: Accepted allows an endpoint with http://
                      whose host is not the name of a Service.'
                    enum:
                    - Accepted
                    type: string
                  podLabels:
                    additionalProperties:
                      description: LabelValue is the value of a label.
                      maxLength: 63
                      type: string
                    description: podLabels go on the pods that reach the store, such
                      as azure.workload.identity/use.
                    maxProperties: 16
                    type: object
                  resources:
                    description: resources of the archiver. If unset, it requests
                      50m and 128Mi, with a limit of 256Mi.
                    properties:
                      claims:
                        description: |-
                          Claims lists the names of resources, defined in spec.resourceClaims,
                          that are used by this container.

                          This field depends on the
                          DynamicResourceAllocation feature gate.

                          This field is immutable. It can only be set for containers.
                        items:
                          description: ResourceClaim references one entry in PodSpec.ResourceClaims.
                          properties:
                            name:
                              description: |-
                                Name must match the name of one entry in pod.spec.resourceClaims of
                                the Pod where this field is used. It makes that resource available
                                inside a container.
                              type: string
                            request:
                              description: |-
                                Request is the name chosen for a request in the referenced claim.
                                If empty, everything from the claim is made available, otherwise
                                only the result of this request.
                              type: string
                          required:
                          - name
                          type: object
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      limits:
                        additionalProperties:
                          anyOf:
                          - type: integer
                          - type: string
                          maxLength: 64
                          pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$
                          x-kubernetes-int-or-string: true
                        description: |-
                          Limits describes the maximum amount of compute resources allowed.
                          More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                        type: object
                      requests:
                        additionalProperties:
                          anyOf:
                          - type: integer
                          - type: string
                          maxLength: 64
                          pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$
                          x-kubernetes-int-or-string: true
                        description: |-
                          Requests describes the minimum amount of compute resources required.
                          If Requests is omitted for a container, it defaults to Limits if that is explicitly specified,
                          otherwise to an implementation-defined value. Requests cannot exceed Limits.
                          More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                        type: object
                    type: object
                    x-kubernetes-validations:
                    - message: 'backup.resources.limits.memory must be at least 16Mi:
                        write 512Mi, because 512m is half a byte and 512 is 512 bytes'
                      optionalOldSelf: true
                      rule: '!has(self.limits) || !(''memory'' in self.limits) ||
                        type(self.limits[''memory'']) == string && self.limits[''memory''].matches(''[eE][+-]?[0-9]{3}'')
                        || !isQuantity(string(self.limits[''memory''])) || quantity(string(self.limits[''memory''])).compareTo(quantity(''0''))
                        == 0 || quantity(string(self.limits[''memory''])).compareTo(quantity(''16Mi''))
                        >= 0 || oldSelf.hasValue() && has(oldSelf.value().limits)
                        && ''memory'' in oldSelf.value().limits && oldSelf.value().limits[''memory'']
                        == self.limits[''memory'']'
                    - message: 'backup.resources.requests.memory must be at least
                        1M: write 512Mi, because 512m is half a byte and 512 is 512
                        bytes'
                      optionalOldSelf: true
                      rule: '!has(self.requests) || !(''memory'' in self.requests)
                        || type(self.requests[''memory'']) == string && self.requests[''memory''].matches(''[eE][+-]?[0-9]{3}'')
                        || !isQuantity(string(self.requests[''memory''])) || quantity(string(self.requests[''memory''])).compareTo(quantity(''0''))
                        == 0 || quantity(string(self.requests[''memory''])).compareTo(quantity(''1M''))
                        >= 0 || oldSelf.hasValue() && has(oldSelf.value().requests)
                        && ''memory'' in oldSelf.value().requests && oldSelf.value().requests[''memory'']
                        == self.requests[''memory'']'
                  retention:
                    description: retention is how far back a restore can go, such
                      as 7d or 36h; 0d keeps everything. The default is 30d.
                    maxLength: 8
                    type: string
                    x-kubernetes-validations:
                    - message: backup.retention must be days or hours, such as 30d
                        or 36h
                      rule: self.matches('^[0-9]{1,4}[dh]$')
                  schedule:
                    description: 'schedule of base backups: five cron fields in UTC,
                      or "@every 6h". The default is @daily.'
                    maxLength: 128
                    type: string
                    x-kubernetes-validations:
                    - message: backup.schedule must be five cron fields such as '0
                        3 * * *', or @daily, or '@every 6h'
                      rule: self.matches('^(@[a-z]+|@every [0-9hms]+|[^ ]+( +[^ ]+){4})$')
                  scratchClassName:
                    description: |-
                      scratchClassName is a storage class from which the drill gets a volume for its restore. If unset, it requests
                      that space on its node's disk.
                    maxLength: 253
                    type: string
                  serviceAccountName:
                    description: serviceAccountName is an account of yours that has
                      a workload identity.
                    maxLength: 253
                    type: string
                required:
                - destination
                type: object
                x-kubernetes-validations:
                - message: 'the endpoint of destination has no TLS, and may be outside
                    Kubernetes: use https:// or a Service''s name (NAME.NAMESPACE.svc),
                    or allow clear text with ''plaintext: Accepted'' in backup'
                  optionalOldSelf: true
                  rule: has(self.plaintext) || !self.destination.contains('endpoint=')
                    || self.destination.matches('[?&]endpoint=(https|http(://|%3A%2F%2F)([a-z][-a-z0-9]*|[-a-z0-9.]+[.]svc([.]cluster[.]local)?[.]?|127([.][0-9]+){3})((:|%3A)[0-9]+)?(/|%2F|&|$))')
                    || oldSelf.hasValue() && oldSelf.value().destination == self.destination
                    && !has(oldSelf.value().plaintext)
              bootstrap:
                description: |-
                  bootstrap says where the data of a new cluster comes from. Without it the cluster
                  begins empty, or with what is on its volumes.
                properties:
                  discardHistory:
                    description: |-
                      discardHistory lets the server of replicaOf replace this cluster's data although it has lost writes or restarted
                      empty. It is the replication ID that the condition Stalled names, so it never applies to a later loss.
                    pattern: ^[0-9a-f]{40}$
                    type: string
                  recovery:
                    description: |-
                      recovery is the archive or a volume of another cluster, with whose data the first instance
                      begins: all of it, or what was there at an earlier time. The others copy from it.
                    properties:
                      archive:
                        description: archive is what a cluster with spec.backup has
                          written.
                        properties:
                          caSecret:
                            description: caSecret is the key of a Secret with the
                              store's private CA, in PEM form.
                            properties:
                              key:
                                description: The key of the secret to select from.  Must
                                  be a valid secret key.
                                type: string
                              name:
                                default: ""
                                description: |-
                                  Name of the referent.
                                  This field is effectively required, but due to backwards compatibility is
                                  allowed to be empty. Instances of this type with an empty value here are
                                  almost certainly wrong.
                                  More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                                type: string
                              optional:
                                description: Specify whether the Secret or its key
                                  must be defined
                                type: boolean
                            required:
                            - key
                            type: object
                            x-kubernetes-map-type: atomic
                          clusterName:
                            description: |-
                              clusterName is the cluster that wrote the archive. The default is this cluster's name. In the template of a
                              shard set it names a set, and id is that set's UID.
                            maxLength: 50
                            pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                            type: string
                          credentialsSecret:
                            description: |-
                              credentialsSecret is a Secret whose keys become environment variables:
                              AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, GOOGLE_CREDENTIALS, or
                              AZURE_STORAGE_ACCOUNT with AZURE_STORAGE_KEY. Leave it out for workload identity.
                            properties:
                              name:
                                default: ""
                                description: |-
                                  Name of the referent.
                                  This field is effectively required, but due to backwards compatibility is
                                  allowed to be empty. Instances of this type with an empty value here are
                                  almost certainly wrong.
                                  More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                                type: string
                            type: object
                            x-kubernetes-map-type: atomic
                          history:
                            description: |-
                              history chooses among the histories of one archive, by its ID or as "newest", for example
                              one that a failover has abandoned. "kubectl lockstep archives" lists them.
                            pattern: ^(newest|[0-9a-f]{1,40})$
                            type: string
                          id:
                            description: |-
                              id chooses among the archives of several clusters of that name. Without it the last of a
                              line of restores is taken; among unrelated ones the restore fails, and lists them. An archive
                              that was written in another namespace is restored only if id names it.
                            maxLength: 128
                            type: string
                          ifEmpty:
                            description: |-
                              ifEmpty says what happens if the store answers and has no backup: Fail, which is the
                              default, or Create an empty cluster.
                            enum:
                            - Fail
                            - Create
                            type: string
                          plaintext:
                            description: 'plaintext: Accepted allows an endpoint with
                              http:// whose host is not the name of a Service.'
                            enum:
                            - Accepted
                            type: string
                          podLabels:
                            additionalProperties:
                              description: LabelValue is the value of a label.
                              maxLength: 63
                              type: string
                            description: podLabels go on the pods that reach the store,
                              such as azure.workload.identity/use.
                            maxProperties: 16
                            type: object
                          serviceAccountName:
                            description: serviceAccountName is an account of yours
                              that has a workload identity.
                            maxLength: 253
                            type: string
                          source:
                            description: source is what the cluster had as spec.backup.destination.
                            maxLength: 1024
                            type: string
                            x-kubernetes-validations:
                            - message: must be a URL such as s3://BUCKET/PREFIX, gs://BUCKET/PREFIX
                                or azblob://CONTAINER/PREFIX; keys belong in credentialsSecret
                              rule: 'self.matches(''^(s3|gs|azblob)://[A-Za-z0-9._-]+([/?][^
                                #]*)?$'')'
                        required:
                        - source
                        type: object
                        x-kubernetes-validations:
                        - message: 'the endpoint of source has no TLS, and may be
                            outside Kubernetes: use https:// or a Service''s name
                            (NAME.NAMESPACE.svc), or allow clear text with ''plaintext:
                            Accepted'' in bootstrap.recovery.archive (kubectl lockstep
                            restore --accept-plaintext)'
                          optionalOldSelf: true
                          rule: has(self.plaintext) || !self.source.contains('endpoint=')
                            || self.source.matches('[?&]endpoint=(https|http(://|%3A%2F%2F)([a-z][-a-z0-9]*|[-a-z0-9.]+[.]svc([.]cluster[.]local)?[.]?|127([.][0-9]+){3})((:|%3A)[0-9]+)?(/|%2F|&|$))')
                            || oldSelf.hasValue() && oldSelf.value().source == self.source
                            && !has(oldSelf.value().plaintext)
                      backup:
                        description: backup is the name of a LockstepBackup in the
                          archive. The resource need not exist any more.
                        maxLength: 253
                        type: string
                      beforeFlush:
                        description: beforeFlush goes back to the write before the
                          archive's last FLUSHALL or FLUSHDB.
                        type: boolean
                      claimName:
                        description: |-
                          claimName is the volume claim, in the cluster's namespace, of an instance such as demo-1-data, or a copy of it.
                          It is mounted read-only, by the first instance alone, until its pod is replaced after the cluster has had its
                          first primary. The kubelet gives its files the pod's fsGroup.
                        maxLength: 253
                        minLength: 1
                        type: string
                      until:
                        description: |-
                          until leaves out what was written at this time and later, such as "2026-11-30T02:59:31.5Z". A time that cannot
                          be reached fails the recovery. If unset, everything is restored.

                          It is a text because Kubernetes' own type for times loses the fraction of the second.
                        format: date-time
                        pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: bootstrap.recovery needs one of claimName and archive
                      rule: has(self.claimName) != has(self.archive)
                    - message: bootstrap.recovery.backup and beforeFlush need an archive;
                        with claimName, use until
                      rule: has(self.archive) || !has(self.backup) && !(has(self.beforeFlush)
                        && self.beforeFlush)
                    - message: bootstrap.recovery takes only one of until, backup
                        and beforeFlush
                      rule: '[has(self.until), has(self.backup), has(self.beforeFlush)
                        && self.beforeFlush].filter(given, given).size() <= 1'
                  replicaOf:
                    description: |-
                      replicaOf names a server from which the cluster migrates: a Redis, a Valkey or a Lockstep, in or outside
                      Kubernetes. The cluster follows it as one more replica, and accepts no writes, until "kubectl lockstep cutover
                      NAME". Remove bootstrap instead to leave the server as it is, and continue with the data that has arrived.
                      Either ends the migration for good.
                    properties:
                      allowFull:
                        description: |-
                          allowFull follows the server even if its maxmemory has no room for the replication backlog that it then creates,
                          so that it evicts keys or refuses writes.
                        type: boolean
                      host:
                        description: host name or IP address of the server.
                        maxLength: 253
                        type: string
                        x-kubernetes-validations:
                        - message: host must be a host name or an IP address, without
                            a scheme or a port
                          rule: self.matches('^[A-Za-z0-9._:-]+$')
                      passwordSecret:
                        description: |-
                          passwordSecret is the key of a Secret in the cluster's namespace that holds the password. If unset, the
                          instances do not log in.
                        properties:
                          key:
                            description: The key of the secret to select from.  Must
                              be a valid secret key.
                            type: string
                          name:
                            default: ""
                            description: |-
                              Name of the referent.
                              This field is effectively required, but due to backwards compatibility is
                              allowed to be empty. Instances of this type with an empty value here are
                              almost certainly wrong.
                              More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                            type: string
                          optional:
                            description: Specify whether the Secret or its key must
                              be defined
                            type: boolean
                        required:
                        - key
                        type: object
                        x-kubernetes-map-type: atomic
                      plaintext:
                        description: 'plaintext: Accepted allows links without tls
                          to a host that is not the name of a Service.'
                        enum:
                        - Accepted
                        type: string
                      port:
                        default: 6379
                        description: port of the server.
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                      tls:
                        description: tls encrypts the links to the server.
                        properties:
                          caSecret:
                            description: caSecret is the key of a Secret that holds
                              the certificates of the CAs to trust, in PEM form, such
                              as ca.crt.
                            properties:
                              key:
                                description: The key of the secret to select from.  Must
                                  be a valid secret key.
                                type: string
                              name:
                                default: ""
                                description: |-
                                  Name of the referent.
                                  This field is effectively required, but due to backwards compatibility is
                                  allowed to be empty. Instances of this type with an empty value here are
                                  almost certainly wrong.
                                  More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                                type: string
                              optional:
                                description: Specify whether the Secret or its key
                                  must be defined
                                type: boolean
                            required:
                            - key
                            type: object
                            x-kubernetes-map-type: atomic
                          clientCertificateSecret:
                            description: |-
                              clientCertificateSecret is a Secret with tls.crt and tls.key, for a server that asks
                              its replicas for a certificate.
                            properties:
                              name:
                                default: ""
                                description: |-
                                  Name of the referent.
                                  This field is effectively required, but due to backwards compatibility is
                                  allowed to be empty. Instances of this type with an empty value here are
                                  almost certainly wrong.
                                  More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                                type: string
                            type: object
                            x-kubernetes-map-type: atomic
                          serverName:
                            description: serverName that the server's certificate
                              must have. The default is the host.
                            maxLength: 253
                            type: string
                        required:
                        - caSecret
                        type: object
                      username:
                        description: username to log in with; the user default if
                          unset.
                        maxLength: 256
                        type: string
                    required:
                    - host
                    type: object
                    x-kubernetes-validations:
                    - message: 'the link to host has no TLS, and may leave Kubernetes:
                        set tls, use a Service''s name (NAME.NAMESPACE.svc), or allow
                        clear text with ''plaintext: Accepted'' beside host'
                      optionalOldSelf: true
                      rule: has(self.tls) || has(self.plaintext) || self.host.matches('^([a-z][-a-z0-9]*|[-a-z0-9.]+[.]svc([.]cluster[.]local)?[.]?|127([.][0-9]+){3})$')
                        || oldSelf.hasValue() && oldSelf.value().host == self.host
                        && !has(oldSelf.value().tls) && !has(oldSelf.value().plaintext)
                  snapshot:
                    description: |-
                      snapshot is a file with which the first instance begins, such as a dump.rdb of Redis or
                      Valkey. The others copy from it.
                    properties:
                      claimName:
                        description: |-
                          claimName is the volume claim, in the cluster's namespace, that holds the file. It is mounted read-only, by the
                          first instance alone, until its pod is replaced after the cluster has had its first primary. The kubelet gives
                          its files the pod's fsGroup.
                        maxLength: 253
                        minLength: 1
                        type: string
                      path:
                        default: dump.rdb
                        description: path of the file on that volume.
                        maxLength: 1024
                        type: string
                        x-kubernetes-validations:
                        - message: bootstrap.snapshot.path is a path on the volume,
                            such as backup/dump.rdb, without '..'
                          rule: size(self) > 0 && !self.startsWith('/') && !self.split('/').exists(part,
                            part == '..')
                    required:
                    - claimName
                    type: object
                  upload:
                    description: |-
                      upload makes the first instance wait for an RDB file, which "kubectl lockstep restore
                      NAME --from-file FILE" sends it. Write "upload: {}".
                    type: object
                type: object
                x-kubernetes-validations:
                - message: bootstrap needs one of replicaOf, snapshot and recovery,
                    or upload; leave bootstrap out for a cluster that begins empty
                  rule: '[has(self.replicaOf), has(self.snapshot), has(self.recovery),
                    has(self.upload)].exists_one(given, given)'
                - message: 'bootstrap.replicaOf cannot be exchanged with snapshot
                    or recovery: create a second cluster from the other source; to
                    stop replicating from the old server, remove bootstrap'
                  rule: has(self.replicaOf) == has(oldSelf.replicaOf)
              config:
                additionalProperties:
                  description: |-
                    DirectiveValue is what stands behind a directive's name in the configuration
                    file: one line, several arguments separated by spaces.
                  maxLength: 1024
                  oneOf:
                  - enum:
                    - "yes"
                    - "no"
                  - not:
                      enum:
                      - "yes"
                      - "no"
                      - true
                      - false
                  pattern: ^(?P<must_be_a_single_line>[^\r\n]*)$
                  x-kubernetes-int-or-string: true
                description: |-
                  config holds server directives by their redis.conf names, such as
                  "timeout: 300". Quote "yes" and "no". Directives that the operator manages are
                  refused. Changes are applied without a restart where the server can; the condition
                  ConfigApplied names a mistake, and no pod is changed until it is corrected.
                maxProperties: 64
                type: object
                x-kubernetes-validations:
                - message: 'config: the names of directives are written in lower case
                    letters, digits, ''-'' and ''_'', such as maxmemory-samples'
                  rule: self.all(k, k.matches('^[a-z][a-z0-9_-]{0,63}$'))
                - message: 'config: the lockstep-* directives are set by the operator;
                    use the fields of spec instead'
                  rule: '!self.exists(k, k.startsWith(''lockstep-''))'
                - message: 'config: port, bind, bind-source-addr, protected-mode,
                    unixsocket, unixsocketperm and cluster-enabled are set by the
                    operator: clients connect to port 6379 of the services NAME-rw
                    and NAME-ro; see spec.services'
                  rule: '!self.exists(k, k in [''port'',''bind'',''bind-source-addr'',''protected-mode'',''unixsocket'',''unixsocketperm'',''cluster-enabled''])'
                - message: 'config: dir, dbfilename and the append* directives are
                    set by the operator; use spec.storage for the size and class of
                    the volume, and spec.durability for what is synced to it'
                  rule: '!self.exists(k, k in [''dir'',''dbfilename'',''appenddirname'',''appendfilename'',''appendonly''])'
                - message: 'config: set spec.durability.fsync instead of appendfsync'
                  rule: '!self.exists(k, k == ''appendfsync'')'
                - message: 'config: replicaof and the replica-* directives about roles
                    and addresses are set by the operator: it assigns the roles; annotate
                    the cluster with lockstep.dev/switchover-to=INSTANCE to move the
                    primary'
                  rule: '!self.exists(k, k in [''replicaof'',''slaveof'',''replica-read-only'',''slave-read-only'',''replica-announce-ip'',''replica-announce-port'',''slave-announce-ip'',''slave-announce-port'',''replica-priority'',''slave-priority'',''replica-announced''])'
                - message: 'config: set spec.replication.backlog.memory instead of
                    repl-backlog-size'
                  rule: '!self.exists(k, k == ''repl-backlog-size'')'
                - message: 'config: requirepass, masterauth, masteruser, user and
                    aclfile cannot be set: the password of your applications is in
                    the Secret NAME-app; use spec.users for more users'
                  rule: '!self.exists(k, k in [''requirepass'',''masterauth'',''masteruser'',''user'',''aclfile''])'
                - message: 'config: tls-* cannot be set: use spec.tls'
                  rule: '!self.exists(k, k.startsWith(''tls-''))'
                - message: 'config: include, daemonize, pidfile, logfile, supervised,
                    syslog-*, loadmodule and enable-debug-command cannot be used in
                    a container that the operator runs; logs go to the container''s
                    output'
                  rule: '!self.exists(k, k in [''include'',''daemonize'',''pidfile'',''logfile'',''supervised'',''loadmodule'',''enable-debug-command'']
                    || k.startsWith(''syslog-''))'
                - message: 'config: rename-command cannot be set: take commands away
                    in spec.users, with rules such as ''~* &* +@all -flushall'' for
                    the user default'
                  rule: '!(''rename-command'' in self)'
                - message: 'config: io-threads is not available: the server executes
                    commands and serves clients in one thread; remove it'
                  rule: '!(''io-threads'' in self)'
                - message: 'config: replica-ignore-maxmemory cannot be set: a replica
                    that evicts keys on its own lacks them when it becomes the primary;
                    remove it'
                  optionalOldSelf: true
                  rule: self.all(k, !(k in ['replica-ignore-maxmemory','slave-ignore-maxmemory'])
                    || oldSelf.hasValue() && k in oldSelf.value() && oldSelf.value()[k]
                    == self[k])
                - message: 'config: aof-load-corrupt-tail-max-size, bitmap-default-roaring,
                    hash-seed, hotkeys-top-k, key-memory-histograms, log-timestamp-format,
                    lua-enable-deprecated-api, lua-enable-insecure-api, maxclients-reserved,
                    maxmemory-scripts, mptcp, preload-file, priority-subnets, rdma-bind,
                    rdma-port, repl-mptcp, socket-mark-id, stream-stats and watchdog-period
                    ask for features that the server does not have; remove them'
                  optionalOldSelf: true
                  rule: self.all(k, !(k in ['aof-load-corrupt-tail-max-size','bitmap-default-roaring','hotkeys-top-k','maxclients-reserved','maxmemory-scripts','preload-file','priority-subnets','stream-stats','hash-seed','key-memory-histograms','log-timestamp-format','lua-enable-deprecated-api','lua-enable-insecure-api','mptcp','rdma-bind','rdma-port','repl-mptcp','socket-mark-id','watchdog-period'])
                    || oldSelf.hasValue() && k in oldSelf.value() && oldSelf.value()[k]
                    == self[k])
              consistencyChecks:
                description: consistencyChecks says how often the instances compare
                  their data. By default they do so daily.
                properties:
                  disabled:
                    description: disabled leaves only the checks that you ask for,
                      and those that follow up on a difference.
                    type: boolean
                  interval:
                    description: interval between checks. The default is 24h. Each
                      cluster has its own time within it.
                    maxLength: 32
                    type: string
                    x-kubernetes-validations:
                    - message: consistencyChecks.interval must be a duration between
                        1m and 720h; to turn the checks off, set consistencyChecks.disabled
                      rule: self.matches('^([0-9]{1,5}(s|m|h))+$') && duration(self)
                        >= duration('1m') && duration(self) <= duration('720h')
                type: object
              durability:
                default: {}
                description: |-
                  durability says when a write is acknowledged: once the primary has it (mode Async), or once
                  replicas have it too (modes Auto and Quorum), so that a failover loses none. It also says when the AOF is synced.
                properties:
                  fsync:
                    description: |-
                      fsync says when the disk must have a write. Each instance keeps an AOF of all writes on its volume, so that one
                      that was killed comes back with everything that it had. This field decides what a power loss costs. Always:
                      nothing, and each write waits for the disk. EverySecond, the default: the last second or two. No: what the
                      kernel had not written yet. Ephemeral storage has no AOF.
                    enum:
                    - Always
                    - EverySecond
                    - "No"
                    type: string
                  maxLoss:
                    description: |-
                      maxLoss limits how much an automatic failover loses in mode Async. With 5s, it loses at most five seconds of
                      acknowledged writes. While replicas keep up, no reply waits for them. When they lag by that much, writes wait,
                      and fail with NOREPLICAS if the replicas stay silent. A failover that could lose more waits for your consent. If
                      unset, there is no limit. It has no effect in mode Quorum.
                    maxLength: 32
                    type: string
                    x-kubernetes-validations:
                    - message: durability.maxLoss must be a duration such as 5s or
                        1m
                      rule: self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')
                    - message: durability.maxLoss must be between 2s and 10m; to lose
                        no acknowledged write, set durability.mode to Quorum
                      rule: '!self.matches(''^([0-9]+([.][0-9]+)?(ms|s|m|h))+$'')
                        || (duration(self) >= duration(''2s'') && duration(self) <=
                        duration(''10m''))'
                  minSyncReplicas:
                    description: |-
                      minSyncReplicas is how many replicas have to hold a write before it is acknowledged in mode Quorum, or within
                      maxLoss. The default is as many as make a majority of the instances together with the primary: 1 of 3, 2 of 5.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                    x-kubernetes-validations:
                    - message: durability.minSyncReplicas must be between 1 and 8;
                        for writes that wait for no replica, set durability.mode to
                        Async
                      rule: self >= 1 && self <= 8
                  mode:
                    default: Auto
                    description: |-
                      mode of acknowledgement. Auto, the default: a write is acknowledged when it is on a majority of the instances, or synced to the
                      primary's volume while no replica is in reach, so that a failover loses none. With maxLoss, Auto means Async, and
                      with only minSyncReplicas it means Quorum. Async: a write is acknowledged when the primary has it, and a failover
                      reports how much may have been lost. Quorum: a write is acknowledged when minSyncReplicas replicas have it as
                      well, so writes stop without them, and a failover that could lose one waits for your consent.
                    maxLength: 32
                    type: string
                    x-kubernetes-validations:
                    - message: durability.mode must be Auto, Async or Quorum
                      rule: self in ['Auto', 'Async', 'Quorum']
                type: object
              failover:
                default:
                  busyTimeout: 30s
                  detectionTimeout: 1s
                description: failover says when another instance becomes the primary.
                properties:
                  automatic:
                    default: true
                    description: |-
                      automatic lets the operator replace a lost primary. Without it the cluster
                      stays without a primary until the lost one is back, or until you name
                      another.
                    type: boolean
                  busyTimeout:
                    default: 30s
                    description: |-
                      busyTimeout is how long one command may block a running primary before the operator fails over. Above 30s it
                      also affects the pods' probes, so such a change replaces the pods.
                    maxLength: 32
                    type: string
                    x-kubernetes-validations:
                    - message: failover.busyTimeout must be a duration such as 30s
                        or 2m
                      rule: self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')
                    - message: failover.busyTimeout must be between 1s and 1h
                      rule: '!self.matches(''^([0-9]+([.][0-9]+)?(ms|s|m|h))+$'')
                        || (duration(self) >= duration(''1s'') && duration(self) <=
                        duration(''1h''))'
                  detectionTimeout:
                    default: 1s
                    description: |-
                      detectionTimeout is how long a primary must be silent before the operator
                      suspects its loss. Shorter is faster, but if it is too short, the operator
                      mistakes a busy network for a loss.
                    maxLength: 32
                    type: string
                    x-kubernetes-validations:
                    - message: failover.detectionTimeout must be a duration such as
                        500ms, 1s or 1m30s
                      rule: self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')
                    - message: 'failover.detectionTimeout must be between 500ms and
                        5m: a healthy instance reports to the operator every 500ms'
                      rule: '!self.matches(''^([0-9]+([.][0-9]+)?(ms|s|m|h))+$'')
                        || (duration(self) >= duration(''500ms'') && duration(self)
                        <= duration(''5m''))'
                  leaseDuration:
                    default: 1.2s
                    description: |-
                      leaseDuration is how long a primary accepts writes after it was last in touch with a majority of the instances,
                      or with the operator. An isolated primary accepts writes for at most this long, and a failover may have to wait
                      as long.
                    maxLength: 32
                    type: string
                    x-kubernetes-validations:
                    - message: failover.leaseDuration must be a duration such as 2s
                        or 500ms
                      rule: self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')
                    - message: failover.leaseDuration must be between 500ms and 60s
                      rule: '!self.matches(''^([0-9]+([.][0-9]+)?(ms|s|m|h))+$'')
                        || (duration(self) >= duration(''500ms'') && duration(self)
                        <= duration(''60s''))'
                type: object
                x-kubernetes-validations:
                - message: 'failover.busyTimeout must not be shorter than failover.detectionTimeout:
                    a busy primary is given more time than a silent one'
                  rule: '[self.detectionTimeout, self.busyTimeout].exists(d, !d.matches(''^([0-9]+([.][0-9]+)?(ms|s|m|h))+$''))
                    || duration(self.busyTimeout) >= duration(self.detectionTimeout)'
              fencedInstances:
                description: |-
                  fencedInstances are stopped, such as "demo-2": they have no pod, and their volumes stay
                  as they are. A primary switches over first. For majorities they count as lost instances.
                items:
                  maxLength: 63
                  type: string
                maxItems: 9
                type: array
                x-kubernetes-list-type: set
              hibernated:
                description: hibernated stops all instances and keeps their volumes,
                  the Services and the Secrets.
                type: boolean
              image:
                description: |-
                  image that the instances run. By default it is the operator's own, which
                  always matches the operator's version.
                maxLength: 512
                type: string
                x-kubernetes-validations:
                - message: image must be an image reference such as ghcr.io/lockstep-db/lockstep:0.1.0,
                    without spaces around it; leave the field out to run the operator's
                    own image
                  rule: self == self.trim() && size(self) > 0
              imagePullPolicy:
                default: IfNotPresent
                description: 'imagePullPolicy for the image: IfNotPresent, Always
                  or Never.'
                enum:
                - Always
                - IfNotPresent
                - Never
                type: string
              imagePullSecrets:
                description: |-
                  imagePullSecrets are names of secrets in the cluster's namespace that hold
                  the credentials for the image's registry.
                items:
                  description: |-
                    LocalObjectReference contains enough information to let you locate the
                    referenced object inside the same namespace.
                  properties:
                    name:
                      default: ""
                      description: |-
                        Name of the referent.
                        This field is effectively required, but due to backwards compatibility is
                        allowed to be empty. Instances of this type with an empty value here are
                        almost certainly wrong.
                        More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                      type: string
                  type: object
                  x-kubernetes-map-type: atomic
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              inheritedMetadata:
                description: |-
                  inheritedMetadata are labels and annotations of every object that the operator creates
                  for the cluster. A change is applied in place.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: annotations of the objects.
                    maxProperties: 64
                    type: object
                  labels:
                    additionalProperties:
                      type: string
                    description: labels of the objects.
                    maxProperties: 64
                    type: object
                type: object
              instances:
                default: 3
                description: |-
                  instances is the number of servers, the primary included. With 3 or more, the loss of one leaves a majority;
                  with 2, an isolated primary depends on the operator to keep accepting writes.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
                x-kubernetes-validations:
                - message: 'instances must be between 1 and 9: one primary feeds all
                    replicas, so to serve more clients, spread the data over several
                    clusters'
                  rule: self >= 1 && self <= 9
              memoryPlan:
                description: |-
                  memoryPlan divides a memory limit above 512Mi. Dense gives the data 706Mi of 1Gi. Buffered gives it 567Mi, and
                  more to clients and lagging replicas. If unset, a cluster keeps status.memoryPlan, and a new one is Dense.
                enum:
                - Dense
                - Buffered
                type: string
              monitoring:
                default: {}
                description: monitoring of the instances.
                properties:
                  keyGroups:
                    description: |-
                      keyGroups are glob patterns, such as "sess:*". Every five minutes the replicas count keys and
                      memory for each. A key counts for the first that matches. The patterns become labels of metrics,
                      which need no authentication.
                    items:
                      description: KeyText is a key's name, or a pattern for names.
                      maxLength: 256
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: a key's name or pattern in monitoring must have 256
                          bytes or fewer
                        rule: size(bytes(self)) <= 256
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                  keys:
                    description: |-
                      keys have their length and memory reported at each scrape, and streams also the lag of their
                      consumer groups. The names of these keys and groups become labels of metrics.
                    items:
                      description: WatchedKey is a key with metrics of its own, such
                        as a queue.
                      properties:
                        database:
                          default: 0
                          description: database that has the key.
                          format: int32
                          maximum: 2147483647
                          minimum: 0
                          type: integer
                        name:
                          description: name of the key, exactly; it is no pattern.
                          maxLength: 256
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - message: a key's name or pattern in monitoring must have
                              256 bytes or fewer
                            rule: size(bytes(self)) <= 256
                      required:
                      - name
                      type: object
                    maxItems: 100
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    - database
                    x-kubernetes-list-type: map
                  podLabels:
                    additionalProperties:
                      description: LabelValue is the value of a label.
                      maxLength: 63
                      type: string
                    description: |-
                      podLabels are additional labels of the pods, for the selector of a
                      PodMonitor. The port is named "http", the path is /metrics.
                    maxProperties: 16
                    type: object
                    x-kubernetes-validations:
                    - message: 'monitoring.podLabels cannot set labels of lockstep.dev/
                        or app.kubernetes.io/: the operator sets those'
                      rule: self.all(k, !k.startsWith('lockstep.dev/') && !k.startsWith('app.kubernetes.io/'))
                  scrapeAnnotations:
                    default: true
                    description: |-
                      scrapeAnnotations marks the pods with prometheus.io/scrape, port and path,
                      which many Prometheus installations look for.
                    type: boolean
                type: object
              networkPolicy:
                description: |-
                  networkPolicy has the operator create a NetworkPolicy for connections to the instances and the archiver.
                  "networkPolicy: {}" admits clients of the same namespace.
                properties:
                  clients:
                    description: clients may connect to the ports for applications.
                      The default is all pods of the cluster's namespace.
                    items:
                      description: |-
                        NetworkPolicyPeer describes a peer to allow traffic to/from. Only certain combinations of
                        fields are allowed
                      properties:
                        ipBlock:
                          description: |-
                            ipBlock defines policy on a particular IPBlock. If this field is set then
                            neither of the other fields can be.
                          properties:
                            cidr:
                              description: |-
                                cidr is a string representing the IPBlock
                                Valid examples are "192.168.1.0/24" or "2001:db8::/64"
                              type: string
                            except:
                              description: |-
                                except is a slice of CIDRs that should not be included within an IPBlock
                                Valid examples are "192.168.1.0/24" or "2001:db8::/64"
                                Except values will be rejected if they are outside the cidr range
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          required:
                          - cidr
                          type: object
                        namespaceSelector:
                          description: |-
                            namespaceSelector selects namespaces using cluster-scoped labels. This field follows
                            standard label selector semantics; if present but empty, it selects all namespaces.

                            If podSelector is also set, then the NetworkPolicyPeer as a whole selects
                            the pods matching podSelector in the namespaces selected by namespaceSelector.
                            Otherwise it selects all pods in the namespaces selected by namespaceSelector.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        podSelector:
                          description: |-
                            podSelector is a label selector which selects pods. This field follows standard label
                            selector semantics; if present but empty, it selects all pods.

                            If namespaceSelector is also set, then the NetworkPolicyPeer as a whole selects
                            the pods matching podSelector in the Namespaces selected by NamespaceSelector.
                            Otherwise it selects the pods matching podSelector in the policy's own namespace.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                  metrics:
                    description: metrics may connect to the port of metrics and health
                      checks. The default is everybody.
                    items:
                      description: |-
                        NetworkPolicyPeer describes a peer to allow traffic to/from. Only certain combinations of
                        fields are allowed
                      properties:
                        ipBlock:
                          description: |-
                            ipBlock defines policy on a particular IPBlock. If this field is set then
                            neither of the other fields can be.
                          properties:
                            cidr:
                              description: |-
                                cidr is a string representing the IPBlock
                                Valid examples are "192.168.1.0/24" or "2001:db8::/64"
                              type: string
                            except:
                              description: |-
                                except is a slice of CIDRs that should not be included within an IPBlock
                                Valid examples are "192.168.1.0/24" or "2001:db8::/64"
                                Except values will be rejected if they are outside the cidr range
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          required:
                          - cidr
                          type: object
                        namespaceSelector:
                          description: |-
                            namespaceSelector selects namespaces using cluster-scoped labels. This field follows
                            standard label selector semantics; if present but empty, it selects all namespaces.

                            If podSelector is also set, then the NetworkPolicyPeer as a whole selects
                            the pods matching podSelector in the namespaces selected by namespaceSelector.
                            Otherwise it selects all pods in the namespaces selected by namespaceSelector.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        podSelector:
                          description: |-
                            podSelector is a label selector which selects pods. This field follows standard label
                            selector semantics; if present but empty, it selects all pods.

                            If namespaceSelector is also set, then the NetworkPolicyPeer as a whole selects
                            the pods matching podSelector in the Namespaces selected by NamespaceSelector.
                            Otherwise it selects the pods matching podSelector in the policy's own namespace.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              passwordOverlap:
                default: 1h
                description: |-
                  passwordOverlap is how long the old password works beside a new one. 0s revokes all old ones immediately, for
                  example after a leak.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: passwordOverlap must be a duration such as 1h or 30m
                  rule: self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')
                - message: passwordOverlap must be 720h or less
                  rule: '!self.matches(''^([0-9]+([.][0-9]+)?(ms|s|m|h))+$'') || duration(self)
                    <= duration(''720h'')'
              passwordSecret:
                description: |-
                  passwordSecret is a Secret of your own with the password of the user default, and the key
                  in it. The operator waits for it, and never creates or changes it. Unless it is NAME-app
                  itself, NAME-app repeats the password, beside host, port and uri.
                properties:
                  key:
                    description: The key of the secret to select from.  Must be a
                      valid secret key.
                    type: string
                  name:
                    default: ""
                    description: |-
                      Name of the referent.
                      This field is effectively required, but due to backwards compatibility is
                      allowed to be empty. Instances of this type with an empty value here are
                      almost certainly wrong.
                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                    type: string
                  optional:
                    description: Specify whether the Secret or its key must be defined
                    type: boolean
                required:
                - key
                type: object
                x-kubernetes-map-type: atomic
                x-kubernetes-validations:
                - message: passwordSecret needs the name of a Secret and the key in
                    it
                  rule: has(self.name) && size(self.name) > 0 && size(self.key) >
                    0
              paused:
                description: |-
                  paused keeps the operator from creating, changing and deleting pods, volume claims and Services. Failovers,
                  routing, certificates, passwords, backups and status updates continue.
                type: boolean
              podSecurityContext:
                description: |-
                  podSecurityContext of the pods. If set, it replaces the default, which is user and group 65532 and nothing that
                  the "restricted" Pod Security Standard refuses. Where the platform chooses the user, as OpenShift does, set it
                  to {}.
                properties:
                  appArmorProfile:
                    description: |-
                      appArmorProfile is the AppArmor options to use by the containers in this pod.
                      Note that this field cannot be set when spec.os.name is windows.
                    properties:
                      localhostProfile:
                        description: |-
                          localhostProfile indicates a profile loaded on the node that should be used.
                          The profile must be preconfigured on the node to work.
                          Must match the loaded name of the profile.
                          Must be set if and only if type is "Localhost".
                        type: string
                      type:
                        description: |-
                          type indicates which kind of AppArmor profile will be applied.
                          Valid options are:
                            Localhost - a profile pre-loaded on the node.
                            RuntimeDefault - the container runtime's default profile.
                            Unconfined - no AppArmor enforcement.
                        type: string
                    required:
                    - type
                    type: object
                  fsGroup:
                    description: |-
                      A special supplemental group that applies to all containers in a pod.
                      Some volume types allow the Kubelet to change the ownership of that volume
                      to be owned by the pod:

                      1. The owning GID will be the FSGroup
                      2. The setgid bit is set (new files created in the volume will be owned by FSGroup)
                      3. The permission bits are OR'd with rw-rw----

                      If unset, the Kubelet will not modify the ownership and permissions of any volume.
                      Note that this field cannot be set when spec.os.name is windows.
                    format: int64
                    type: integer
                  fsGroupChangePolicy:
                    description: |-
                      fsGroupChangePolicy defines behavior of changing ownership and permission of the volume
                      before being exposed inside Pod. This field will only apply to
                      volume types which support fsGroup based ownership(and permissions).
                      It will have no effect on ephemeral volume types such as: secret, configmaps
                      and emptydir.
                      Valid values are "OnRootMismatch" and "Always". If not specified, "Always" is used.
                      Note that this field cannot be set when spec.os.name is windows.
                    type: string
                  runAsGroup:
                    description: |-
                      The GID to run the entrypoint of the container process.
                      Uses runtime default if unset.
                      May also be set in SecurityContext.  If set in both SecurityContext and
                      PodSecurityContext, the value specified in SecurityContext takes precedence
                      for that container.
                      Note that this field cannot be set when spec.os.name is windows.
                    format: int64
                    type: integer
                  runAsNonRoot:
                    description: |-
                      Indicates that the container must run as a non-root user.
                      If true, the Kubelet will validate the image at runtime to ensure that it
                      does not run as UID 0 (root) and fail to start the container if it does.
                      If unset or false, no such validation will be performed.
                      May also be set in SecurityContext.  If set in both SecurityContext and
                      PodSecurityContext, the value specified in SecurityContext takes precedence.
                    type: boolean
                  runAsUser:
                    description: |-
                      The UID to run the entrypoint of the container process.
                      Defaults to user specified in image metadata if unspecified.
                      May also be set in SecurityContext.  If set in both SecurityContext and
                      PodSecurityContext, the value specified in SecurityContext takes precedence
                      for that container.
                      Note that this field cannot be set when spec.os.name is windows.
                    format: int64
                    type: integer
                  seLinuxChangePolicy:
                    description: |-
                      seLinuxChangePolicy defines how the container's SELinux label is applied to all volumes used by the Pod.
                      It has no effect on nodes that do not support SELinux or to volumes does not support SELinux.
                      Valid values are "MountOption" and "Recursive".

                      "Recursive" means relabeling of all files on all Pod volumes by the container runtime.
                      This may be slow for large volumes, but allows mixing privileged and unprivileged Pods sharing the same volume on the same node.

                      "MountOption" mounts all eligible Pod volumes with `-o context` mount option.
                      This requires all Pods that share the same volume to use the same SELinux label.
                      It is not possible to share the same volume among privileged and unprivileged Pods.
                      Eligible volumes are in-tree FibreChannel and iSCSI volumes, and all CSI volumes
                      whose CSI driver announces SELinux support by setting spec.seLinuxMount: true in their
                      CSIDriver instance. Other volumes are always re-labelled recursively.

                      If not specified, "MountOption" is used.

                      This field affects only Pods that have SELinux label set, either in PodSecurityContext or in SecurityContext of all containers.

                      All Pods that use the same volume should use the same seLinuxChangePolicy, otherwise some pods can get stuck in ContainerCreating state.
                      Note that this field cannot be set when spec.os.name is windows.
                    type: string
                  seLinuxOptions:
                    description: |-
                      The SELinux context to be applied to all containers.
                      If unspecified, the container runtime will allocate a random SELinux context for each
                      container.  May also be set in SecurityContext.  If set in
                      both SecurityContext and PodSecurityContext, the value specified in SecurityContext
                      takes precedence for that container.
                      Note that this field cannot be set when spec.os.name is windows.
                    properties:
                      level:
                        description: Level is SELinux level label that applies to
                          the container.
                        type: string
                      role:
                        description: Role is a SELinux role label that applies to
                          the container.
                        type: string
                      type:
                        description: Type is a SELinux type label that applies to
                          the container.
                        type: string
                      user:
                        description: User is a SELinux user label that applies to
                          the container.
                        type: string
                    type: object
                  seccompProfile:
                    description: |-
                      The seccomp options to use by the containers in this pod.
                      Note that this field cannot be set when spec.os.name is windows.
                    properties:
                      localhostProfile:
                        description: |-
                          localhostProfile indicates a profile defined in a file on the node should be used.
                          The profile must be preconfigured on the node to work.
                          Must be a descending path, relative to the kubelet's configured seccomp profile location.
                          Must be set if type is "Localhost". Must NOT be set for any other type.
                        type: string
                      type:
                        description: |-
                          type indicates which kind of seccomp profile will be applied.
                          Valid options are:

                          Localhost - a profile defined in a file on the node should be used.
                          RuntimeDefault - the container runtime default profile should be used.
                          Unconfined - no profile should be applied.
                        type: string
                    required:
                    - type
                    type: object
                  supplementalGroups:
                    description: |-
                      A list of groups applied to the first process run in each container, in
                      addition to the container's primary GID and fsGroup (if specified).  If
                      the SupplementalGroupsPolicy feature is enabled, the
                      supplementalGroupsPolicy field determines whether these are in addition
                      to or instead of any group memberships defined in the container image.
                      If unspecified, no additional groups are added, though group memberships
                      defined in the container image may still be used, depending on the
                      supplementalGroupsPolicy field.
                      Note that this field cannot be set when spec.os.name is windows.
                    items:
                      format: int64
                      type: integer
                    type: array
                    x-kubernetes-list-type: atomic
                  supplementalGroupsPolicy:
                    description: |-
                      Defines how supplemental groups of the first container processes are calculated.
                      Valid values are "Merge" and "Strict". If not specified, "Merge" is used.
                      (Alpha) Using the field requires the SupplementalGroupsPolicy feature gate to be enabled
                      and the container runtime must implement support for this feature.
                      Note that this field cannot be set when spec.os.name is windows.
                    type: string
                  sysctls:
                    description: |-
                      Sysctls hold a list of namespaced sysctls used for the pod. Pods with unsupported
                      sysctls (by the container runtime) might fail to launch.
                      Note that this field cannot be set when spec.os.name is windows.
                    items:
                      description: Sysctl defines a kernel parameter to be set
                      properties:
                        name:
                          description: Name of a property to set
                          type: string
                        value:
                          description: Value of a property to set
                          type: string
                      required:
                      - name
                      - value
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  windowsOptions:
                    description: |-
                      The Windows specific settings applied to all containers.
                      If unspecified, the options within a container's SecurityContext will be used.
                      If set in both SecurityContext and PodSecurityContext, the value specified in SecurityContext takes precedence.
                      Note that this field cannot be set when spec.os.name is linux.
                    properties:
                      gmsaCredentialSpec:
                        description: |-
                          GMSACredentialSpec is where the GMSA admission webhook
                          (https://github.com/kubernetes-sigs/windows-gmsa) inlines the contents of the
                          GMSA credential spec named by the GMSACredentialSpecName field.
                        type: string
                      gmsaCredentialSpecName:
                        description: GMSACredentialSpecName is the name of the GMSA
                          credential spec to use.
                        type: string
                      hostProcess:
                        description: |-
                          HostProcess determines if a container should be run as a 'Host Process' container.
                          All of a Pod's containers must have the same effective HostProcess value
                          (it is not allowed to have a mix of HostProcess containers and non-HostProcess containers).
                          In addition, if HostProcess is true then HostNetwork must also be set to true.
                        type: boolean
                      runAsUserName:
                        description: |-
                          The UserName in Windows to run the entrypoint of the container process.
                          Defaults to the user specified in image metadata if unspecified.
                          May also be set in PodSecurityContext. If set in both SecurityContext and
                          PodSecurityContext, the value specified in SecurityContext takes precedence.
                        type: string
                    type: object
                type: object
              podTemplate:
                description: podTemplate adds to the pods of the instances. Its metadata
                  also goes on the archiver and the drill.
                properties:
                  metadata:
                    description: metadata of the pods alone. A change is applied in
                      place.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: annotations of the objects.
                        maxProperties: 64
                        type: object
                      labels:
                        additionalProperties:
                          type: string
                        description: labels of the objects.
                        maxProperties: 64
                        type: object
                    type: object
                  spec:
                    description: |-
                      spec is a strategic merge patch of the pod's spec, in which the server's container is
                      named "server". It can add env, sidecars, init containers and volumes, and set the service
                      account, security contexts and the grace period. The condition ConfigApplied says when it
                      is refused because it would break a guarantee. A change replaces the pods.
                      With a sidecar, the failover from a killed primary waits for its lease to expire.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
              replication:
                default: {}
                description: replication between the instances.
                properties:
                  backlog:
                    default: {}
                    description: backlog is the part of the stream that is kept, so
                      that a replica that was disconnected can resync partially.
                    properties:
                      disk:
                        anyOf:
                        - type: integer
                        - type: string
                        description: |-
                          disk is how much of the stream each instance keeps on its volume beyond that, for replicas that were
                          disconnected for long: they resync partially from there instead of taking a full resync. If unset, the operator
                          grows it to hold minWindow, as far as the volume allows.
                        maxLength: 64
                        pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: replication.backlog.disk must be a quantity of
                            at least 64Mi, such as 4Gi
                          rule: (type(self) == int || !self.matches('[eE][+-]?[0-9]{3}'))
                            && isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('64Mi'))
                            >= 0
                      memory:
                        anyOf:
                        - type: integer
                        - type: string
                        description: |-
                          memory that each instance reserves for the newest part of the stream. The default is a sixteenth of the pod's
                          memory limit, at most 64Mi, or 8Mi where memoryPlan Dense has that on the volume. The backlog is capped at less
                          than half of the memory limit; the condition BacklogSufficient reports when that happens. With ephemeral
                          storage, the operator grows the backlog into unused memory unless this field is set.
                        maxLength: 64
                        pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: replication.backlog.memory must be a quantity between
                            1Mi and 64Gi, such as 256Mi
                          rule: (type(self) == int || !self.matches('[eE][+-]?[0-9]{3}'))
                            && isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('1Mi'))
                            >= 0 && quantity(string(self)).compareTo(quantity('64Gi'))
                            <= 0
                      minWindow:
                        default: 60s
                        description: |-
                          minWindow is how long a replica should be able to stay disconnected and still resync partially. When the backlog
                          covers less at the current write rate, the condition BacklogSufficient says so and by how much.
                        maxLength: 32
                        type: string
                        x-kubernetes-validations:
                        - message: replication.backlog.minWindow must be a duration
                            such as 60s or 1h30m
                          rule: self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')
                        - message: replication.backlog.minWindow must be between 1s
                            and 24h
                          rule: '!self.matches(''^([0-9]+([.][0-9]+)?(ms|s|m|h))+$'')
                            || (duration(self) >= duration(''1s'') && duration(self)
                            <= duration(''24h''))'
                    type: object
                  compression:
                    description: |-
                      compression of replication links. Auto, which is the default, compresses between zones and to a standby. Always
                      and Never apply to all links; Never also refuses a standby's request for compression.
                    enum:
                    - Auto
                    - Always
                    - Never
                    type: string
                  maxConcurrentFullResyncs:
                    default: 1
                    description: |-
                      maxConcurrentFullResyncs is how many replicas may take a full resync at the same time. Each costs CPU and
                      network bandwidth on the instance that it copies from.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                    x-kubernetes-validations:
                    - message: replication.maxConcurrentFullResyncs must be between
                        1 and 8
                      rule: self >= 1 && self <= 8
                type: object
              resources:
                description: |-
                  resources of each instance. The operator derives the server's maxmemory from the memory limit, unless
                  config.maxmemory is set, so that a full server refuses writes instead of being OOM-killed. Running pods are
                  resized in place where Kubernetes can; a lower memory limit replaces them, and is not applied while the data
                  would not fit.
                properties:
                  claims:
                    description: |-
                      Claims lists the names of resources, defined in spec.resourceClaims,
                      that are used by this container.

                      This field depends on the
                      DynamicResourceAllocation feature gate.

                      This field is immutable. It can only be set for containers.
                    items:
                      description: ResourceClaim references one entry in PodSpec.ResourceClaims.
                      properties:
                        name:
                          description: |-
                            Name must match the name of one entry in pod.spec.resourceClaims of
                            the Pod where this field is used. It makes that resource available
                            inside a container.
                          type: string
                        request:
                          description: |-
                            Request is the name chosen for a request in the referenced claim.
                            If empty, everything from the claim is made available, otherwise
                            only the result of this request.
                          type: string
                      required:
                      - name
                      type: object
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  limits:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      maxLength: 64
                      pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$
                      x-kubernetes-int-or-string: true
                    description: |-
                      Limits describes the maximum amount of compute resources allowed.
                      More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                    type: object
                  requests:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      maxLength: 64
                      pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$
                      x-kubernetes-int-or-string: true
                    description: |-
                      Requests describes the minimum amount of compute resources required.
                      If Requests is omitted for a container, it defaults to Limits if that is explicitly specified,
                      otherwise to an implementation-defined value. Requests cannot exceed Limits.
                      More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                    type: object
                type: object
                x-kubernetes-validations:
                - message: 'resources.claims cannot be used: the pods have no resource
                    claims that it could name; remove it'
                  optionalOldSelf: true
                  rule: '!has(self.claims) || size(self.claims) == 0 || oldSelf.hasValue()
                    && has(oldSelf.value().claims)'
                - message: 'resources.limits.memory must be at least 16Mi: write 512Mi,
                    because 512m is half a byte and 512 is 512 bytes'
                  optionalOldSelf: true
                  rule: '!has(self.limits) || !(''memory'' in self.limits) || type(self.limits[''memory''])
                    == string && self.limits[''memory''].matches(''[eE][+-]?[0-9]{3}'')
                    || !isQuantity(string(self.limits[''memory''])) || quantity(string(self.limits[''memory''])).compareTo(quantity(''0''))
                    == 0 || quantity(string(self.limits[''memory''])).compareTo(quantity(''16Mi''))
                    >= 0 || oldSelf.hasValue() && has(oldSelf.value().limits) && ''memory''
                    in oldSelf.value().limits && oldSelf.value().limits[''memory'']
                    == self.limits[''memory'']'
                - message: resources.requests.memory must not be above resources.limits.memory
                  optionalOldSelf: true
                  rule: '!has(self.limits) || !has(self.requests) || !(''memory''
                    in self.limits) || !(''memory'' in self.requests) || type(self.limits[''memory''])
                    == string && self.limits[''memory''].matches(''[eE][+-]?[0-9]{3}'')
                    || !isQuantity(string(self.limits[''memory''])) || type(self.requests[''memory''])
                    == string && self.requests[''memory''].matches(''[eE][+-]?[0-9]{3}'')
                    || !isQuantity(string(self.requests[''memory''])) || quantity(string(self.requests[''memory''])).compareTo(quantity(string(self.limits[''memory''])))
                    <= 0 || oldSelf.hasValue() && has(oldSelf.value().limits) && ''memory''
                    in oldSelf.value().limits && oldSelf.value().limits[''memory'']
                    == self.limits[''memory''] && has(oldSelf.value().requests) &&
                    ''memory'' in oldSelf.value().requests && oldSelf.value().requests[''memory'']
                    == self.requests[''memory'']'
                - message: resources.requests.cpu must not be above resources.limits.cpu
                  optionalOldSelf: true
                  rule: '!has(self.limits) || !has(self.requests) || !(''cpu'' in
                    self.limits) || !(''cpu'' in self.requests) || type(self.limits[''cpu''])
                    == string && self.limits[''cpu''].matches(''[eE][+-]?[0-9]{3}'')
                    || !isQuantity(string(self.limits[''cpu''])) || type(self.requests[''cpu''])
                    == string && self.requests[''cpu''].matches(''[eE][+-]?[0-9]{3}'')
                    || !isQuantity(string(self.requests[''cpu''])) || quantity(string(self.requests[''cpu''])).compareTo(quantity(string(self.limits[''cpu''])))
                    <= 0 || oldSelf.hasValue() && has(oldSelf.value().limits) && ''cpu''
                    in oldSelf.value().limits && oldSelf.value().limits[''cpu''] ==
                    self.limits[''cpu''] && has(oldSelf.value().requests) && ''cpu''
                    in oldSelf.value().requests && oldSelf.value().requests[''cpu'']
                    == self.requests[''cpu'']'
                - message: 'resources.requests.memory must be at least 1M: write 512Mi,
                    because 512m is half a byte and 512 is 512 bytes'
                  optionalOldSelf: true
                  rule: '!has(self.requests) || !(''memory'' in self.requests) ||
                    type(self.requests[''memory'']) == string && self.requests[''memory''].matches(''[eE][+-]?[0-9]{3}'')
                    || !isQuantity(string(self.requests[''memory''])) || quantity(string(self.requests[''memory''])).compareTo(quantity(''0''))
                    == 0 || quantity(string(self.requests[''memory''])).compareTo(quantity(''1M''))
                    >= 0 || oldSelf.hasValue() && has(oldSelf.value().requests) &&
                    ''memory'' in oldSelf.value().requests && oldSelf.value().requests[''memory'']
                    == self.requests[''memory'']'
              scheduling:
                description: scheduling of the pods. Without it they are spread over
                  the nodes.
                properties:
                  affinity:
                    description: |-
                      affinity of the pods. If set, it replaces the default, which is to prefer nodes that hold no other instance of
                      the cluster.
                    properties:
                      nodeAffinity:
                        description: Describes node affinity scheduling rules for
                          the pod.
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              The scheduler will prefer to schedule pods to nodes that satisfy
                              the affinity expressions specified by this field, but it may choose
                              a node that violates one or more of the expressions. The node that is
                              most preferred is the one with the greatest sum of weights, i.e.
                              for each node that meets all of the scheduling requirements (resource
                              request, requiredDuringScheduling affinity expressions, etc.),
                              compute a sum by iterating through the elements of this field and adding
                              "weight" to the sum if the node matches the corresponding matchExpressions; the
                              node(s) with the highest sum are the most preferred.
                            items:
                              description: |-
                                An empty preferred scheduling term matches all objects with implicit weight 0
                                (i.e. it's a no-op). A null preferred scheduling term matches no objects (i.e. is also a no-op).
                              properties:
                                preference:
                                  description: A node selector term, associated with
                                    the corresponding weight.
                                  properties:
                                    matchExpressions:
                                      description: A list of node selector requirements
                                        by node's labels.
                                      items:
                                        description: |-
                                          A node selector requirement is a selector that contains values, a key, and an operator
                                          that relates the key and values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              Represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                            type: string
                                          values:
                                            description: |-
                                              An array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. If the operator is Gt or Lt, the values
                                              array must have a single element, which will be interpreted as an integer.
                                              This array is replaced during a strategic merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchFields:
                                      description: A list of node selector requirements
                                        by node's fields.
                                      items:
                                        description: |-
                                          A node selector requirement is a selector that contains values, a key, and an operator
                                          that relates the key and values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              Represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                            type: string
                                          values:
                                            description: |-
                                              An array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. If the operator is Gt or Lt, the values
                                              array must have a single element, which will be interpreted as an integer.
                                              This array is replaced during a strategic merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                  x-kubernetes-map-type: atomic
                                weight:
                                  description: Weight associated with matching the
                                    corresponding nodeSelectorTerm, in the range 1-100.
                                  format: int32
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  type: integer
                              required:
                              - preference
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              If the affinity requirements specified by this field are not met at
                              scheduling time, the pod will not be scheduled onto the node.
                              If the affinity requirements specified by this field cease to be met
                              at some point during pod execution (e.g. due to an update), the system
                              may or may not try to eventually evict the pod from its node.
                            properties:
                              nodeSelectorTerms:
                                description: Required. A list of node selector terms.
                                  The terms are ORed.
                                items:
                                  description: |-
                                    A null or empty node selector term matches no objects. The requirements of
                                    them are ANDed.
                                    The TopologySelectorTerm type implements a subset of the NodeSelectorTerm.
                                  properties:
                                    matchExpressions:
                                      description: A list of node selector requirements
                                        by node's labels.
                                      items:
                                        description: |-
                                          A node selector requirement is a selector that contains values, a key, and an operator
                                          that relates the key and values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              Represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                            type: string
                                          values:
                                            description: |-
                                              An array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. If the operator is Gt or Lt, the values
                                              array must have a single element, which will be interpreted as an integer.
                                              This array is replaced during a strategic merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchFields:
                                      description: A list of node selector requirements
                                        by node's fields.
                                      items:
                                        description: |-
                                          A node selector requirement is a selector that contains values, a key, and an operator
                                          that relates the key and values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              Represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                            type: string
                                          values:
                                            description: |-
                                              An array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. If the operator is Gt or Lt, the values
                                              array must have a single element, which will be interpreted as an integer.
                                              This array is replaced during a strategic merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                  x-kubernetes-map-type: atomic
                                type: array
                                x-kubernetes-list-type: atomic
                            required:
                            - nodeSelectorTerms
                            type: object
                            x-kubernetes-map-type: atomic
                        type: object
                      podAffinity:
                        description: Describes pod affinity scheduling rules (e.g.
                          co-locate this pod in the same node, zone, etc. as some
                          other pod(s)).
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              The scheduler will prefer to schedule pods to nodes that satisfy
                              the affinity expressions specified by this field, but it may choose
                              a node that violates one or more of the expressions. The node that is
                              most preferred is the one with the greatest sum of weights, i.e.
                              for each node that meets all of the scheduling requirements (resource
                              request, requiredDuringScheduling affinity expressions, etc.),
                              compute a sum by iterating through the elements of this field and adding
                              "weight" to the sum if the node has pods which matches the corresponding podAffinityTerm; the
                              node(s) with the highest sum are the most preferred.
                            items:
                              description: The weights of all of the matched WeightedPodAffinityTerm
                                fields are added per-node to find the most preferred
                                node(s)
                              properties:
                                podAffinityTerm:
                                  description: Required. A pod affinity term, associated
                                    with the corresponding weight.
                                  properties:
                                    labelSelector:
                                      description: |-
                                        A label query over a set of resources, in this case pods.
                                        If it's null, this PodAffinityTerm matches with no Pods.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
                                                  merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      description: |-
                                        MatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                        Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      description: |-
                                        MismatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                        Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      description: |-
                                        A label query over the set of namespaces that the term applies to.
                                        The term is applied to the union of the namespaces selected by this field
                                        and the ones listed in the namespaces field.
                                        null selector and null or empty namespaces list means "this pod's namespace".
                                        An empty selector ({}) matches all namespaces.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
                                                  merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      description: |-
                                        namespaces specifies a static list of namespace names that the term applies to.
                                        The term is applied to the union of the namespaces listed in this field
                                        and the ones selected by namespaceSelector.
                                        null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      description: |-
                                        This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                        the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                        whose value of the label with key topologyKey matches that of any node on which any of the
                                        selected pods is running.
                                        Empty topologyKey is not allowed.
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  description: |-
                                    weight associated with matching the corresponding podAffinityTerm,
                                    in the range 1-100.
                                  format: int32
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  type: integer
                              required:
                              - podAffinityTerm
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              If the affinity requirements specified by this field are not met at
                              scheduling time, the pod will not be scheduled onto the node.
                              If the affinity requirements specified by this field cease to be met
                              at some point during pod execution (e.g. due to a pod label update), the
                              system may or may not try to eventually evict the pod from its node.
                              When there are multiple elements, the lists of nodes corresponding to each
                              podAffinityTerm are intersected, i.e. all terms must be satisfied.
                            items:
                              description: |-
                                Defines a set of pods (namely those matching the labelSelector
                                relative to the given namespace(s)) that this pod should be
                                co-located (affinity) or not co-located (anti-affinity) with,
                                where co-located is defined as running on a node whose value of
                                the label with key <topologyKey> matches that of any node on which
                                a pod of the set of pods is running
                              properties:
                                labelSelector:
                                  description: |-
                                    A label query over a set of resources, in this case pods.
                                    If it's null, this PodAffinityTerm matches with no Pods.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  description: |-
                                    MatchLabelKeys is a set of pod label keys to select which pods will
                                    be taken into consideration. The keys are used to lookup values from the
                                    incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                    to select the group of existing pods which pods will be taken into consideration
                                    for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                    pod labels will be ignored. The default value is empty.
                                    The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                    Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  description: |-
                                    MismatchLabelKeys is a set of pod label keys to select which pods will
                                    be taken into consideration. The keys are used to lookup values from the
                                    incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                    to select the group of existing pods which pods will be taken into consideration
                                    for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                    pod labels will be ignored. The default value is empty.
                                    The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                    Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  description: |-
                                    A label query over the set of namespaces that the term applies to.
                                    The term is applied to the union of the namespaces selected by this field
                                    and the ones listed in the namespaces field.
                                    null selector and null or empty namespaces list means "this pod's namespace".
                                    An empty selector ({}) matches all namespaces.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  description: |-
                                    namespaces specifies a static list of namespace names that the term applies to.
                                    The term is applied to the union of the namespaces listed in this field
                                    and the ones selected by namespaceSelector.
                                    null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  description: |-
                                    This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                    the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                    whose value of the label with key topologyKey matches that of any node on which any of the
                                    selected pods is running.
                                    Empty topologyKey is not allowed.
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                      podAntiAffinity:
                        description: Describes pod anti-affinity scheduling rules
                          (e.g. avoid putting this pod in the same node, zone, etc.
                          as some other pod(s)).
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              The scheduler will prefer to schedule pods to nodes that satisfy
                              the anti-affinity expressions specified by this field, but it may choose
                              a node that violates one or more of the expressions. The node that is
                              most preferred is the one with the greatest sum of weights, i.e.
                              for each node that meets all of the scheduling requirements (resource
                              request, requiredDuringScheduling anti-affinity expressions, etc.),
                              compute a sum by iterating through the elements of this field and subtracting
                              "weight" from the sum if the node has pods which matches the corresponding podAffinityTerm; the
                              node(s) with the highest sum are the most preferred.
                            items:
                              description: The weights of all of the matched WeightedPodAffinityTerm
                                fields are added per-node to find the most preferred
                                node(s)
                              properties:
                                podAffinityTerm:
                                  description: Required. A pod affinity term, associated
                                    with the corresponding weight.
                                  properties:
                                    labelSelector:
                                      description: |-
                                        A label query over a set of resources, in this case pods.
                                        If it's null, this PodAffinityTerm matches with no Pods.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
                                                  merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      description: |-
                                        MatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                        Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      description: |-
                                        MismatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                        Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      description: |-
                                        A label query over the set of namespaces that the term applies to.
                                        The term is applied to the union of the namespaces selected by this field
                                        and the ones listed in the namespaces field.
                                        null selector and null or empty namespaces list means "this pod's namespace".
                                        An empty selector ({}) matches all namespaces.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
                                                  merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      description: |-
                                        namespaces specifies a static list of namespace names that the term applies to.
                                        The term is applied to the union of the namespaces listed in this field
                                        and the ones selected by namespaceSelector.
                                        null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      description: |-
                                        This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                        the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                        whose value of the label with key topologyKey matches that of any node on which any of the
                                        selected pods is running.
                                        Empty topologyKey is not allowed.
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  description: |-
                                    weight associated with matching the corresponding podAffinityTerm,
                                    in the range 1-100.
                                  format: int32
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  type: integer
                              required:
                              - podAffinityTerm
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              If the anti-affinity requirements specified by this field are not met at
                              scheduling time, the pod will not be scheduled onto the node.
                              If the anti-affinity requirements specified by this field cease to be met
                              at some point during pod execution (e.g. due to a pod label update), the
                              system may or may not try to eventually evict the pod from its node.
                              When there are multiple elements, the lists of nodes corresponding to each
                              podAffinityTerm are intersected, i.e. all terms must be satisfied.
                            items:
                              description: |-
                                Defines a set of pods (namely those matching the labelSelector
                                relative to the given namespace(s)) that this pod should be
                                co-located (affinity) or not co-located (anti-affinity) with,
                                where co-located is defined as running on a node whose value of
                                the label with key <topologyKey> matches that of any node on which
                                a pod of the set of pods is running
                              properties:
                                labelSelector:
                                  description: |-
                                    A label query over a set of resources, in this case pods.
                                    If it's null, this PodAffinityTerm matches with no Pods.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  description: |-
                                    MatchLabelKeys is a set of pod label keys to select which pods will
                                    be taken into consideration. The keys are used to lookup values from the
                                    incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                    to select the group of existing pods which pods will be taken into consideration
                                    for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                    pod labels will be ignored. The default value is empty.
                                    The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                    Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  description: |-
                                    MismatchLabelKeys is a set of pod label keys to select which pods will
                                    be taken into consideration. The keys are used to lookup values from the
                                    incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                    to select the group of existing pods which pods will be taken into consideration
                                    for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                    pod labels will be ignored. The default value is empty.
                                    The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                    Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  description: |-
                                    A label query over the set of namespaces that the term applies to.
                                    The term is applied to the union of the namespaces selected by this field
                                    and the ones listed in the namespaces field.
                                    null selector and null or empty namespaces list means "this pod's namespace".
                                    An empty selector ({}) matches all namespaces.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  description: |-
                                    namespaces specifies a static list of namespace names that the term applies to.
                                    The term is applied to the union of the namespaces listed in this field
                                    and the ones selected by namespaceSelector.
                                    null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  description: |-
                                    This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                    the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                    whose value of the label with key topologyKey matches that of any node on which any of the
                                    selected pods is running.
                                    Empty topologyKey is not allowed.
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                    type: object
                  drainTaints:
                    description: |-
                      drainTaints are the keys of further taints that announce a drain, so that the primary leaves such a node. Those of Cluster
                      Autoscaler, Karpenter, GKE and the AWS Node Termination Handler always count.
                    items:
                      maxLength: 317
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: set
                  nodeSelector:
                    additionalProperties:
                      type: string
                    description: nodeSelector that every pod's node must match.
                    type: object
                  priorityClassName:
                    description: priorityClassName of the pods.
                    type: string
                  tolerations:
                    description: tolerations of the pods.
                    items:
                      description: |-
                        The pod this Toleration is attached to tolerates any taint that matches
                        the triple <key,value,effect> using the matching operator <operator>.
                      properties:
                        effect:
                          description: |-
                            Effect indicates the taint effect to match. Empty means match all taint effects.
                            When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                          type: string
                        key:
                          description: |-
                            Key is the taint key that the toleration applies to. Empty means match all taint keys.
                            If the key is empty, operator must be Exists; this combination means to match all values and all keys.
                          type: string
                        operator:
                          description: |-
                            Operator represents a key's relationship to the value.
                            Valid operators are Exists, Equal, Lt, and Gt. Defaults to Equal.
                            Exists is equivalent to wildcard for value, so that a pod can
                            tolerate all taints of a particular category.
                            Lt and Gt perform numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                          type: string
                        tolerationSeconds:
                          description: |-
                            TolerationSeconds represents the period of time the toleration (which must be
                            of effect NoExecute, otherwise this field is ignored) tolerates the taint. By default,
                            it is not set, which means tolerate the taint forever (do not evict). Zero and
                            negative values will be treated as 0 (evict immediately) by the system.
                          format: int64
                          type: integer
                        value:
                          description: |-
                            Value is the taint value the toleration matches to.
                            If the operator is Exists, the value should be empty, otherwise just a regular string.
                          type: string
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  topologySpreadConstraints:
                    description: |-
                      topologySpreadConstraints of the pods. If set, they replace the default, which is to spread over zones where
                      they exist. A constraint without a labelSelector counts the pods of this cluster.
                    items:
                      description: TopologySpreadConstraint specifies how to spread
                        matching pods among the given topology.
                      properties:
                        labelSelector:
                          description: |-
                            LabelSelector is used to find matching pods.
                            Pods that match this label selector are counted to determine the number of pods
                            in their corresponding topology domain.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        matchLabelKeys:
                          description: |-
                            MatchLabelKeys is a set of pod label keys to select the pods over which
                            spreading will be calculated. The keys are used to lookup values from the
                            incoming pod labels, those key-value labels are ANDed with labelSelector
                            to select the group of existing pods over which spreading will be calculated
                            for the incoming pod. The same key is forbidden to exist in both MatchLabelKeys and LabelSelector.
                            MatchLabelKeys cannot be set when LabelSelector isn't set.
                            Keys that don't exist in the incoming pod labels will
                            be ignored. A null or empty list means only match against labelSelector.

                            This is a beta field and requires the MatchLabelKeysInPodTopologySpread feature gate to be enabled (enabled by default).
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        maxSkew:
                          description: |-
                            MaxSkew describes the degree to which pods may be unevenly distributed.
                            When `whenUnsatisfiable=DoNotSchedule`, it is the maximum permitted difference
                            between the number of matching pods in the target topology and the global minimum.
                            The global minimum is the minimum number of matching pods in an eligible domain
                            or zero if the number of eligible domains is less than MinDomains.
                            For example, in a 3-zone cluster, MaxSkew is set to 1, and pods with the same
                            labelSelector spread as 2/2/1:
                            In this case, the global minimum is 1.
                            | zone1 | zone2 | zone3 |
                            |  P P  |  P P  |   P   |
                            - if MaxSkew is 1, incoming pod can only be scheduled to zone3 to become 2/2/2;
                            scheduling it onto zone1(zone2) would make the ActualSkew(3-1) on zone1(zone2)
                            violate MaxSkew(1).
                            - if MaxSkew is 2, incoming pod can be scheduled onto any zone.
                            When `whenUnsatisfiable=ScheduleAnyway`, it is used to give higher precedence
                            to topologies that satisfy it.
                            It's a required field. Default value is 1 and 0 is not allowed.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        minDomains:
                          description: |-
                            MinDomains indicates a minimum number of eligible domains.
                            When the number of eligible domains with matching topology keys is less than minDomains,
                            Pod Topology Spread treats "global minimum" as 0, and then the calculation of Skew is performed.
                            And when the number of eligible domains with matching topology keys equals or greater than minDomains,
                            this value has no effect on scheduling.
                            As a result, when the number of eligible domains is less than minDomains,
                            scheduler won't schedule more than maxSkew Pods to those domains.
                            If value is nil, the constraint behaves as if MinDomains is equal to 1.
                            Valid values are integers greater than 0.
                            When value is not nil, WhenUnsatisfiable must be DoNotSchedule.

                            For example, in a 3-zone cluster, MaxSkew is set to 2, MinDomains is set to 5 and pods with the same
                            labelSelector spread as 2/2/2:
                            | zone1 | zone2 | zone3 |
                            |  P P  |  P P  |  P P  |
                            The number of domains is less than 5(MinDomains), so "global minimum" is treated as 0.
                            In this situation, new pod with the same labelSelector cannot be scheduled,
                            because computed skew will be 3(3 - 0) if new Pod is scheduled to any of the three zones,
                            it will violate MaxSkew.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        nodeAffinityPolicy:
                          description: |-
                            NodeAffinityPolicy indicates how we will treat Pod's nodeAffinity/nodeSelector
                            when calculating pod topology spread skew. Options are:
                            - Honor: only nodes matching nodeAffinity/nodeSelector are included in the calculations.
                            - Ignore: nodeAffinity/nodeSelector are ignored. All nodes are included in the calculations.

                            If this value is nil, the behavior is equivalent to the Honor policy.
                          type: string
                        nodeTaintsPolicy:
                          description: |-
                            NodeTaintsPolicy indicates how we will treat node taints when calculating
                            pod topology spread skew. Options are:
                            - Honor: nodes without taints, along with tainted nodes for which the incoming pod
                            has a toleration, are included.
                            - Ignore: node taints are ignored. All nodes are included.

                            If this value is nil, the behavior is equivalent to the Ignore policy.
                          type: string
                        topologyKey:
                          description: |-
                            TopologyKey is the key of node labels. Nodes that have a label with this key
                            and identical values are considered to be in the same topology.
                            We consider each <key, value> as a "bucket", and try to put balanced number
                            of pods into each bucket.
                            We define a domain as a particular instance of a topology.
                            Also, we define an eligible domain as a domain whose nodes meet the requirements of
                            nodeAffinityPolicy and nodeTaintsPolicy.
                            e.g. If TopologyKey is "kubernetes.io/hostname", each Node is a domain of that topology.
                            And, if TopologyKey is "topology.kubernetes.io/zone", each zone is a domain of that topology.
                            It's a required field.
                          type: string
                        whenUnsatisfiable:
                          description: |-
                            WhenUnsatisfiable indicates how to deal with a pod if it doesn't satisfy
                            the spread constraint.
                            - DoNotSchedule (default) tells the scheduler not to schedule it.
                            - ScheduleAnyway tells the scheduler to schedule the pod in any location,
                              but giving higher precedence to topologies that would help reduce the
                              skew.
                            A constraint is considered "Unsatisfiable" for an incoming pod
                            if and only if every possible node assignment for that pod would violate
                            "MaxSkew" on some topology.
                            For example, in a 3-zone cluster, MaxSkew is set to 1, and pods with the same
                            labelSelector spread as 3/1/1:
                            | zone1 | zone2 | zone3 |
                            | P P P |   P   |   P   |
                            If WhenUnsatisfiable is set to DoNotSchedule, incoming pod can only be scheduled
                            to zone2(zone3) to become 3/2/1(3/1/2) as ActualSkew(2-1) on zone2(zone3) satisfies
                            MaxSkew(1). In other words, the cluster can still be imbalanced, but scheduler
                            won't make it *more* imbalanced.
                            It's a required field.
                          type: string
                      required:
                      - maxSkew
                      - topologyKey
                      - whenUnsatisfiable
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              services:
                default: {}
                description: services that clients connect to.
                properties:
                  readOnly:
                    default: {}
                    description: |-
                      readOnly is the service NAME-ro, which routes to the ready replicas, or to the primary while there is
                      none.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: annotations of the service, for load balancers
                          and DNS.
                        type: object
                      externalTrafficPolicy:
                        description: |-
                          externalTrafficPolicy of the service. With Local, clients also wait for the load
                          balancer's health checks after a change of primary.
                        enum:
                        - Cluster
                        - Local
                        type: string
                      labels:
                        additionalProperties:
                          type: string
                        description: labels of the service.
                        type: object
                      loadBalancerClass:
                        description: loadBalancerClass chooses the implementation
                          of the load balancer.
                        type: string
                      loadBalancerSourceRanges:
                        description: loadBalancerSourceRanges are the CIDRs from which
                          a load balancer accepts clients.
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      nodePort:
                        description: nodePort of the service. If unset, Kubernetes
                          chooses one.
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                      plaintext:
                        description: |-
                          plaintext: Accepted allows the types NodePort and LoadBalancer without spec.tls. Data and passwords then leave
                          Kubernetes in clear text, unless clients choose TLS.
                        enum:
                        - Accepted
                        type: string
                      type:
                        default: ClusterIP
                        description: 'type of the service: ClusterIP, NodePort or
                          LoadBalancer.'
                        enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: loadBalancerSourceRanges and loadBalancerClass need
                        type LoadBalancer
                      rule: has(self.type) && self.type == 'LoadBalancer' || !has(self.loadBalancerSourceRanges)
                        && !has(self.loadBalancerClass)
                    - message: nodePort and externalTrafficPolicy need type NodePort
                        or LoadBalancer
                      rule: has(self.type) && self.type != 'ClusterIP' || !has(self.nodePort)
                        && !has(self.externalTrafficPolicy)
                  readWrite:
                    default: {}
                    description: readWrite is the service NAME-rw, which routes to
                      the primary.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: annotations of the service, for load balancers
                          and DNS.
                        type: object
                      externalTrafficPolicy:
                        description: |-
                          externalTrafficPolicy of the service. With Local, clients also wait for the load
                          balancer's health checks after a change of primary.
                        enum:
                        - Cluster
                        - Local
                        type: string
                      labels:
                        additionalProperties:
                          type: string
                        description: labels of the service.
                        type: object
                      loadBalancerClass:
                        description: loadBalancerClass chooses the implementation
                          of the load balancer.
                        type: string
                      loadBalancerSourceRanges:
                        description: loadBalancerSourceRanges are the CIDRs from which
                          a load balancer accepts clients.
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      nodePort:
                        description: nodePort of the service. If unset, Kubernetes
                          chooses one.
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                      plaintext:
                        description: |-
                          plaintext: Accepted allows the types NodePort and LoadBalancer without spec.tls. Data and passwords then leave
                          Kubernetes in clear text, unless clients choose TLS.
                        enum:
                        - Accepted
                        type: string
                      type:
                        default: ClusterIP
                        description: 'type of the service: ClusterIP, NodePort or
                          LoadBalancer.'
                        enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: loadBalancerSourceRanges and loadBalancerClass need
                        type LoadBalancer
                      rule: has(self.type) && self.type == 'LoadBalancer' || !has(self.loadBalancerSourceRanges)
                        && !has(self.loadBalancerClass)
                    - message: nodePort and externalTrafficPolicy need type NodePort
                        or LoadBalancer
                      rule: has(self.type) && self.type != 'ClusterIP' || !has(self.nodePort)
                        && !has(self.externalTrafficPolicy)
                  sentinel:
                    description: |-
                      sentinel is the service NAME-sentinel, for clients that find the primary through Redis Sentinel. If unset, there
                      is none.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: annotations of the service, for load balancers
                          and DNS.
                        type: object
                      anonymous:
                        description: |-
                          anonymous lets clients ask without a password and without TLS, as most do unless
                          they are told otherwise. They learn addresses only.
                        type: boolean
                      externalTrafficPolicy:
                        description: |-
                          externalTrafficPolicy of the service. With Local, clients also wait for the load
                          balancer's health checks after a change of primary.
                        enum:
                        - Cluster
                        - Local
                        type: string
                      labels:
                        additionalProperties:
                          type: string
                        description: labels of the service.
                        type: object
                      loadBalancerClass:
                        description: loadBalancerClass chooses the implementation
                          of the load balancer.
                        type: string
                      loadBalancerSourceRanges:
                        description: loadBalancerSourceRanges are the CIDRs from which
                          a load balancer accepts clients.
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      masterName:
                        default: mymaster
                        description: masterName is the name by which clients ask for
                          the primary.
                        pattern: ^[A-Za-z0-9_][A-Za-z0-9._-]{0,127}$
                        type: string
                      nodePort:
                        description: nodePort of the service. If unset, Kubernetes
                          chooses one.
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                      plaintext:
                        description: |-
                          plaintext: Accepted allows the types NodePort and LoadBalancer without spec.tls. Data and passwords then leave
                          Kubernetes in clear text, unless clients choose TLS.
                        enum:
                        - Accepted
                        type: string
                      primaryHost:
                        description: |-
                          primaryHost is named instead of the primary's pod, for clients outside Kubernetes:
                          the address of the service NAME-rw as they reach it. No replicas are named then.
                        pattern: ^[A-Za-z0-9][A-Za-z0-9.:-]{0,252}$
                        type: string
                      primaryPort:
                        description: primaryPort is the port at primaryHost. The default
                          is 6379.
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                      type:
                        default: ClusterIP
                        description: 'type of the service: ClusterIP, NodePort or
                          LoadBalancer.'
                        enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: primaryPort needs primaryHost
                      rule: has(self.primaryHost) || !has(self.primaryPort)
                    - message: loadBalancerSourceRanges and loadBalancerClass need
                        type LoadBalancer
                      rule: has(self.type) && self.type == 'LoadBalancer' || !has(self.loadBalancerSourceRanges)
                        && !has(self.loadBalancerClass)
                    - message: nodePort and externalTrafficPolicy need type NodePort
                        or LoadBalancer
                      rule: has(self.type) && self.type != 'ClusterIP' || !has(self.nodePort)
                        && !has(self.externalTrafficPolicy)
                  trafficDistribution:
                    description: |-
                      trafficDistribution of the services NAME-ro and NAME-r. With PreferClose, or PreferSameZone from
                      Kubernetes 1.34 on, readers stay in their zone while the service has an instance there.
                    enum:
                    - PreferClose
                    - PreferSameZone
                    type: string
                type: object
              standby:
                description: |-
                  standby makes this cluster follow one elsewhere, and refuse writes until you promote it. Setting it on a running
                  cluster stops that cluster's writes. Removing it is a forced promotion.
                properties:
                  allowFull:
                    description: |-
                      allowFull follows the server even if its maxmemory has no room for the replication backlog that it then creates,
                      so that it evicts keys or refuses writes.
                    type: boolean
                  discardHistory:
                    description: |-
                      discardHistory lets the source's data replace this cluster's although that loses writes, as after a forced
                      promotion or when the source has lost data. It is the replication ID that the condition StandbyInSync names, so
                      it never applies to a later loss.
                    pattern: ^[0-9a-f]{40}$
                    type: string
                  host:
                    description: host name or IP address of the server.
                    maxLength: 253
                    type: string
                    x-kubernetes-validations:
                    - message: host must be a host name or an IP address, without
                        a scheme or a port
                      rule: self.matches('^[A-Za-z0-9._:-]+$')
                  passwordSecret:
                    description: |-
                      passwordSecret is the key of a Secret in the cluster's namespace that holds the password. If unset, the
                      instances do not log in.
                    properties:
                      key:
                        description: The key of the secret to select from.  Must be
                          a valid secret key.
                        type: string
                      name:
                        default: ""
                        description: |-
                          Name of the referent.
                          This field is effectively required, but due to backwards compatibility is
                          allowed to be empty. Instances of this type with an empty value here are
                          almost certainly wrong.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                        type: string
                      optional:
                        description: Specify whether the Secret or its key must be
                          defined
                        type: boolean
                    required:
                    - key
                    type: object
                    x-kubernetes-map-type: atomic
                  plaintext:
                    description: 'plaintext: Accepted allows links without tls to
                      a host that is not the name of a Service.'
                    enum:
                    - Accepted
                    type: string
                  port:
                    default: 6379
                    description: port of the server.
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  promote:
                    description: |-
                      promote makes this cluster accept writes. Planned waits until the source has been made a standby itself and its
                      last write is here. Forced does not wait, and reports the loss.
                    enum:
                    - Planned
                    - Forced
                    type: string
                  tls:
                    description: tls encrypts the links to the server.
                    properties:
                      caSecret:
                        description: caSecret is the key of a Secret that holds the
                          certificates of the CAs to trust, in PEM form, such as ca.crt.
                        properties:
                          key:
                            description: The key of the secret to select from.  Must
                              be a valid secret key.
                            type: string
                          name:
                            default: ""
                            description: |-
                              Name of the referent.
                              This field is effectively required, but due to backwards compatibility is
                              allowed to be empty. Instances of this type with an empty value here are
                              almost certainly wrong.
                              More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                            type: string
                          optional:
                            description: Specify whether the Secret or its key must
                              be defined
                            type: boolean
                        required:
                        - key
                        type: object
                        x-kubernetes-map-type: atomic
                      clientCertificateSecret:
                        description: |-
                          clientCertificateSecret is a Secret with tls.crt and tls.key, for a server that asks
                          its replicas for a certificate.
                        properties:
                          name:
                            default: ""
                            description: |-
                              Name of the referent.
                              This field is effectively required, but due to backwards compatibility is
                              allowed to be empty. Instances of this type with an empty value here are
                              almost certainly wrong.
                              More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                            type: string
                        type: object
                        x-kubernetes-map-type: atomic
                      serverName:
                        description: serverName that the server's certificate must
                          have. The default is the host.
                        maxLength: 253
                        type: string
                    required:
                    - caSecret
                    type: object
                  username:
                    description: username to log in with; the user default if unset.
                    maxLength: 256
                    type: string
                required:
                - host
                type: object
                x-kubernetes-validations:
                - message: 'the link to host has no TLS, and may leave Kubernetes:
                    set tls, use a Service''s name (NAME.NAMESPACE.svc), or allow
                    clear text with ''plaintext: Accepted'' beside host'
                  optionalOldSelf: true
                  rule: has(self.tls) || has(self.plaintext) || self.host.matches('^([a-z][-a-z0-9]*|[-a-z0-9.]+[.]svc([.]cluster[.]local)?[.]?|127([.][0-9]+){3})$')
                    || oldSelf.hasValue() && oldSelf.value().host == self.host &&
                    !has(oldSelf.value().tls) && !has(oldSelf.value().plaintext)
              storage:
                default:
                  ephemeral: false
                description: storage is the size and the storage class of each instance's
                  volume, or ephemeral for no volumes.
                properties:
                  className:
                    description: |-
                      className is the storage class of the volumes. Without it, the default class of the Kubernetes cluster is used.
                      If you change it, the replicas get new volumes one at a time, each by a full resync.
                    maxLength: 253
                    minLength: 1
                    type: string
                  ephemeral:
                    default: false
                    description: |-
                      ephemeral keeps the data in an emptyDir instead of a volume: an instance whose pod is deleted starts empty and
                      takes a full resync from the primary.
                    type: boolean
                  size:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      size of each instance's volume. It holds a snapshot, the writes since then, which may take as much again, and
                      the next snapshot while it is written: so allow for three times the data. The condition StorageReady tells when
                      the next snapshot would not fit. It is a minimum: volumes grow to it if the storage class allows that, and never
                      shrink. With ephemeral storage it is the size of the largest snapshot: the pod gets space for three, of this
                      size or of its memory limit if that is larger. If unset, a new volume gets twice the memory limit, or three
                      times maxmemory if that is more, and replication.backlog.disk. That is at least 1Gi, and existing volumes grow
                      with the memory limit.
                    maxLength: 64
                    pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: storage.size must be a quantity of at least 64Mi, such
                        as 10Gi
                      rule: (type(self) == int || !self.matches('[eE][+-]?[0-9]{3}'))
                        && isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('64Mi'))
                        >= 0
                  whenDeleted:
                    default: Retain
                    description: |-
                      whenDeleted says what happens to the volume claims when the cluster is
                      deleted. Retain: they stay, and a later cluster of the same name continues
                      with their data. Delete: they are deleted, and the data with them. Claims
                      that the operator has not made are never deleted.
                    enum:
                    - Retain
                    - Delete
                    type: string
                type: object
                x-kubernetes-validations:
                - message: 'storage.ephemeral cannot be changed: create a second cluster
                    and move the data there'
                  rule: self.ephemeral == oldSelf.ephemeral
                - message: 'storage.className has no meaning with storage.ephemeral:
                    leave one of them out'
                  rule: '!self.ephemeral || !has(self.className)'
              tls:
                description: |-
                  tls makes clients encrypt: "tls: {}" is enough. If unset, clients may choose between TLS and plain text. The links
                  between instances, shards and the archiver are always encrypted.
                properties:
                  certificateSecret:
                    description: |-
                      certificateSecret names a Secret in the cluster's namespace with tls.crt and tls.key, as cert-manager writes it.
                      The instances present a renewed certificate within two minutes, and keep their connections. If unset, the
                      cluster's own CA issues and renews it. What clients need to trust it is in the key ca.crt of the Secret
                      NAME-trust.
                    properties:
                      name:
                        default: ""
                        description: |-
                          Name of the referent.
                          This field is effectively required, but due to backwards compatibility is
                          allowed to be empty. Instances of this type with an empty value here are
                          almost certainly wrong.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                        type: string
                    type: object
                    x-kubernetes-map-type: atomic
                  clientCASecret:
                    description: clientCASecret is the key of a Secret that holds
                      the CAs of the clients' certificates, in PEM form.
                    properties:
                      key:
                        description: The key of the secret to select from.  Must be
                          a valid secret key.
                        type: string
                      name:
                        default: ""
                        description: |-
                          Name of the referent.
                          This field is effectively required, but due to backwards compatibility is
                          allowed to be empty. Instances of this type with an empty value here are
                          almost certainly wrong.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                        type: string
                      optional:
                        description: Specify whether the Secret or its key must be
                          defined
                        type: boolean
                    required:
                    - key
                    type: object
                    x-kubernetes-map-type: atomic
                  clientCertificates:
                    default: None
                    description: |-
                      clientCertificates says whether clients present a certificate: None, Optional (one that is presented must be
                      valid) or Required.
                    enum:
                    - None
                    - Optional
                    - Required
                    type: string
                  dnsNames:
                    description: |-
                      dnsNames are more names for the certificate, such as that of a load balancer. Those
                      of the services and the instances are always in it.
                    items:
                      maxLength: 253
                      pattern: ^(\*\.)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: set
                  plaintext:
                    default: Refused
                    description: |-
                      plaintext says whether clients that do not encrypt are served on the same port. Accepted is for the time in
                      which clients change over; then set Refused.
                    enum:
                    - Refused
                    - Accepted
                    type: string
                type: object
                x-kubernetes-validations:
                - message: 'tls.clientCASecret must be set when tls.clientCertificates
                    is Optional or Required: it names the CAs whose certificates clients
                    may present'
                  rule: self.clientCertificates == 'None' || has(self.clientCASecret)
                - message: 'tls.dnsNames has no meaning with tls.certificateSecret:
                    the names are in that certificate'
                  rule: '!has(self.certificateSecret) || !has(self.dnsNames)'
              users:
                description: users besides the one of the Secret NAME-app.
                items:
                  description: UserSpec is a user of the cluster.
                  properties:
                    databases:
                      description: |-
                        databases that the user may select and use; all of them when it is left out. They
                        limit the selectors in rules, too.
                      items:
                        format: int32
                        maximum: 16383
                        minimum: 0
                        type: integer
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: set
                    name:
                      description: |-
                        name with which the user logs in. An entry "default" changes the rules of the user
                        of the Secret NAME-app, who may otherwise do everything.
                      maxLength: 64
                      type: string
                      x-kubernetes-validations:
                      - message: 'users: name must hold only letters, digits and .
                          _ @ -, and begin with a letter or a digit'
                        rule: self.matches('^[A-Za-z0-9][A-Za-z0-9._@-]*$')
                      - message: 'users: names that begin with lockstep- belong to
                          the instances; choose another one'
                        rule: '!self.startsWith(''lockstep-'')'
                    passwordHashSecret:
                      description: |-
                        passwordHashSecret is a Secret and the key in it that holds SHA-256 hashes of further passwords, in hexadecimal and
                        with spaces between them, as ACL LIST shows them after #. It lets the users of a migrated server keep their passwords.
                      properties:
                        key:
                          description: The key of the secret to select from.  Must
                            be a valid secret key.
                          type: string
                        name:
                          default: ""
                          description: |-
                            Name of the referent.
                            This field is effectively required, but due to backwards compatibility is
                            allowed to be empty. Instances of this type with an empty value here are
                            almost certainly wrong.
                            More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                          type: string
                        optional:
                          description: Specify whether the Secret or its key must
                            be defined
                          type: boolean
                      required:
                      - key
                      type: object
                      x-kubernetes-map-type: atomic
                    passwordSecret:
                      description: |-
                        passwordSecret is the Secret that holds the user's password, and the key in it. A new
                        password there works from the first login with it.
                      properties:
                        key:
                          description: The key of the secret to select from.  Must
                            be a valid secret key.
                          type: string
                        name:
                          default: ""
                          description: |-
                            Name of the referent.
                            This field is effectively required, but due to backwards compatibility is
                            allowed to be empty. Instances of this type with an empty value here are
                            almost certainly wrong.
                            More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                          type: string
                        optional:
                          description: Specify whether the Secret or its key must
                            be defined
                          type: boolean
                      required:
                      - key
                      type: object
                      x-kubernetes-map-type: atomic
                    rules:
                      description: |-
                        rules say which commands, keys and channels the user may use, as in ACL SETUSER:
                        "~cache:* +@read +@write -@dangerous".
                      maxLength: 1024
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: 'users: rules must be words of ACL SETUSER about
                          commands (+get -@dangerous), keys (~cache:*) and channels
                          (&news) with spaces between them; the password belongs in
                          the Secret of passwordSecret, and a user is enabled as long
                          as it is listed'
                        rule: self.matches('^[(]?([-+~%&][^ \t\r\n]+|(?i:(all|reset)(keys|channels|commands|dbs)|nocommands)[)]?|(?i:db=)[^
                          \t\r\n]+|[()])( +[(]?([-+~%&][^ \t\r\n]+|(?i:(all|reset)(keys|channels|commands|dbs)|nocommands)[)]?|(?i:db=)[^
                          \t\r\n]+|[()]))*$')
                  required:
                  - name
                  - rules
                  type: object
                  x-kubernetes-validations:
                  - message: 'users: passwordSecret is missing: name a Secret of this
                      namespace and the key in it that holds the user''s password'
                    rule: self.name == 'default' || has(self.passwordSecret) || has(self.passwordHashSecret)
                  - message: 'users: the password of user default is in the Secret
                      NAME-app: change it there, and leave passwordSecret out; spec.passwordSecret
                      names another Secret for it'
                    rule: self.name != 'default' || !has(self.passwordSecret)
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
            type: object
            x-kubernetes-validations:
            - message: 'durability.mode Quorum needs at least 2 instances: a single
                one has no replica that could hold its writes; mode Auto suits any
                number'
              rule: '!has(self.durability) || !has(self.durability.mode) || self.durability.mode
                != ''Quorum'' || !has(self.instances) || self.instances >= 2'
            - message: 'durability.maxLoss needs at least 2 instances: a single one
                has no replica that could hold its writes'
              rule: '!has(self.durability) || !has(self.durability.maxLoss) || !has(self.instances)
                || self.instances >= 2'
            - message: 'durability.minSyncReplicas must be less than instances: the
                primary is not one of its own replicas'
              rule: '!has(self.durability) || !has(self.durability.minSyncReplicas)
                || !has(self.instances) || self.durability.minSyncReplicas < self.instances'
            - message: 'bootstrap can be set only when the cluster is created: a cluster
                that has data must not be overwritten; create a second cluster for
                the migration'
              rule: '!has(self.bootstrap) || has(oldSelf.bootstrap)'
            - message: 'replication.backlog.disk has no meaning with storage.ephemeral,
                which has no AOF: leave one of them out'
              rule: '!has(self.replication) || !has(self.replication.backlog) || !has(self.replication.backlog.disk)
                || !has(self.storage) || !self.storage.ephemeral'
            - message: 'replication.backlog.disk must be smaller than storage.size:
                it is part of that volume, beside the data'
              rule: '!has(self.replication) || !has(self.replication.backlog) || !has(self.replication.backlog.disk)
                || type(self.replication.backlog.disk) == string && self.replication.backlog.disk.matches(''[eE][+-]?[0-9]{3}'')
                || !isQuantity(string(self.replication.backlog.disk)) || !has(self.storage)
                || !has(self.storage.size) || type(self.storage.size) == string &&
                self.storage.size.matches(''[eE][+-]?[0-9]{3}'') || !isQuantity(string(self.storage.size))
                || quantity(string(self.replication.backlog.disk)).compareTo(quantity(string(self.storage.size)))
                < 0'
            - message: 'durability.fsync has no meaning with storage.ephemeral, which
                has no AOF: leave one of them out'
              rule: '!has(self.durability) || !has(self.durability.fsync) || !has(self.storage)
                || !self.storage.ephemeral'
            - message: 'hibernated cannot be used with storage.ephemeral: the data
                would be deleted with the pods'
              rule: '!has(self.hibernated) || !self.hibernated || !has(self.storage)
                || !self.storage.ephemeral'
            - message: 'standby and bootstrap.replicaOf both name a server to follow:
                remove one of them'
              rule: '!has(self.standby) || !has(self.bootstrap) || !has(self.bootstrap.replicaOf)'
            - message: 'resources.limits.memory must not be above autoscaling.maxMemoryLimit:
                memory starts at the first and grows up to the second'
              rule: '!has(self.autoscaling) || !has(self.resources) || !has(self.resources.limits)
                || !(''memory'' in self.resources.limits) || type(self.resources.limits[''memory''])
                == string && self.resources.limits[''memory''].matches(''[eE][+-]?[0-9]{3}'')
                || !isQuantity(string(self.resources.limits[''memory''])) || type(self.autoscaling.maxMemoryLimit)
                == string && self.autoscaling.maxMemoryLimit.matches(''[eE][+-]?[0-9]{3}'')
                || !isQuantity(string(self.autoscaling.maxMemoryLimit)) || quantity(string(self.resources.limits[''memory''])).compareTo(quantity(string(self.autoscaling.maxMemoryLimit)))
                <= 0'
            - message: 'resources.requests.memory must not be above autoscaling.maxMemoryLimit:
                memory starts at the first and grows up to the second'
              rule: '!has(self.autoscaling) || !has(self.resources) || !has(self.resources.requests)
                || !(''memory'' in self.resources.requests) || type(self.resources.requests[''memory''])
                == string && self.resources.requests[''memory''].matches(''[eE][+-]?[0-9]{3}'')
                || !isQuantity(string(self.resources.requests[''memory''])) || type(self.autoscaling.maxMemoryLimit)
                == string && self.autoscaling.maxMemoryLimit.matches(''[eE][+-]?[0-9]{3}'')
                || !isQuantity(string(self.autoscaling.maxMemoryLimit)) || quantity(string(self.resources.requests[''memory''])).compareTo(quantity(string(self.autoscaling.maxMemoryLimit)))
                <= 0'
            - message: 'config.maxmemory cannot be set beside autoscaling, which raises
                maxmemory as the data grows: remove one of them'
              rule: '!has(self.autoscaling) || !has(self.config) || !(''maxmemory''
                in self.config)'
            - message: 'services.readWrite would serve clients outside Kubernetes
                without TLS: set ''tls: {}'', or allow clear text with ''plaintext:
                Accepted'' in services.readWrite'
              optionalOldSelf: true
              rule: has(self.tls) || self.?services.?readWrite.?type.orValue('ClusterIP')
                == 'ClusterIP' || has(self.services.readWrite.plaintext) || oldSelf.hasValue()
                && !has(oldSelf.value().tls) && oldSelf.value().?services.?readWrite.?type.orValue('ClusterIP')
                == self.services.readWrite.type && !has(oldSelf.value().services.readWrite.plaintext)
            - message: 'services.readOnly would serve clients outside Kubernetes without
                TLS: set ''tls: {}'', or allow clear text with ''plaintext: Accepted''
                in services.readOnly'
              optionalOldSelf: true
              rule: has(self.tls) || self.?services.?readOnly.?type.orValue('ClusterIP')
                == 'ClusterIP' || has(self.services.readOnly.plaintext) || oldSelf.hasValue()
                && !has(oldSelf.value().tls) && oldSelf.value().?services.?readOnly.?type.orValue('ClusterIP')
                == self.services.readOnly.type && !has(oldSelf.value().services.readOnly.plaintext)
            - message: 'services.sentinel would serve clients outside Kubernetes without
                TLS: set ''tls: {}'', or allow clear text with ''plaintext: Accepted''
                in services.sentinel'
              optionalOldSelf: true
              rule: has(self.tls) || self.?services.?sentinel.?type.orValue('ClusterIP')
                == 'ClusterIP' || has(self.services.sentinel.plaintext) || oldSelf.hasValue()
                && !has(oldSelf.value().tls) && oldSelf.value().?services.?sentinel.?type.orValue('ClusterIP')
                == self.services.sentinel.type && !has(oldSelf.value().services.sentinel.plaintext)
          status:
            default: {}
            description: |-
              status is what the operator has decided and seen. A field that is marked "Operator state" is one that
              the operator has stored and relies on. The other fields only report what it has observed.
            properties:
              accepted:
                description: |-
                  accepted is what the operator last found valid. While the spec has a mistake, a lost
                  pod is created from this. Operator state.
                properties:
                  config:
                    additionalProperties:
                      description: |-
                        DirectiveValue is what stands behind a directive's name in the configuration
                        file: one line, several arguments separated by spaces.
                      maxLength: 1024
                      oneOf:
                      - enum:
                        - "yes"
                        - "no"
                      - not:
                          enum:
                          - "yes"
                          - "no"
                          - true
                          - false
                      pattern: ^(?P<must_be_a_single_line>[^\r\n]*)$
                      x-kubernetes-int-or-string: true
                    description: config is spec.config.
                    type: object
                  inheritedMetadata:
                    description: inheritedMetadata is spec.inheritedMetadata.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: annotations of the objects.
                        maxProperties: 64
                        type: object
                      labels:
                        additionalProperties:
                          type: string
                        description: labels of the objects.
                        maxProperties: 64
                        type: object
                    type: object
                  podTemplate:
                    description: podTemplate is spec.podTemplate.
                    properties:
                      metadata:
                        description: metadata of the pods alone. A change is applied
                          in place.
                        properties:
                          annotations:
                            additionalProperties:
                              type: string
                            description: annotations of the objects.
                            maxProperties: 64
                            type: object
                          labels:
                            additionalProperties:
                              type: string
                            description: labels of the objects.
                            maxProperties: 64
                            type: object
                        type: object
                      spec:
                        description: |-
                          spec is a strategic merge patch of the pod's spec, in which the server's container is
                          named "server". It can add env, sidecars, init containers and volumes, and set the service
                          account, security contexts and the grace period. The condition ConfigApplied says when it
                          is refused because it would break a guarantee. A change replaces the pods.
                          With a sidecar, the failover from a killed primary waits for its lease to expire.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                type: object
              access:
                description: access is who may connect to the instances. Operator
                  state.
                type: string
              ancestors:
                description: |-
                  ancestors are the last histories before replicationID, oldest first. Standbys tell by them
                  whether this cluster has failed over or has gone back to older data. Operator state.
                items:
                  description: Ancestor is an earlier history of the cluster's data.
                  properties:
                    id:
                      description: id is its replication ID.
                      type: string
                    reloaded:
                      description: |-
                        reloaded says that the cluster continued with data from a volume or an archive that may have been old. Otherwise
                        it was a failover or a switchover.
                      type: boolean
                    through:
                      description: through is the offset at which the cluster has
                        left it.
                      format: int64
                      type: integer
                  required:
                  - id
                  - through
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              backlog:
                description: backlog is what the operator has grown the backlog to.
                  Operator state.
                properties:
                  diskBytes:
                    description: diskBytes stands in for spec.replication.backlog.disk.
                    format: int64
                    type: integer
                  memoryBytes:
                    description: memoryBytes stands in for spec.replication.backlog.memory,
                      with ephemeral storage.
                    format: int64
                    type: integer
                type: object
              backup:
                description: backup describes the archive; absent without spec.backup.
                properties:
                  archive:
                    description: archive is the ID of this cluster's archive in that
                      location.
                    type: string
                  currentAsOf:
                    description: currentAsOf is the time before which every write
                      can be restored.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  lastBase:
                    description: lastBase is the time of the newest base backup.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  lastDrill:
                    description: lastDrill is when the last restore drill ended.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  lastVerified:
                    description: lastVerified is when the last successful one ended.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  lastWrite:
                    description: lastWrite is the time of the last archived write.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  location:
                    description: location is the URL to give to lockstep-archiver
                      --from.
                    type: string
                  ranges:
                    description: ranges are the newest periods in which any time can
                      be restored, oldest first.
                    items:
                      description: TimeRange is a period.
                      properties:
                        from:
                          description: from is its first moment.
                          format: date-time
                          pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                          type: string
                        to:
                          description: to is its last moment.
                          format: date-time
                          pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                          type: string
                      required:
                      - from
                      - to
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  restoreBytes:
                    description: restoreBytes is the most disk space that a restore
                      has needed since the last successful drill.
                    format: int64
                    type: integer
                  set:
                    description: set is the UID of the LockstepShardSet that the newest
                      base backup names.
                    type: string
                  sizeBase:
                    description: sizeBase is the last status.size.awaitedBase whose
                      base backup is complete.
                    type: string
                  warnings:
                    description: warnings are what to know before a restore, such
                      as an earlier archive of this name.
                    items:
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - archive
                - location
                type: object
              bootstrap:
                description: bootstrap is the progress of a migration; absent if the
                  cluster has had none.
                properties:
                  from:
                    description: from is the server that the data comes from, as host:port.
                    type: string
                  lagBytes:
                    description: |-
                      lagBytes is how many bytes of that server's stream have not arrived here. Absent while it is not known. It is
                      not updated on every change.
                    format: int64
                    type: integer
                  link:
                    description: |-
                      link is the state of the primary's link to that server: connecting, handshake, syncing (a full resync is in
                      progress) or connected. Absent while it is not known, and when the phase is Done.
                    type: string
                  phase:
                    description: phase is Following or Done. Operator state.
                    type: string
                  remark:
                    description: |-
                      remark is what to know about that server after the cutover, or why the last cutover was
                      refused.
                    type: string
                required:
                - phase
                type: object
              conditions:
                description: conditions say what is healthy, what is not, and what
                  to do about it.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              consistency:
                description: consistency is what consistency checks have found; absent
                  before the first.
                properties:
                  cleared:
                    description: cleared are the findings that have ended, and that
                      a volume may still record. Operator state.
                    items:
                      description: ClearedFinding is an exclusion or a dispute that
                        has ended for one volume.
                      properties:
                        check:
                          description: check is the id of the check that had led to
                            the finding.
                          type: string
                        instanceID:
                          description: instanceID is the identity of the data directory.
                          type: string
                      required:
                      - instanceID
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  dispute:
                    description: dispute is set while you have to say which data is
                      right. Operator state.
                    properties:
                      answeredIn:
                        description: answeredIn is the epoch whose primary you have
                          chosen, until a check has judged that choice.
                        format: int64
                        type: integer
                      check:
                        description: check is the id of the check that has confirmed
                          the difference.
                        type: string
                      parties:
                        description: parties are the instances that were compared.
                        items:
                          description: DisputeParty is one instance's part in a dispute.
                          properties:
                            instanceID:
                              description: instanceID is the identity of its data
                                directory.
                              type: string
                            name:
                              description: name of the instance.
                              type: string
                            side:
                              description: side is equal for instances that had the
                                same data.
                              format: int32
                              maximum: 2147483647
                              minimum: -2147483648
                              type: integer
                          required:
                          - instanceID
                          - name
                          - side
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      since:
                        description: since is when the operator has learned of it.
                        format: date-time
                        pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                    required:
                    - check
                    - since
                    type: object
                  last:
                    description: last is the last check that has compared anything.
                    properties:
                      endedAt:
                        description: endedAt is on the operator's clock.
                        format: date-time
                        pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                      epoch:
                        description: epoch in which it ran.
                        format: int64
                        type: integer
                      id:
                        description: id of the check.
                        type: string
                      image:
                        description: image that all instances ran; absent during an
                          update.
                        type: string
                      instances:
                        description: instances has the result of each.
                        items:
                          description: CheckedInstance is one instance's part in a
                            check.
                          properties:
                            instanceID:
                              description: instanceID is the identity of its data
                                directory.
                              type: string
                            message:
                              description: message says why it was not compared.
                              type: string
                            name:
                              description: name of the instance.
                              type: string
                            result:
                              description: |-
                                result is Same, Unconfirmed (it differed once), Different (twice in a row) or NotCompared. Data is compared with
                                the primary's; in a standby, with that of the source's primary. A difference stands until the next comparison.
                              type: string
                          required:
                          - name
                          - result
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      keys:
                        description: keys that the primary has hashed.
                        format: int64
                        type: integer
                      majority:
                        description: |-
                          majority are the instances that had the same data, if they were more than half of all. An instance that has
                          copied its data since all last agreed does not count towards that half.
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      offset:
                        description: offset of the data that was compared, in bytes
                          of the replication stream.
                        format: int64
                        type: integer
                      primary:
                        description: primary is the name of the instance that had
                          that role.
                        type: string
                      time:
                        description: time of the data that was compared, on the clock
                          of the primary that started the check.
                        format: date-time
                        pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                    required:
                    - endedAt
                    - epoch
                    - id
                    - instances
                    - keys
                    - offset
                    - primary
                    - time
                    type: object
                  repairs:
                    description: repairs are the replicas whose data was found to
                      be wrong. Operator state.
                    items:
                      description: ReplicaRepair is a replica whose data differed
                        from that of the primary and a majority in two checks in a
                        row.
                      properties:
                        attempts:
                          description: attempts counts the full resyncs that the operator
                            has ordered.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        check:
                          description: check is the id of the check after which the
                            last full resync was ordered.
                          type: string
                        foundIn:
                          description: foundIn is the id of the check that has led
                            to the exclusion.
                          type: string
                        instanceID:
                          description: instanceID is the identity of its data directory.
                            An instance with a new volume starts afresh.
                          type: string
                        name:
                          description: name of the instance.
                          type: string
                        phase:
                          description: phase is Excluded, Resyncing or Repaired. Before
                            Repaired, the replica serves no reads and is not promoted.
                          type: string
                        recurred:
                          description: 'recurred: it differs again within a week of
                            a repair, so the operator orders no other.'
                          type: boolean
                        since:
                          description: since is when it entered that phase.
                          format: date-time
                          pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                          type: string
                      required:
                      - instanceID
                      - name
                      - phase
                      - since
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  request:
                    description: request answers the annotation lockstep.dev/verify.
                    properties:
                      message:
                        description: message says what it waits for, or why it has
                          failed.
                        type: string
                      phase:
                        description: phase is Waiting, Checking, Done (status.consistency.last
                          has the result) or Failed.
                        type: string
                      value:
                        description: value of the annotation.
                        type: string
                    required:
                    - phase
                    - value
                    type: object
                  retry:
                    description: retry is set while checks end without a result for
                      every instance.
                    properties:
                      at:
                        description: at is the earliest time of the next check, unless
                          you ask for one.
                        format: date-time
                        pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                      check:
                        description: check is the id of the last such check.
                        type: string
                      failures:
                        description: failures is how many there were in a row.
                        format: int32
                        maximum: 2147483647
                        minimum: -2147483648
                        type: integer
                      givenUp:
                        description: givenUp says why the last check has compared
                          nothing; absent when it has compared something.
                        type: string
                    required:
                    - at
                    - check
                    - failures
                    type: object
                  running:
                    description: running is the check in progress.
                    properties:
                      epoch:
                        description: epoch in which it runs.
                        format: int64
                        type: integer
                      id:
                        description: id of the check.
                        type: string
                      percent:
                        description: percent of the keys that the slowest instance
                          has hashed, in steps of 10. Only for a check that you have
                          asked for.
                        format: int32
                        maximum: 2147483647
                        minimum: -2147483648
                        type: integer
                      startedAt:
                        description: startedAt is on the operator's clock.
                        format: date-time
                        pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                    required:
                    - epoch
                    - id
                    - startedAt
                    type: object
                type: object
              copies:
                description: copies is how many instances have each write by the time
                  that it is acknowledged.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              diskWindow:
                description: |-
                  diskWindow is like window, with the AOF on the primary's disk, which goes further back. Absent while it is not
                  known, or when there is none.
                type: string
              diskWindowBytes:
                description: |-
                  diskWindowBytes is how much of the replication stream the primary's disk keeps. Absent while it is not known, or
                  when there is none. It is not updated on every change.
                format: int64
                type: integer
              epoch:
                description: |-
                  epoch is the highest epoch that was decided for this cluster. It only
                  grows; 0 means that there has been no election yet. Operator state.
                format: int64
                minimum: 0
                type: integer
              evictionsBlocked:
                description: |-
                  evictionsBlocked is true while the cluster cannot spare any one of its instances, as when a replica lags or is
                  down. The disruption budget then allows no eviction, except of one pod that can be spared. Operator state.
                type: boolean
              failover:
                description: |-
                  failover is the change of primary in progress; absent when there is none. An operator that takes over continues
                  from it. Operator state.
                properties:
                  acknowledgedWritesKept:
                    description: 'acknowledgedWritesKept: the candidate holds every
                      acknowledged write, by the quorum.'
                    type: boolean
                  candidate:
                    description: candidate is the name of the new primary, once it
                      is committed.
                    type: string
                  candidateInstanceID:
                    description: candidateInstanceID is the identity of the new primary.
                    type: string
                  candidateOffset:
                    description: candidateOffset is the candidate's offset when it
                      was chosen, in bytes.
                    format: int64
                    type: integer
                  electedByConsent:
                    description: |-
                      electedByConsent: the last committed primary, which has not taken the role, was elected after a
                      person had accepted a loss. Its data then proves nothing about the acknowledged writes.
                    type: boolean
                  epoch:
                    description: epoch that the change takes place in; equal to status.epoch.
                    format: int64
                    minimum: 1
                    type: integer
                  from:
                    description: from is the name of the old primary; empty at a bootstrap.
                    type: string
                  fromBootID:
                    description: fromBootID is the process that was the old primary.
                    type: string
                  fromEnded:
                    description: |-
                      fromEnded says how the operator knows that this process has exited, so that it need not wait out the lease.
                      Absent while it does not know.
                    type: string
                  fromEpoch:
                    description: fromEpoch is the epoch in which the old primary was
                      committed.
                    format: int64
                    type: integer
                  fromInstanceID:
                    description: fromInstanceID is the identity of the old primary.
                    type: string
                  fromLeaseMillis:
                    description: |-
                      fromLeaseMillis is the longest lease that the old primary can have, in milliseconds. A
                      shorter one in the spec does not reach it any more.
                    format: int64
                    type: integer
                  fromOffset:
                    description: |-
                      fromOffset is the offset of the old primary's last write that the operator
                      knew of, in bytes. Absent when it knew none.
                    format: int64
                    type: integer
                  fromOffsetLimit:
                    description: |-
                      fromOffsetLimit is an upper bound of the offset that the old primary can have
                      reached, in bytes: fromOffset plus what it can have written since. Absent
                      when its write rate was not known.
                    format: int64
                    type: integer
                  fromReplicationID:
                    description: fromReplicationID is the history that a candidate
                      must share.
                    type: string
                  keepOffset:
                    description: |-
                      keepOffset is the last write of a planned move, in bytes. If the successor fails before it
                      leads, the next one must have that write too. Absent when the change was not planned.
                    format: int64
                    type: integer
                  lostBefore:
                    description: |-
                      lostBefore is the known loss, in bytes, of changes of primary that were
                      unfinished when this one began. Absent when there were none.
                    format: int64
                    type: integer
                  lostBeforeLimit:
                    description: lostBeforeLimit is an upper bound of the same. Absent
                      when there is none.
                    format: int64
                    type: integer
                  lostBeforeUnknown:
                    description: 'lostBeforeUnknown: there was such a change, and
                      its loss is not known.'
                    type: boolean
                  lostSince:
                    description: lostSince is as in the report of a failover.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}\.[0-9]{6}(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  millisLost:
                    description: millisLost is as in the report of a failover.
                    format: int64
                    type: integer
                  phase:
                    description: phase is how far it has come.
                    type: string
                  reason:
                    description: reason of the change.
                    type: string
                  startedAt:
                    description: |-
                      startedAt is when the old primary became suspect, or when the planned
                      change began.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}\.[0-9]{6}(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  steps:
                    description: steps are the times at which steps were completed.
                    properties:
                      committedMillis:
                        description: 'committedMillis: the new primary was stored
                          in the status.'
                        format: int64
                        type: integer
                      confirmedMillis:
                        description: 'confirmedMillis: the loss was confirmed by the
                          primary''s silence and by its replicas.'
                        format: int64
                        type: integer
                      electedMillis:
                        description: 'electedMillis: the new epoch was stored in the
                          status.'
                        format: int64
                        type: integer
                      fencedMillis:
                        description: 'fencedMillis: enough instances were fenced.'
                        format: int64
                        type: integer
                      leaseEndedMillis:
                        description: 'leaseEndedMillis: the old primary''s lease had
                          run out, or was void.'
                        format: int64
                        type: integer
                      promotedMillis:
                        description: 'promotedMillis: the new primary accepts writes.'
                        format: int64
                        type: integer
                      routedMillis:
                        description: 'routedMillis: the service of the primary points
                          at it.'
                        format: int64
                        type: integer
                    type: object
                  target:
                    description: |-
                      target is the instance that a planned change wants as the new primary; at a
                      bootstrap, the one whose data contains that of the others.
                    type: string
                required:
                - epoch
                - phase
                - reason
                - startedAt
                type: object
              hibernated:
                description: |-
                  hibernated is true from the beginning of a hibernation until the last primary is back.
                  No primary is elected meanwhile. Operator state.
                type: boolean
              imageWithoutAOF:
                description: imageWithoutAOF is no longer set, and has no effect.
                type: string
              instances:
                description: instances is the number of instances that exist.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              lagBytes:
                description: |-
                  lagBytes is how many bytes the slowest replica has not yet acknowledged. Absent while it is not known. It is not
                  updated on every change.
                format: int64
                type: integer
              lastFailover:
                description: lastFailover reports the last completed change of primary.
                properties:
                  acknowledgedWritesKept:
                    description: |-
                      acknowledgedWritesKept: the quorum proves that the new primary holds every acknowledged
                      write, so bytesLost counts only writes that no client was told had succeeded.
                    type: boolean
                  bytesLost:
                    description: |-
                      bytesLost is how many bytes of the replication stream the old primary is known
                      to have had and the new one does not hold. The operator computes it from
                      positions that it has seen. Heartbeats behind the last write do not count. Absent when it has seen none, which does not mean
                      that nothing was lost.
                    format: int64
                    type: integer
                  bytesLostExplanation:
                    description: bytesLostExplanation says how both were obtained,
                      or why they are not known.
                    type: string
                  bytesLostLimit:
                    description: |-
                      bytesLostLimit is an upper bound: bytesLost plus what the old primary can have
                      written after it was last heard, at the highest rate of the last seconds. Absent
                      when no bound is known.
                    format: int64
                    type: integer
                  completedAt:
                    description: completedAt is when the service pointed at the new
                      primary, which accepted writes.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}\.[0-9]{6}(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  epoch:
                    description: epoch that the change took place in.
                    format: int64
                    type: integer
                  from:
                    description: from is the name of the old primary; empty at a bootstrap.
                    type: string
                  fromBootID:
                    description: |-
                      fromBootID is the process that was the old primary. If it comes back, the
                      operator corrects bytesLost by what it really had.
                    type: string
                  lostSince:
                    description: |-
                      lostSince is from when on writes can be lost, by the old primary's clock. The new primary has all
                      earlier ones. Absent when that is not known.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}\.[0-9]{6}(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  millisLost:
                    description: |-
                      millisLost is the span of time in which the writes of bytesLost were made, in milliseconds from
                      lostSince. Absent when no write is known to be lost, or the span is not known.
                    format: int64
                    type: integer
                  reason:
                    description: reason of the change.
                    type: string
                  startedAt:
                    description: |-
                      startedAt is when the old primary became suspect, or when the planned
                      change began.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}\.[0-9]{6}(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  steps:
                    description: steps are the times at which steps were completed.
                    properties:
                      committedMillis:
                        description: 'committedMillis: the new primary was stored
                          in the status.'
                        format: int64
                        type: integer
                      confirmedMillis:
                        description: 'confirmedMillis: the loss was confirmed by the
                          primary''s silence and by its replicas.'
                        format: int64
                        type: integer
                      electedMillis:
                        description: 'electedMillis: the new epoch was stored in the
                          status.'
                        format: int64
                        type: integer
                      fencedMillis:
                        description: 'fencedMillis: enough instances were fenced.'
                        format: int64
                        type: integer
                      leaseEndedMillis:
                        description: 'leaseEndedMillis: the old primary''s lease had
                          run out, or was void.'
                        format: int64
                        type: integer
                      promotedMillis:
                        description: 'promotedMillis: the new primary accepts writes.'
                        format: int64
                        type: integer
                      routedMillis:
                        description: 'routedMillis: the service of the primary points
                          at it.'
                        format: int64
                        type: integer
                    type: object
                  to:
                    description: to is the name of the new primary.
                    type: string
                required:
                - completedAt
                - epoch
                - reason
                - startedAt
                - to
                type: object
              leaseMillis:
                description: |-
                  leaseMillis is the longest lease that the primary can have, in milliseconds. The
                  primary learns of a longer one after it is stored here, of a shorter one before. So an
                  operator that cannot reach the primary knows how long to wait, whatever has become of the
                  spec since. Absent when an older operator has chosen the primary. Operator state.
                format: int64
                type: integer
              lossBound:
                description: |-
                  lossBound takes the place of syncReplicas under durability.maxLoss. It is never stronger than what
                  the primary keeps to. Absent when no bound is in force. Operator state.
                properties:
                  maxLoss:
                    description: maxLoss is the longest span of acknowledged writes
                      that fewer voters may hold.
                    maxLength: 32
                    pattern: ^([0-9]+([.][0-9]+)?(ms|s|m|h))+$
                    type: string
                  replicas:
                    description: |-
                      replicas is how many voters besides the primary hold each acknowledged write, except those within
                      maxLoss. An election that lacks more voters than that could lose more.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                required:
                - maxLoss
                - replicas
                type: object
              members:
                description: members are the instances as they were last seen, ordered
                  by name.
                items:
                  description: Member is one instance as the operator last saw it.
                  properties:
                    epoch:
                      description: |-
                        epoch is the highest epoch that the instance has stored. Absent while it
                        is not known.
                      format: int64
                      type: integer
                    instanceID:
                      description: instanceID is the identity of its data directory,
                        40 hex digits.
                      type: string
                    lagBytes:
                      description: |-
                        lagBytes is how far it is behind the primary, in bytes. Absent on the primary, and while it is not known. It is
                        not updated on every change.
                      format: int64
                      type: integer
                    message:
                      description: message says what is wrong with the instance; absent
                        when nothing is.
                      type: string
                    name:
                      description: name of the instance and of its pod.
                      type: string
                    node:
                      description: node that its pod runs on.
                      type: string
                    offset:
                      description: offset is its replication offset in bytes. Absent
                        while it is not known. It is not updated on every change.
                      format: int64
                      type: integer
                    replicationID:
                      description: replicationID is the history that its data belongs
                        to.
                      type: string
                    role:
                      description: role that the instance itself reports; Unknown
                        when it cannot be reached.
                      type: string
                    savedTail:
                      description: |-
                        savedTail is the file in its data directory with writes that it had accepted as a primary and that its successor
                        did not have. Absent when there are none.
                      type: string
                    setAside:
                      description: setAside is data that a full resync has replaced,
                        and that the new data may lack. It is kept for a week.
                      properties:
                        bytes:
                          description: bytes is its size.
                          format: int64
                          type: integer
                        file:
                          description: file is its path within the data directory.
                          type: string
                        gaveWay:
                          description: gaveWay says that it was removed before its
                            week was over, because the volume needed the space.
                          type: boolean
                        time:
                          description: time at which it was made.
                          format: date-time
                          pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                          type: string
                      required:
                      - bytes
                      - file
                      - time
                      type: object
                    state:
                      description: state of the instance, in one word.
                      type: string
                    window:
                      description: |-
                        window is how much time this instance's backlog covers, at the current write rate. Absent while it is not known.
                        It is not updated on every change.
                      type: string
                  required:
                  - name
                  - role
                  - state
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              memory:
                description: memory is how full the primary is. Refreshed sparingly,
                  and kept while there is no primary.
                properties:
                  limitBytes:
                    description: limitBytes is the memory limit of the pod; absent
                      when there is none.
                    format: int64
                    type: integer
                  maxBytes:
                    description: maxBytes is maxmemory; absent when there is none.
                    format: int64
                    type: integer
                  usage:
                    description: usage is for display, such as "140Mi/262Mi".
                    type: string
                  usedBytes:
                    description: usedBytes is the memory that counts against maxmemory.
                    format: int64
                    type: integer
                type: object
              memoryPlan:
                description: memoryPlan is the one in force. A cluster that Lockstep
                  0.2 or earlier has created has none, and is Buffered. Operator state.
                enum:
                - Dense
                - Buffered
                type: string
              observedGeneration:
                default: -1
                description: |-
                  observedGeneration is the generation of the spec that this status describes;
                  -1 until the operator has reported.
                format: int64
                type: integer
              operator:
                description: |-
                  operator is the installation of the operator that manages the cluster, as NAMESPACE/NAME of its lock. Other
                  installations leave the cluster alone until this one has been silent for three minutes. Operator state.
                type: string
              operatorSeenAt:
                description: |-
                  operatorSeenAt is when that installation last reported that it is running,
                  about once a minute.
                format: date-time
                pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                type: string
              phase:
                description: phase sums the conditions up in one word, for display.
                  Every reconcile derives it, and nothing reads it back.
                type: string
              previousReplicationID:
                description: |-
                  previousReplicationID is the history that the primary has taken over, through
                  byte number previousValidThrough. An instance that has not yet learned the
                  primary's own history may take over if its data belongs to this one and ends
                  no later. Operator state.
                type: string
              previousValidThrough:
                description: previousValidThrough is where the primary took over,
                  in bytes of the stream.
                format: int64
                type: integer
              primary:
                description: |-
                  primary is the name of the instance that was committed as the primary of the epoch; empty while an election is
                  in progress. Operator state.
                type: string
              primaryBootID:
                description: |-
                  primaryBootID is the process that was committed. When another one answers
                  from the same data directory, the committed one has ended, and with it the
                  role. Operator state.
                type: string
              primaryInstanceID:
                description: |-
                  primaryInstanceID is the identity of the primary's data directory. An
                  instance of the same name with another ID (because its volume was lost)
                  is not the primary. Operator state.
                type: string
              problems:
                description: |-
                  problems has the deadlines after which problems that may resolve on their own set the condition Stalled.
                  Operator state.
                items:
                  description: ProblemStatus records from when on a problem sets the
                    condition Stalled.
                  properties:
                    goneAt:
                      description: goneAt is when the problem disappeared. A problem
                        that returns within two minutes keeps its stallsAt.
                      format: date-time
                      pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                    observedGeneration:
                      description: observedGeneration is the generation of the spec
                        with which the problem was last seen.
                      format: int64
                      type: integer
                    reason:
                      description: reason is the reason that the conditions give for
                        the problem.
                      type: string
                    stallsAt:
                      description: stallsAt is when the operator stops expecting the
                        problem to pass.
                      format: date-time
                      pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                  required:
                  - observedGeneration
                  - reason
                  - stallsAt
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - reason
                x-kubernetes-list-type: map
              readyInstances:
                description: |-
                  readyInstances is the number of instances that serve clients: the primary, and replicas that are loaded,
                  connected to it and not too far behind.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              recovery:
                description: |-
                  recovery is the last restore from an archive, or the last loss of all data. Operator state
                  while its phase is Restoring.
                properties:
                  archive:
                    description: archive is the ID of the archive that was restored.
                    type: string
                  asOf:
                    description: asOf is the time of the restored state.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  completedAt:
                    description: completedAt is when the instance was chosen as the
                      primary.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  epoch:
                    description: epoch is that of the last primary before the loss;
                      0 for a restore before the first primary.
                    format: int64
                    type: integer
                  evictedKeys:
                    description: evictedKeys is how many keys it evicted in the following
                      minute.
                    format: int64
                    type: integer
                  instance:
                    description: instance is the one that restores. The others copy
                      from it.
                    type: string
                  keys:
                    description: keys is how many keys it had then.
                    format: int64
                    type: integer
                  message:
                    description: message says what was restored and what is lost.
                    type: string
                  phase:
                    description: phase is Restoring, Restored, StartedEmpty or ArchiveAhead.
                    type: string
                  setsAside:
                    description: setsAside says that the restoring instance has such
                      a volume, and moves its data into a directory there.
                    type: boolean
                  staleHistory:
                    description: staleHistory is the replication ID of that volume,
                      if an earlier cluster has left it.
                    type: string
                  staleOffset:
                    description: staleOffset is the replication offset of the most
                      complete volume that is left, during a restore; absent if none
                      has data.
                    format: int64
                    type: integer
                  warnings:
                    description: warnings name what the restore passed over, an archive
                      of another namespace, or too little memory.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - epoch
                - instance
                - phase
                type: object
              replicationID:
                description: |-
                  replicationID is the replication ID of the primary, 40 hex digits; empty from
                  the commitment of a primary until it has begun its own history. Replicas
                  learn of the primary only after this is stored. Operator state.
                type: string
              selector:
                description: |-
                  selector selects the cluster's pods, in the form that the scale
                  sub-resource asks for.
                type: string
              size:
                description: |-
                  size is the memory and the volumes that the operator has decided on; absent while they are
                  as the spec states them. Operator state.
                properties:
                  awaitedBase:
                    description: awaitedBase identifies the base backup that has to
                      be taken before a lower limit applies.
                    type: string
                  fallbackUntil:
                    description: fallbackUntil is set only by release 0.6.0, and has
                      no effect since.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  held:
                    description: |-
                      held is true while the spec asks for a lower limit than the data is known to fit. Pods
                      keep targetBytes, or stay without a limit if that is absent.
                    type: boolean
                  lastOOMKill:
                    description: lastOOMKill is the time of the latest OOM kill that
                      targetBytes accounts for.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  memoryBound:
                    description: memoryBound is the largest memory limit that the
                      API server was last found to allow.
                    properties:
                      bytes:
                        description: bytes is the size.
                        format: int64
                        type: integer
                      cause:
                        description: cause is the API server's reason.
                        type: string
                    required:
                    - bytes
                    - cause
                    type: object
                  nextOutageAt:
                    description: nextOutageAt is when the operator may try again after
                      an outage that did not help.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  outage:
                    description: outage is the one instance that the operator stops
                      so that its volume can be expanded.
                    properties:
                      instance:
                        description: instance is its name.
                        type: string
                      reason:
                        description: 'reason is ExpandVolume: its volume expands only
                          while no pod uses it.'
                        type: string
                      since:
                        description: since is when the outage was decided.
                        format: date-time
                        pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                    required:
                    - instance
                    - reason
                    - since
                    type: object
                  reachedBytes:
                    description: |-
                      reachedBytes is the limit that all running instances and their volumes can hold. maxmemory
                      follows it, and new pods start with it. Absent without spec.autoscaling.
                    format: int64
                    type: integer
                  restoreBytes:
                    description: restoreBytes is the limit that new pods start with
                      while a restore needs more than reachedBytes.
                    format: int64
                    type: integer
                  targetBytes:
                    description: targetBytes is the limit to which running pods are
                      resized. It falls only when the spec changes.
                    format: int64
                    type: integer
                  volumeBound:
                    description: volumeBound is the same for the size of the volume
                      claims.
                    properties:
                      bytes:
                        description: bytes is the size.
                        format: int64
                        type: integer
                      cause:
                        description: cause is the API server's reason.
                        type: string
                    required:
                    - bytes
                    - cause
                    type: object
                  volumeBytes:
                    description: volumeBytes is the size of the volumes, if they are
                      larger than spec.storage.size.
                    format: int64
                    type: integer
                type: object
              slotFloor:
                description: |-
                  slotFloor is the last record of a shard's slot ledger that its set has relied on. An instance
                  that lacks it is not elected, or serves no slot. With -1 all lack it. Operator state.
                format: int64
                type: integer
              spreading:
                description: |-
                  spreading is the last attempt to move a replica away from a node or zone that has too many instances. It keeps the operator
                  from repeating a move that did not help. Absent once the instances are better spread. Operator state.
                properties:
                  attempts:
                    description: attempts counts this attempt and those right before
                      it that did not help.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  podUID:
                    description: podUID is the pod that is deleted.
                    type: string
                  sharing:
                    description: sharing is how many pairs of instances shared a node,
                      plus how many shared a zone. The move has helped if there are
                      fewer now.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  time:
                    description: time is when the attempt began.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  vacancies:
                    description: vacancies is a hash of the names of the nodes that
                      would have been better.
                    type: string
                required:
                - attempts
                - podUID
                - sharing
                - time
                - vacancies
                type: object
              staleBelowOffset:
                description: |-
                  staleBelowOffset is set while replicas lack writes that are more than 10 s old, and during a failover.
                  An instance below this offset is not promoted while the primary may be coming back. Operator state.
                format: int64
                type: integer
              standby:
                description: standby is absent on a cluster that has never been one.
                properties:
                  currentAsOf:
                    description: |-
                      currentAsOf is the time before which every write of the source is here. Absent while it is not known. It is not
                      updated on every change.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  lagBytes:
                    description: lagBytes is how much of the stream the source is
                      known to have and this cluster lacks.
                    format: int64
                    type: integer
                  lagSeconds:
                    description: lagSeconds is the age of currentAsOf. It grows while
                      the source is unreachable.
                    format: int64
                    type: integer
                  message:
                    description: message says what a promotion waits for, or what
                      it has lost.
                    type: string
                  phase:
                    description: phase is Waiting, Following or Promoted. Operator
                      state.
                    type: string
                  promotion:
                    description: 'promotion is how the cluster was promoted: Planned
                      or Forced.'
                    type: string
                  source:
                    description: source is the cluster that is followed, as host:port.
                    type: string
                required:
                - phase
                - source
                type: object
              syncReplicas:
                description: |-
                  syncReplicas is how many voters besides the primary hold each acknowledged write. An
                  election that lacks more voters than that could lose one. It is never more than the
                  primary keeps to: the primary learns of a larger number before it is stored here, of a
                  smaller one after. 0: nothing is promised. Operator state.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              syncTarget:
                description: |-
                  syncTarget is what mode Auto has chosen for syncReplicas, by the replicas that are in reach. Absent while that
                  mode is not in force. Operator state.
                properties:
                  replicas:
                    description: replicas is how many replicas each write is to wait
                      for. With 0, writes wait for the primary's own sync.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  since:
                    description: since is when that number was chosen.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                required:
                - replicas
                - since
                type: object
              version:
                description: version of the server that the primary runs.
                type: string
              voters:
                description: |-
                  voters are the names of the instances whose majority keeps the primary's
                  lease alive and revokes it. It changes by one instance at a time. The primary
                  learns of an addition before it is stored here, and of a removal after: so
                  this list is never the longer one, and a majority computed from it is never
                  too large. Operator state.
                items:
                  type: string
                maxItems: 9
                type: array
                x-kubernetes-list-type: set
              window:
                description: |-
                  window is how long a replica may be disconnected and still resync partially from the primary's memory, at the
                  current write rate ("4m10s"; "unlimited" when nothing is being written). Absent while it is not known. It is not
                  updated on every change.
                type: string
              windowBytes:
                description: |-
                  windowBytes is how much of the replication stream the primary's memory keeps.
                  Absent while it is not known.
                format: int64
                type: integer
            type: object
            x-kubernetes-map-type: atomic
        type: object
        x-kubernetes-validations:
        - message: 'metadata.name must have 50 characters or fewer: the names of pods
            and services are made from it'
          rule: size(self.metadata.name) <= 50
        - message: 'metadata.name must begin with a letter and hold only lower case
            letters, digits and ''-'': the names of services are made from it'
          rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
        - message: 'bootstrap.recovery.claimName is a volume of this cluster itself,
            which is never overwritten: name a copy of it or give the new cluster
            another name; to continue with everything that is on its volumes, leave
            bootstrap out'
          rule: '!has(self.spec.bootstrap) || !has(self.spec.bootstrap.recovery) ||
            !has(self.spec.bootstrap.recovery.claimName) || !self.spec.bootstrap.recovery.claimName.matches(''-[1-9]-data$'')
            || self.spec.bootstrap.recovery.claimName.substring(0, size(self.spec.bootstrap.recovery.claimName)
            - 7) != self.metadata.name'
        - message: 'bootstrap.snapshot.claimName is a volume of this cluster itself,
            which is never overwritten: name a copy of it or give the new cluster
            another name; to continue with everything that is on its volumes, leave
            bootstrap out'
          rule: '!has(self.spec.bootstrap) || !has(self.spec.bootstrap.snapshot) ||
            !self.spec.bootstrap.snapshot.claimName.matches(''-[1-9]-data$'') || self.spec.bootstrap.snapshot.claimName.substring(0,
            size(self.spec.bootstrap.snapshot.claimName) - 7) != self.metadata.name'
        - message: 'status.epoch only grows: with an older one, one epoch could get
            two primaries'
          rule: '!has(oldSelf.status) || !has(oldSelf.status.epoch) || (has(self.status)
            && has(self.status.epoch) && self.status.epoch >= oldSelf.status.epoch)'
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: .status.selector
        specReplicasPath: .spec.instances
        statusReplicasPath: .status.instances
      status: {}
