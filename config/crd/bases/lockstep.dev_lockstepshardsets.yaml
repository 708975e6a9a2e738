---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: lockstepshardsets.lockstep.dev
spec:
  group: lockstep.dev
  names:
    categories:
    - all
    kind: LockstepShardSet
    listKind: LockstepShardSetList
    plural: lockstepshardsets
    shortNames:
    - lss
    singular: lockstepshardset
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.shards
      name: Desired
      type: integer
    - jsonPath: .status.currentShards
      name: Shards
      type: integer
    - jsonPath: .status.readyShards
      name: Ready
      type: integer
    - jsonPath: .status.phase
      name: Status
      type: string
    - jsonPath: .status.move.slots
      name: Moving
      type: string
    - jsonPath: .status.conditions[?(@.type=="BackupCurrent")].reason
      name: Backup
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: LockstepShardSet spreads one keyspace over several LockstepClusters,
          its shards. Clients see a Redis Cluster.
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
            description: spec is the desired state.
            properties:
              adopt:
                description: |-
                  adopt is a running LockstepCluster of this namespace that becomes the first shard, with its
                  data, pods, passwords and CA. Its spec must equal the template, and its annotation lockstep.dev/adopt-by
                  must name this set. An adoption cannot be undone.
                maxLength: 50
                pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                type: string
              announce:
                description: |-
                  announce is the address at which all clients reach a shard's Service NAME-rw, such as
                  "{shard}.db.example.com:6379". Replicas are not announced then. The default is that Service's name.
                maxLength: 200
                type: string
                x-kubernetes-validations:
                - message: announce must be a host name with {shard} in it, and a
                    port, such as {shard}.db.example.com:6379
                  rule: self.matches('^([a-z0-9][-a-z0-9.]*)?[{]shard[}]([-a-z0-9.]*[a-z0-9])?:[1-9][0-9]{0,4}$')
                    && int(self.split(':')[1]) <= 65535
              announceDelay:
                description: |-
                  announceDelay is how long a new shard waits for its first slots after its announced address was provisioned, so
                  that load balancers and DNS are ready. The default is 5m for a Service of type LoadBalancer, and otherwise 0s.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: announceDelay must be a duration between 0s and 24h
                  rule: self.matches('^([0-9]+(s|m|h))+$') && duration(self) <= duration('24h')
              clusterDomain:
                description: |-
                  clusterDomain is the DNS domain of this Kubernetes, usually "cluster.local". Clients are then redirected to
                  fully qualified names. If unset, the names end in ".svc", and need the pod's search path.
                maxLength: 64
                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                type: string
              crossSlot:
                default: Refuse
                description: |-
                  crossSlot says what happens to commands with keys of several slots. Refuse answers CROSSSLOT.
                  Count, for a set of one shard, runs them and counts them in a metric.
                enum:
                - Refuse
                - Count
                type: string
              paused:
                description: paused keeps the operator from beginning moves and deleting
                  shards. A move that is in progress is finished.
                type: boolean
              redirectPeriod:
                description: redirectPeriod is how long an emptied shard redirects
                  clients before it is deleted. The default is 5m.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: redirectPeriod must be a duration between 1s and 168h
                  rule: self.matches('^([0-9]+(s|m|h))+$') && duration(self) >= duration('1s')
                    && duration(self) <= duration('168h')
              shards:
                description: shards is the number of shards that serve slots. A change
                  moves slots while clients continue.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
                x-kubernetes-validations:
                - message: shards must be between 1 and 256; to stop all pods, set
                    template.hibernated
                  rule: self >= 1 && self <= 256
              template:
                default: {}
                description: |-
                  template is the spec of each shard, as in a LockstepCluster. A change reaches one shard after the other, but
                  users, passwords, hibernated and paused reach all shards simultaneously. In the annotations of services, {shard}
                  stands for the shard's name.
                properties:
                  access:
                    enum:
                    - Closed
                    - Open
                    type: string
                  autoscaling:
                    properties:
                      maxMemoryLimit:
                        anyOf:
                        - type: integer
                        - type: string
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
                    properties:
                      caSecret:
                        properties:
                          key:
                            type: string
                          name:
                            default: ""
                            type: string
                          optional:
                            type: boolean
                        required:
                        - key
                        type: object
                        x-kubernetes-map-type: atomic
                      credentialsSecret:
                        properties:
                          name:
                            default: ""
                            type: string
                        type: object
                        x-kubernetes-map-type: atomic
                      destination:
                        maxLength: 1024
                        type: string
                        x-kubernetes-validations:
                        - message: must be a URL such as s3://BUCKET/PREFIX, gs://BUCKET/PREFIX
                            or azblob://CONTAINER/PREFIX; keys belong in credentialsSecret
                          rule: 'self.matches(''^(s3|gs|azblob)://[A-Za-z0-9._-]+([/?][^
                            #]*)?$'')'
                      drillSchedule:
                        maxLength: 128
                        type: string
                        x-kubernetes-validations:
                        - message: backup.drillSchedule must be five cron fields such
                            as '0 4 * * *', or @daily, or '@every 6h', or Never
                          rule: self.matches('^(Never|@[a-z]+|@every [0-9hms]+|[^
                            ]+( +[^ ]+){4})$')
                      encryption:
                        properties:
                          algorithm:
                            enum:
                            - AES256
                            - aws:kms
                            - aws:kms:dsse
                            type: string
                          key:
                            maxLength: 1024
                            type: string
                        type: object
                      interval:
                        maxLength: 32
                        type: string
                        x-kubernetes-validations:
                        - message: backup.interval must be a duration between 1s and
                            5m
                          rule: self.matches('^([0-9]+(s|m))+$') && duration(self)
                            >= duration('1s') && duration(self) <= duration('5m')
                      plaintext:
                        enum:
                        - Accepted
                        type: string
                      podLabels:
                        additionalProperties:
                          maxLength: 63
                          type: string
                        maxProperties: 16
                        type: object
                      resources:
                        properties:
                          claims:
                            items:
                              properties:
                                name:
                                  type: string
                                request:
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
                            type: object
                          requests:
                            additionalProperties:
                              anyOf:
                              - type: integer
                              - type: string
                              maxLength: 64
                              pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$
                              x-kubernetes-int-or-string: true
                            type: object
                        type: object
                        x-kubernetes-validations:
                        - message: 'backup.resources.limits.memory must be at least
                            16Mi: write 512Mi, because 512m is half a byte and 512
                            is 512 bytes'
                          optionalOldSelf: true
                          rule: '!has(self.limits) || !(''memory'' in self.limits)
                            || type(self.limits[''memory'']) == string && self.limits[''memory''].matches(''[eE][+-]?[0-9]{3}'')
                            || !isQuantity(string(self.limits[''memory''])) || quantity(string(self.limits[''memory''])).compareTo(quantity(''0''))
                            == 0 || quantity(string(self.limits[''memory''])).compareTo(quantity(''16Mi''))
                            >= 0 || oldSelf.hasValue() && has(oldSelf.value().limits)
                            && ''memory'' in oldSelf.value().limits && oldSelf.value().limits[''memory'']
                            == self.limits[''memory'']'
                        - message: 'backup.resources.requests.memory must be at least
                            1M: write 512Mi, because 512m is half a byte and 512 is
                            512 bytes'
                          optionalOldSelf: true
                          rule: '!has(self.requests) || !(''memory'' in self.requests)
                            || type(self.requests[''memory'']) == string && self.requests[''memory''].matches(''[eE][+-]?[0-9]{3}'')
                            || !isQuantity(string(self.requests[''memory''])) || quantity(string(self.requests[''memory''])).compareTo(quantity(''0''))
                            == 0 || quantity(string(self.requests[''memory''])).compareTo(quantity(''1M''))
                            >= 0 || oldSelf.hasValue() && has(oldSelf.value().requests)
                            && ''memory'' in oldSelf.value().requests && oldSelf.value().requests[''memory'']
                            == self.requests[''memory'']'
                      retention:
                        maxLength: 8
                        type: string
                        x-kubernetes-validations:
                        - message: backup.retention must be days or hours, such as
                            30d or 36h
                          rule: self.matches('^[0-9]{1,4}[dh]$')
                      schedule:
                        maxLength: 128
                        type: string
                        x-kubernetes-validations:
                        - message: backup.schedule must be five cron fields such as
                            '0 3 * * *', or @daily, or '@every 6h'
                          rule: self.matches('^(@[a-z]+|@every [0-9hms]+|[^ ]+( +[^
                            ]+){4})$')
                      scratchClassName:
                        maxLength: 253
                        type: string
                      serviceAccountName:
                        maxLength: 253
                        type: string
                    required:
                    - destination
                    type: object
                    x-kubernetes-validations:
                    - message: 'the endpoint of destination has no TLS, and may be
                        outside Kubernetes: use https:// or a Service''s name (NAME.NAMESPACE.svc),
                        or allow clear text with ''plaintext: Accepted'' in backup'
                      optionalOldSelf: true
                      rule: has(self.plaintext) || !self.destination.contains('endpoint=')
                        || self.destination.matches('[?&]endpoint=(https|http(://|%3A%2F%2F)([a-z][-a-z0-9]*|[-a-z0-9.]+[.]svc([.]cluster[.]local)?[.]?|127([.][0-9]+){3})((:|%3A)[0-9]+)?(/|%2F|&|$))')
                        || oldSelf.hasValue() && oldSelf.value().destination == self.destination
                        && !has(oldSelf.value().plaintext)
                  bootstrap:
                    properties:
                      discardHistory:
                        pattern: ^[0-9a-f]{40}$
                        type: string
                      recovery:
                        properties:
                          archive:
                            properties:
                              caSecret:
                                properties:
                                  key:
                                    type: string
                                  name:
                                    default: ""
                                    type: string
                                  optional:
                                    type: boolean
                                required:
                                - key
                                type: object
                                x-kubernetes-map-type: atomic
                              clusterName:
                                maxLength: 50
                                pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                                type: string
                              credentialsSecret:
                                properties:
                                  name:
                                    default: ""
                                    type: string
                                type: object
                                x-kubernetes-map-type: atomic
                              history:
                                pattern: ^(newest|[0-9a-f]{1,40})$
                                type: string
                              id:
                                maxLength: 128
                                type: string
                              ifEmpty:
                                enum:
                                - Fail
                                - Create
                                type: string
                              plaintext:
                                enum:
                                - Accepted
                                type: string
                              podLabels:
                                additionalProperties:
                                  maxLength: 63
                                  type: string
                                maxProperties: 16
                                type: object
                              serviceAccountName:
                                maxLength: 253
                                type: string
                              source:
                                maxLength: 1024
                                type: string
                                x-kubernetes-validations:
                                - message: must be a URL such as s3://BUCKET/PREFIX,
                                    gs://BUCKET/PREFIX or azblob://CONTAINER/PREFIX;
                                    keys belong in credentialsSecret
                                  rule: 'self.matches(''^(s3|gs|azblob)://[A-Za-z0-9._-]+([/?][^
                                    #]*)?$'')'
                            required:
                            - source
                            type: object
                            x-kubernetes-validations:
                            - message: 'the endpoint of source has no TLS, and may
                                be outside Kubernetes: use https:// or a Service''s
                                name (NAME.NAMESPACE.svc), or allow clear text with
                                ''plaintext: Accepted'' in bootstrap.recovery.archive
                                (kubectl lockstep restore --accept-plaintext)'
                              optionalOldSelf: true
                              rule: has(self.plaintext) || !self.source.contains('endpoint=')
                                || self.source.matches('[?&]endpoint=(https|http(://|%3A%2F%2F)([a-z][-a-z0-9]*|[-a-z0-9.]+[.]svc([.]cluster[.]local)?[.]?|127([.][0-9]+){3})((:|%3A)[0-9]+)?(/|%2F|&|$))')
                                || oldSelf.hasValue() && oldSelf.value().source ==
                                self.source && !has(oldSelf.value().plaintext)
                          backup:
                            maxLength: 253
                            type: string
                          beforeFlush:
                            type: boolean
                          claimName:
                            maxLength: 253
                            minLength: 1
                            type: string
                          until:
                            format: date-time
                            pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                            type: string
                        type: object
                        x-kubernetes-validations:
                        - message: bootstrap.recovery needs one of claimName and archive
                          rule: has(self.claimName) != has(self.archive)
                        - message: bootstrap.recovery.backup and beforeFlush need
                            an archive; with claimName, use until
                          rule: has(self.archive) || !has(self.backup) && !(has(self.beforeFlush)
                            && self.beforeFlush)
                        - message: bootstrap.recovery takes only one of until, backup
                            and beforeFlush
                          rule: '[has(self.until), has(self.backup), has(self.beforeFlush)
                            && self.beforeFlush].filter(given, given).size() <= 1'
                      replicaOf:
                        properties:
                          allowFull:
                            type: boolean
                          host:
                            maxLength: 253
                            type: string
                            x-kubernetes-validations:
                            - message: host must be a host name or an IP address,
                                without a scheme or a port
                              rule: self.matches('^[A-Za-z0-9._:-]+$')
                          passwordSecret:
                            properties:
                              key:
                                type: string
                              name:
                                default: ""
                                type: string
                              optional:
                                type: boolean
                            required:
                            - key
                            type: object
                            x-kubernetes-map-type: atomic
                          plaintext:
                            enum:
                            - Accepted
                            type: string
                          port:
                            default: 6379
                            format: int32
                            maximum: 65535
                            minimum: 1
                            type: integer
                          tls:
                            properties:
                              caSecret:
                                properties:
                                  key:
                                    type: string
                                  name:
                                    default: ""
                                    type: string
                                  optional:
                                    type: boolean
                                required:
                                - key
                                type: object
                                x-kubernetes-map-type: atomic
                              clientCertificateSecret:
                                properties:
                                  name:
                                    default: ""
                                    type: string
                                type: object
                                x-kubernetes-map-type: atomic
                              serverName:
                                maxLength: 253
                                type: string
                            required:
                            - caSecret
                            type: object
                          username:
                            maxLength: 256
                            type: string
                        required:
                        - host
                        type: object
                        x-kubernetes-validations:
                        - message: 'the link to host has no TLS, and may leave Kubernetes:
                            set tls, use a Service''s name (NAME.NAMESPACE.svc), or
                            allow clear text with ''plaintext: Accepted'' beside host'
                          optionalOldSelf: true
                          rule: has(self.tls) || has(self.plaintext) || self.host.matches('^([a-z][-a-z0-9]*|[-a-z0-9.]+[.]svc([.]cluster[.]local)?[.]?|127([.][0-9]+){3})$')
                            || oldSelf.hasValue() && oldSelf.value().host == self.host
                            && !has(oldSelf.value().tls) && !has(oldSelf.value().plaintext)
                      snapshot:
                        properties:
                          claimName:
                            maxLength: 253
                            minLength: 1
                            type: string
                          path:
                            default: dump.rdb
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
                        type: object
                    type: object
                    x-kubernetes-validations:
                    - message: bootstrap needs one of replicaOf, snapshot and recovery,
                        or upload; leave bootstrap out for a cluster that begins empty
                      rule: '[has(self.replicaOf), has(self.snapshot), has(self.recovery),
                        has(self.upload)].exists_one(given, given)'
                    - message: 'bootstrap.replicaOf cannot be exchanged with snapshot
                        or recovery: create a second cluster from the other source;
                        to stop replicating from the old server, remove bootstrap'
                      rule: has(self.replicaOf) == has(oldSelf.replicaOf)
                  config:
                    additionalProperties:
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
                    maxProperties: 64
                    type: object
                    x-kubernetes-validations:
                    - message: 'config: the names of directives are written in lower
                        case letters, digits, ''-'' and ''_'', such as maxmemory-samples'
                      rule: self.all(k, k.matches('^[a-z][a-z0-9_-]{0,63}$'))
                    - message: 'config: the lockstep-* directives are set by the operator;
                        use the fields of spec instead'
                      rule: '!self.exists(k, k.startsWith(''lockstep-''))'
                    - message: 'config: port, bind, bind-source-addr, protected-mode,
                        unixsocket, unixsocketperm and cluster-enabled are set by
                        the operator: clients connect to port 6379 of the services
                        NAME-rw and NAME-ro; see spec.services'
                      rule: '!self.exists(k, k in [''port'',''bind'',''bind-source-addr'',''protected-mode'',''unixsocket'',''unixsocketperm'',''cluster-enabled''])'
                    - message: 'config: dir, dbfilename and the append* directives
                        are set by the operator; use spec.storage for the size and
                        class of the volume, and spec.durability for what is synced
                        to it'
                      rule: '!self.exists(k, k in [''dir'',''dbfilename'',''appenddirname'',''appendfilename'',''appendonly''])'
                    - message: 'config: set spec.durability.fsync instead of appendfsync'
                      rule: '!self.exists(k, k == ''appendfsync'')'
                    - message: 'config: replicaof and the replica-* directives about
                        roles and addresses are set by the operator: it assigns the
                        roles; annotate the cluster with lockstep.dev/switchover-to=INSTANCE
                        to move the primary'
                      rule: '!self.exists(k, k in [''replicaof'',''slaveof'',''replica-read-only'',''slave-read-only'',''replica-announce-ip'',''replica-announce-port'',''slave-announce-ip'',''slave-announce-port'',''replica-priority'',''slave-priority'',''replica-announced''])'
                    - message: 'config: set spec.replication.backlog.memory instead
                        of repl-backlog-size'
                      rule: '!self.exists(k, k == ''repl-backlog-size'')'
                    - message: 'config: requirepass, masterauth, masteruser, user
                        and aclfile cannot be set: the password of your applications
                        is in the Secret NAME-app; use spec.users for more users'
                      rule: '!self.exists(k, k in [''requirepass'',''masterauth'',''masteruser'',''user'',''aclfile''])'
                    - message: 'config: tls-* cannot be set: use spec.tls'
                      rule: '!self.exists(k, k.startsWith(''tls-''))'
                    - message: 'config: include, daemonize, pidfile, logfile, supervised,
                        syslog-*, loadmodule and enable-debug-command cannot be used
                        in a container that the operator runs; logs go to the container''s
                        output'
                      rule: '!self.exists(k, k in [''include'',''daemonize'',''pidfile'',''logfile'',''supervised'',''loadmodule'',''enable-debug-command'']
                        || k.startsWith(''syslog-''))'
                    - message: 'config: rename-command cannot be set: take commands
                        away in spec.users, with rules such as ''~* &* +@all -flushall''
                        for the user default'
                      rule: '!(''rename-command'' in self)'
                    - message: 'config: io-threads is not available: the server executes
                        commands and serves clients in one thread; remove it'
                      rule: '!(''io-threads'' in self)'
                    - message: 'config: replica-ignore-maxmemory cannot be set: a
                        replica that evicts keys on its own lacks them when it becomes
                        the primary; remove it'
                      optionalOldSelf: true
                      rule: self.all(k, !(k in ['replica-ignore-maxmemory','slave-ignore-maxmemory'])
                        || oldSelf.hasValue() && k in oldSelf.value() && oldSelf.value()[k]
                        == self[k])
                    - message: 'config: aof-load-corrupt-tail-max-size, bitmap-default-roaring,
                        hash-seed, hotkeys-top-k, key-memory-histograms, log-timestamp-format,
                        lua-enable-deprecated-api, lua-enable-insecure-api, maxclients-reserved,
                        maxmemory-scripts, mptcp, preload-file, priority-subnets,
                        rdma-bind, rdma-port, repl-mptcp, socket-mark-id, stream-stats
                        and watchdog-period ask for features that the server does
                        not have; remove them'
                      optionalOldSelf: true
                      rule: self.all(k, !(k in ['aof-load-corrupt-tail-max-size','bitmap-default-roaring','hotkeys-top-k','maxclients-reserved','maxmemory-scripts','preload-file','priority-subnets','stream-stats','hash-seed','key-memory-histograms','log-timestamp-format','lua-enable-deprecated-api','lua-enable-insecure-api','mptcp','rdma-bind','rdma-port','repl-mptcp','socket-mark-id','watchdog-period'])
                        || oldSelf.hasValue() && k in oldSelf.value() && oldSelf.value()[k]
                        == self[k])
                  consistencyChecks:
                    properties:
                      disabled:
                        type: boolean
                      interval:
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
                    properties:
                      fsync:
                        enum:
                        - Always
                        - EverySecond
                        - "No"
                        type: string
                      maxLoss:
                        maxLength: 32
                        type: string
                        x-kubernetes-validations:
                        - message: durability.maxLoss must be a duration such as 5s
                            or 1m
                          rule: self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')
                        - message: durability.maxLoss must be between 2s and 10m;
                            to lose no acknowledged write, set durability.mode to
                            Quorum
                          rule: '!self.matches(''^([0-9]+([.][0-9]+)?(ms|s|m|h))+$'')
                            || (duration(self) >= duration(''2s'') && duration(self)
                            <= duration(''10m''))'
                      minSyncReplicas:
                        format: int32
                        maximum: 2147483647
                        minimum: -2147483648
                        type: integer
                        x-kubernetes-validations:
                        - message: durability.minSyncReplicas must be between 1 and
                            8; for writes that wait for no replica, set durability.mode
                            to Async
                          rule: self >= 1 && self <= 8
                      mode:
                        default: Auto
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
                    properties:
                      automatic:
                        default: true
                        type: boolean
                      busyTimeout:
                        default: 30s
                        maxLength: 32
                        type: string
                        x-kubernetes-validations:
                        - message: failover.busyTimeout must be a duration such as
                            30s or 2m
                          rule: self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')
                        - message: failover.busyTimeout must be between 1s and 1h
                          rule: '!self.matches(''^([0-9]+([.][0-9]+)?(ms|s|m|h))+$'')
                            || (duration(self) >= duration(''1s'') && duration(self)
                            <= duration(''1h''))'
                      detectionTimeout:
                        default: 1s
                        maxLength: 32
                        type: string
                        x-kubernetes-validations:
                        - message: failover.detectionTimeout must be a duration such
                            as 500ms, 1s or 1m30s
                          rule: self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')
                        - message: 'failover.detectionTimeout must be between 500ms
                            and 5m: a healthy instance reports to the operator every
                            500ms'
                          rule: '!self.matches(''^([0-9]+([.][0-9]+)?(ms|s|m|h))+$'')
                            || (duration(self) >= duration(''500ms'') && duration(self)
                            <= duration(''5m''))'
                      leaseDuration:
                        default: 1.2s
                        maxLength: 32
                        type: string
                        x-kubernetes-validations:
                        - message: failover.leaseDuration must be a duration such
                            as 2s or 500ms
                          rule: self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')
                        - message: failover.leaseDuration must be between 500ms and
                            60s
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
                    items:
                      maxLength: 63
                      type: string
                    maxItems: 9
                    type: array
                    x-kubernetes-list-type: set
                  hibernated:
                    type: boolean
                  image:
                    maxLength: 512
                    type: string
                    x-kubernetes-validations:
                    - message: image must be an image reference such as ghcr.io/lockstep-db/lockstep:0.1.0,
                        without spaces around it; leave the field out to run the operator's
                        own image
                      rule: self == self.trim() && size(self) > 0
                  imagePullPolicy:
                    default: IfNotPresent
                    enum:
                    - Always
                    - IfNotPresent
                    - Never
                    type: string
                  imagePullSecrets:
                    items:
                      properties:
                        name:
                          default: ""
                          type: string
                      type: object
                      x-kubernetes-map-type: atomic
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  inheritedMetadata:
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        maxProperties: 64
                        type: object
                      labels:
                        additionalProperties:
                          type: string
                        maxProperties: 64
                        type: object
                    type: object
                  instances:
                    default: 3
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                    x-kubernetes-validations:
                    - message: 'instances must be between 1 and 9: one primary feeds
                        all replicas, so to serve more clients, spread the data over
                        several clusters'
                      rule: self >= 1 && self <= 9
                  memoryPlan:
                    enum:
                    - Dense
                    - Buffered
                    type: string
                  monitoring:
                    default: {}
                    properties:
                      keyGroups:
                        items:
                          maxLength: 256
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - message: a key's name or pattern in monitoring must have
                              256 bytes or fewer
                            rule: size(bytes(self)) <= 256
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: set
                      keys:
                        items:
                          properties:
                            database:
                              default: 0
                              format: int32
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            name:
                              maxLength: 256
                              minLength: 1
                              type: string
                              x-kubernetes-validations:
                              - message: a key's name or pattern in monitoring must
                                  have 256 bytes or fewer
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
                          maxLength: 63
                          type: string
                        maxProperties: 16
                        type: object
                        x-kubernetes-validations:
                        - message: 'monitoring.podLabels cannot set labels of lockstep.dev/
                            or app.kubernetes.io/: the operator sets those'
                          rule: self.all(k, !k.startsWith('lockstep.dev/') && !k.startsWith('app.kubernetes.io/'))
                      scrapeAnnotations:
                        default: true
                        type: boolean
                    type: object
                  networkPolicy:
                    properties:
                      clients:
                        items:
                          properties:
                            ipBlock:
                              properties:
                                cidr:
                                  type: string
                                except:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                              required:
                              - cidr
                              type: object
                            namespaceSelector:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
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
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                            podSelector:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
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
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                          type: object
                        maxItems: 32
                        type: array
                        x-kubernetes-list-type: atomic
                      metrics:
                        items:
                          properties:
                            ipBlock:
                              properties:
                                cidr:
                                  type: string
                                except:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                              required:
                              - cidr
                              type: object
                            namespaceSelector:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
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
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                            podSelector:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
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
                    maxLength: 32
                    type: string
                    x-kubernetes-validations:
                    - message: passwordOverlap must be a duration such as 1h or 30m
                      rule: self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')
                    - message: passwordOverlap must be 720h or less
                      rule: '!self.matches(''^([0-9]+([.][0-9]+)?(ms|s|m|h))+$'')
                        || duration(self) <= duration(''720h'')'
                  passwordSecret:
                    properties:
                      key:
                        type: string
                      name:
                        default: ""
                        type: string
                      optional:
                        type: boolean
                    required:
                    - key
                    type: object
                    x-kubernetes-map-type: atomic
                    x-kubernetes-validations:
                    - message: passwordSecret needs the name of a Secret and the key
                        in it
                      rule: has(self.name) && size(self.name) > 0 && size(self.key)
                        > 0
                  paused:
                    type: boolean
                  podSecurityContext:
                    properties:
                      appArmorProfile:
                        properties:
                          localhostProfile:
                            type: string
                          type:
                            type: string
                        required:
                        - type
                        type: object
                      fsGroup:
                        format: int64
                        type: integer
                      fsGroupChangePolicy:
                        type: string
                      runAsGroup:
                        format: int64
                        type: integer
                      runAsNonRoot:
                        type: boolean
                      runAsUser:
                        format: int64
                        type: integer
                      seLinuxChangePolicy:
                        type: string
                      seLinuxOptions:
                        properties:
                          level:
                            type: string
                          role:
                            type: string
                          type:
                            type: string
                          user:
                            type: string
                        type: object
                      seccompProfile:
                        properties:
                          localhostProfile:
                            type: string
                          type:
                            type: string
                        required:
                        - type
                        type: object
                      supplementalGroups:
                        items:
                          format: int64
                          type: integer
                        type: array
                        x-kubernetes-list-type: atomic
                      supplementalGroupsPolicy:
                        type: string
                      sysctls:
                        items:
                          properties:
                            name:
                              type: string
                            value:
                              type: string
                          required:
                          - name
                          - value
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      windowsOptions:
                        properties:
                          gmsaCredentialSpec:
                            type: string
                          gmsaCredentialSpecName:
                            type: string
                          hostProcess:
                            type: boolean
                          runAsUserName:
                            type: string
                        type: object
                    type: object
                  podTemplate:
                    properties:
                      metadata:
                        properties:
                          annotations:
                            additionalProperties:
                              type: string
                            maxProperties: 64
                            type: object
                          labels:
                            additionalProperties:
                              type: string
                            maxProperties: 64
                            type: object
                        type: object
                      spec:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                  replication:
                    default: {}
                    properties:
                      backlog:
                        default: {}
                        properties:
                          disk:
                            anyOf:
                            - type: integer
                            - type: string
                            maxLength: 64
                            pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$
                            x-kubernetes-int-or-string: true
                            x-kubernetes-validations:
                            - message: replication.backlog.disk must be a quantity
                                of at least 64Mi, such as 4Gi
                              rule: (type(self) == int || !self.matches('[eE][+-]?[0-9]{3}'))
                                && isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('64Mi'))
                                >= 0
                          memory:
                            anyOf:
                            - type: integer
                            - type: string
                            maxLength: 64
                            pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$
                            x-kubernetes-int-or-string: true
                            x-kubernetes-validations:
                            - message: replication.backlog.memory must be a quantity
                                between 1Mi and 64Gi, such as 256Mi
                              rule: (type(self) == int || !self.matches('[eE][+-]?[0-9]{3}'))
                                && isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('1Mi'))
                                >= 0 && quantity(string(self)).compareTo(quantity('64Gi'))
                                <= 0
                          minWindow:
                            default: 60s
                            maxLength: 32
                            type: string
                            x-kubernetes-validations:
                            - message: replication.backlog.minWindow must be a duration
                                such as 60s or 1h30m
                              rule: self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')
                            - message: replication.backlog.minWindow must be between
                                1s and 24h
                              rule: '!self.matches(''^([0-9]+([.][0-9]+)?(ms|s|m|h))+$'')
                                || (duration(self) >= duration(''1s'') && duration(self)
                                <= duration(''24h''))'
                        type: object
                      compression:
                        enum:
                        - Auto
                        - Always
                        - Never
                        type: string
                      maxConcurrentFullResyncs:
                        default: 1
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
                    properties:
                      claims:
                        items:
                          properties:
                            name:
                              type: string
                            request:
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
                        type: object
                      requests:
                        additionalProperties:
                          anyOf:
                          - type: integer
                          - type: string
                          maxLength: 64
                          pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$
                          x-kubernetes-int-or-string: true
                        type: object
                    type: object
                    x-kubernetes-validations:
                    - message: 'resources.claims cannot be used: the pods have no
                        resource claims that it could name; remove it'
                      optionalOldSelf: true
                      rule: '!has(self.claims) || size(self.claims) == 0 || oldSelf.hasValue()
                        && has(oldSelf.value().claims)'
                    - message: 'resources.limits.memory must be at least 16Mi: write
                        512Mi, because 512m is half a byte and 512 is 512 bytes'
                      optionalOldSelf: true
                      rule: '!has(self.limits) || !(''memory'' in self.limits) ||
                        type(self.limits[''memory'']) == string && self.limits[''memory''].matches(''[eE][+-]?[0-9]{3}'')
                        || !isQuantity(string(self.limits[''memory''])) || quantity(string(self.limits[''memory''])).compareTo(quantity(''0''))
                        == 0 || quantity(string(self.limits[''memory''])).compareTo(quantity(''16Mi''))
                        >= 0 || oldSelf.hasValue() && has(oldSelf.value().limits)
                        && ''memory'' in oldSelf.value().limits && oldSelf.value().limits[''memory'']
                        == self.limits[''memory'']'
                    - message: resources.requests.memory must not be above resources.limits.memory
                      optionalOldSelf: true
                      rule: '!has(self.limits) || !has(self.requests) || !(''memory''
                        in self.limits) || !(''memory'' in self.requests) || type(self.limits[''memory''])
                        == string && self.limits[''memory''].matches(''[eE][+-]?[0-9]{3}'')
                        || !isQuantity(string(self.limits[''memory''])) || type(self.requests[''memory''])
                        == string && self.requests[''memory''].matches(''[eE][+-]?[0-9]{3}'')
                        || !isQuantity(string(self.requests[''memory''])) || quantity(string(self.requests[''memory''])).compareTo(quantity(string(self.limits[''memory''])))
                        <= 0 || oldSelf.hasValue() && has(oldSelf.value().limits)
                        && ''memory'' in oldSelf.value().limits && oldSelf.value().limits[''memory'']
                        == self.limits[''memory''] && has(oldSelf.value().requests)
                        && ''memory'' in oldSelf.value().requests && oldSelf.value().requests[''memory'']
                        == self.requests[''memory'']'
                    - message: resources.requests.cpu must not be above resources.limits.cpu
                      optionalOldSelf: true
                      rule: '!has(self.limits) || !has(self.requests) || !(''cpu''
                        in self.limits) || !(''cpu'' in self.requests) || type(self.limits[''cpu''])
                        == string && self.limits[''cpu''].matches(''[eE][+-]?[0-9]{3}'')
                        || !isQuantity(string(self.limits[''cpu''])) || type(self.requests[''cpu''])
                        == string && self.requests[''cpu''].matches(''[eE][+-]?[0-9]{3}'')
                        || !isQuantity(string(self.requests[''cpu''])) || quantity(string(self.requests[''cpu''])).compareTo(quantity(string(self.limits[''cpu''])))
                        <= 0 || oldSelf.hasValue() && has(oldSelf.value().limits)
                        && ''cpu'' in oldSelf.value().limits && oldSelf.value().limits[''cpu'']
                        == self.limits[''cpu''] && has(oldSelf.value().requests) &&
                        ''cpu'' in oldSelf.value().requests && oldSelf.value().requests[''cpu'']
                        == self.requests[''cpu'']'
                    - message: 'resources.requests.memory must be at least 1M: write
                        512Mi, because 512m is half a byte and 512 is 512 bytes'
                      optionalOldSelf: true
                      rule: '!has(self.requests) || !(''memory'' in self.requests)
                        || type(self.requests[''memory'']) == string && self.requests[''memory''].matches(''[eE][+-]?[0-9]{3}'')
                        || !isQuantity(string(self.requests[''memory''])) || quantity(string(self.requests[''memory''])).compareTo(quantity(''0''))
                        == 0 || quantity(string(self.requests[''memory''])).compareTo(quantity(''1M''))
                        >= 0 || oldSelf.hasValue() && has(oldSelf.value().requests)
                        && ''memory'' in oldSelf.value().requests && oldSelf.value().requests[''memory'']
                        == self.requests[''memory'']'
                  scheduling:
                    properties:
                      affinity:
                        properties:
                          nodeAffinity:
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
                                                type: string
                                              operator:
                                                type: string
                                              values:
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
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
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
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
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
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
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
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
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
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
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
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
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
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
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
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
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
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                          podAntiAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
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
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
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
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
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
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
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
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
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
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                        type: object
                      drainTaints:
                        items:
                          maxLength: 317
                          type: string
                        maxItems: 16
                        type: array
                        x-kubernetes-list-type: set
                      nodeSelector:
                        additionalProperties:
                          type: string
                        type: object
                      priorityClassName:
                        type: string
                      tolerations:
                        items:
                          properties:
                            effect:
                              type: string
                            key:
                              type: string
                            operator:
                              type: string
                            tolerationSeconds:
                              format: int64
                              type: integer
                            value:
                              type: string
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      topologySpreadConstraints:
                        items:
                          properties:
                            labelSelector:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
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
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                            matchLabelKeys:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            maxSkew:
                              format: int32
                              maximum: 2147483647
                              minimum: -2147483648
                              type: integer
                            minDomains:
                              format: int32
                              maximum: 2147483647
                              minimum: -2147483648
                              type: integer
                            nodeAffinityPolicy:
                              type: string
                            nodeTaintsPolicy:
                              type: string
                            topologyKey:
                              type: string
                            whenUnsatisfiable:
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
                    properties:
                      readOnly:
                        default: {}
                        properties:
                          annotations:
                            additionalProperties:
                              type: string
                            type: object
                          externalTrafficPolicy:
                            enum:
                            - Cluster
                            - Local
                            type: string
                          labels:
                            additionalProperties:
                              type: string
                            type: object
                          loadBalancerClass:
                            type: string
                          loadBalancerSourceRanges:
                            items:
                              type: string
                            type: array
                            x-kubernetes-list-type: atomic
                          nodePort:
                            format: int32
                            maximum: 65535
                            minimum: 1
                            type: integer
                          plaintext:
                            enum:
                            - Accepted
                            type: string
                          type:
                            default: ClusterIP
                            enum:
                            - ClusterIP
                            - NodePort
                            - LoadBalancer
                            type: string
                        type: object
                        x-kubernetes-validations:
                        - message: loadBalancerSourceRanges and loadBalancerClass
                            need type LoadBalancer
                          rule: has(self.type) && self.type == 'LoadBalancer' || !has(self.loadBalancerSourceRanges)
                            && !has(self.loadBalancerClass)
                        - message: nodePort and externalTrafficPolicy need type NodePort
                            or LoadBalancer
                          rule: has(self.type) && self.type != 'ClusterIP' || !has(self.nodePort)
                            && !has(self.externalTrafficPolicy)
                      readWrite:
                        default: {}
                        properties:
                          annotations:
                            additionalProperties:
                              type: string
                            type: object
                          externalTrafficPolicy:
                            enum:
                            - Cluster
                            - Local
                            type: string
                          labels:
                            additionalProperties:
                              type: string
                            type: object
                          loadBalancerClass:
                            type: string
                          loadBalancerSourceRanges:
                            items:
                              type: string
                            type: array
                            x-kubernetes-list-type: atomic
                          nodePort:
                            format: int32
                            maximum: 65535
                            minimum: 1
                            type: integer
                          plaintext:
                            enum:
                            - Accepted
                            type: string
                          type:
                            default: ClusterIP
                            enum:
                            - ClusterIP
                            - NodePort
                            - LoadBalancer
                            type: string
                        type: object
                        x-kubernetes-validations:
                        - message: loadBalancerSourceRanges and loadBalancerClass
                            need type LoadBalancer
                          rule: has(self.type) && self.type == 'LoadBalancer' || !has(self.loadBalancerSourceRanges)
                            && !has(self.loadBalancerClass)
                        - message: nodePort and externalTrafficPolicy need type NodePort
                            or LoadBalancer
                          rule: has(self.type) && self.type != 'ClusterIP' || !has(self.nodePort)
                            && !has(self.externalTrafficPolicy)
                      sentinel:
                        properties:
                          annotations:
                            additionalProperties:
                              type: string
                            type: object
                          anonymous:
                            type: boolean
                          externalTrafficPolicy:
                            enum:
                            - Cluster
                            - Local
                            type: string
                          labels:
                            additionalProperties:
                              type: string
                            type: object
                          loadBalancerClass:
                            type: string
                          loadBalancerSourceRanges:
                            items:
                              type: string
                            type: array
                            x-kubernetes-list-type: atomic
                          masterName:
                            default: mymaster
                            pattern: ^[A-Za-z0-9_][A-Za-z0-9._-]{0,127}$
                            type: string
                          nodePort:
                            format: int32
                            maximum: 65535
                            minimum: 1
                            type: integer
                          plaintext:
                            enum:
                            - Accepted
                            type: string
                          primaryHost:
                            pattern: ^[A-Za-z0-9][A-Za-z0-9.:-]{0,252}$
                            type: string
                          primaryPort:
                            format: int32
                            maximum: 65535
                            minimum: 1
                            type: integer
                          type:
                            default: ClusterIP
                            enum:
                            - ClusterIP
                            - NodePort
                            - LoadBalancer
                            type: string
                        type: object
                        x-kubernetes-validations:
                        - message: primaryPort needs primaryHost
                          rule: has(self.primaryHost) || !has(self.primaryPort)
                        - message: loadBalancerSourceRanges and loadBalancerClass
                            need type LoadBalancer
                          rule: has(self.type) && self.type == 'LoadBalancer' || !has(self.loadBalancerSourceRanges)
                            && !has(self.loadBalancerClass)
                        - message: nodePort and externalTrafficPolicy need type NodePort
                            or LoadBalancer
                          rule: has(self.type) && self.type != 'ClusterIP' || !has(self.nodePort)
                            && !has(self.externalTrafficPolicy)
                      trafficDistribution:
                        enum:
                        - PreferClose
                        - PreferSameZone
                        type: string
                    type: object
                  standby:
                    properties:
                      allowFull:
                        type: boolean
                      discardHistory:
                        pattern: ^[0-9a-f]{40}$
                        type: string
                      host:
                        maxLength: 253
                        type: string
                        x-kubernetes-validations:
                        - message: host must be a host name or an IP address, without
                            a scheme or a port
                          rule: self.matches('^[A-Za-z0-9._:-]+$')
                      passwordSecret:
                        properties:
                          key:
                            type: string
                          name:
                            default: ""
                            type: string
                          optional:
                            type: boolean
                        required:
                        - key
                        type: object
                        x-kubernetes-map-type: atomic
                      plaintext:
                        enum:
                        - Accepted
                        type: string
                      port:
                        default: 6379
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                      promote:
                        enum:
                        - Planned
                        - Forced
                        type: string
                      tls:
                        properties:
                          caSecret:
                            properties:
                              key:
                                type: string
                              name:
                                default: ""
                                type: string
                              optional:
                                type: boolean
                            required:
                            - key
                            type: object
                            x-kubernetes-map-type: atomic
                          clientCertificateSecret:
                            properties:
                              name:
                                default: ""
                                type: string
                            type: object
                            x-kubernetes-map-type: atomic
                          serverName:
                            maxLength: 253
                            type: string
                        required:
                        - caSecret
                        type: object
                      username:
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
                  storage:
                    default:
                      ephemeral: false
                    properties:
                      className:
                        maxLength: 253
                        minLength: 1
                        type: string
                      ephemeral:
                        default: false
                        type: boolean
                      size:
                        anyOf:
                        - type: integer
                        - type: string
                        maxLength: 64
                        pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: storage.size must be a quantity of at least 64Mi,
                            such as 10Gi
                          rule: (type(self) == int || !self.matches('[eE][+-]?[0-9]{3}'))
                            && isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('64Mi'))
                            >= 0
                      whenDeleted:
                        default: Retain
                        enum:
                        - Retain
                        - Delete
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: 'storage.ephemeral cannot be changed: create a second
                        cluster and move the data there'
                      rule: self.ephemeral == oldSelf.ephemeral
                    - message: 'storage.className has no meaning with storage.ephemeral:
                        leave one of them out'
                      rule: '!self.ephemeral || !has(self.className)'
                  tls:
                    properties:
                      certificateSecret:
                        properties:
                          name:
                            default: ""
                            type: string
                        type: object
                        x-kubernetes-map-type: atomic
                      clientCASecret:
                        properties:
                          key:
                            type: string
                          name:
                            default: ""
                            type: string
                          optional:
                            type: boolean
                        required:
                        - key
                        type: object
                        x-kubernetes-map-type: atomic
                      clientCertificates:
                        default: None
                        enum:
                        - None
                        - Optional
                        - Required
                        type: string
                      dnsNames:
                        items:
                          maxLength: 253
                          pattern: ^(\*\.)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          type: string
                        maxItems: 32
                        type: array
                        x-kubernetes-list-type: set
                      plaintext:
                        default: Refused
                        enum:
                        - Refused
                        - Accepted
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: 'tls.clientCASecret must be set when tls.clientCertificates
                        is Optional or Required: it names the CAs whose certificates
                        clients may present'
                      rule: self.clientCertificates == 'None' || has(self.clientCASecret)
                    - message: 'tls.dnsNames has no meaning with tls.certificateSecret:
                        the names are in that certificate'
                      rule: '!has(self.certificateSecret) || !has(self.dnsNames)'
                  users:
                    items:
                      properties:
                        databases:
                          items:
                            format: int32
                            maximum: 16383
                            minimum: 0
                            type: integer
                          maxItems: 64
                          type: array
                          x-kubernetes-list-type: set
                        name:
                          maxLength: 64
                          type: string
                          x-kubernetes-validations:
                          - message: 'users: name must hold only letters, digits and
                              . _ @ -, and begin with a letter or a digit'
                            rule: self.matches('^[A-Za-z0-9][A-Za-z0-9._@-]*$')
                          - message: 'users: names that begin with lockstep- belong
                              to the instances; choose another one'
                            rule: '!self.startsWith(''lockstep-'')'
                        passwordHashSecret:
                          properties:
                            key:
                              type: string
                            name:
                              default: ""
                              type: string
                            optional:
                              type: boolean
                          required:
                          - key
                          type: object
                          x-kubernetes-map-type: atomic
                        passwordSecret:
                          properties:
                            key:
                              type: string
                            name:
                              default: ""
                              type: string
                            optional:
                              type: boolean
                          required:
                          - key
                          type: object
                          x-kubernetes-map-type: atomic
                        rules:
                          maxLength: 1024
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - message: 'users: rules must be words of ACL SETUSER about
                              commands (+get -@dangerous), keys (~cache:*) and channels
                              (&news) with spaces between them; the password belongs
                              in the Secret of passwordSecret, and a user is enabled
                              as long as it is listed'
                            rule: self.matches('^[(]?([-+~%&][^ \t\r\n]+|(?i:(all|reset)(keys|channels|commands|dbs)|nocommands)[)]?|(?i:db=)[^
                              \t\r\n]+|[()])( +[(]?([-+~%&][^ \t\r\n]+|(?i:(all|reset)(keys|channels|commands|dbs)|nocommands)[)]?|(?i:db=)[^
                              \t\r\n]+|[()]))*$')
                      required:
                      - name
                      - rules
                      type: object
                      x-kubernetes-validations:
                      - message: 'users: passwordSecret is missing: name a Secret
                          of this namespace and the key in it that holds the user''s
                          password'
                        rule: self.name == 'default' || has(self.passwordSecret) ||
                          has(self.passwordHashSecret)
                      - message: 'users: the password of user default is in the Secret
                          NAME-app: change it there, and leave passwordSecret out;
                          spec.passwordSecret names another Secret for it'
                        rule: self.name != 'default' || !has(self.passwordSecret)
                    maxItems: 32
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                type: object
                x-kubernetes-validations:
                - message: 'durability.mode Quorum needs at least 2 instances: a single
                    one has no replica that could hold its writes; mode Auto suits
                    any number'
                  rule: '!has(self.durability) || !has(self.durability.mode) || self.durability.mode
                    != ''Quorum'' || !has(self.instances) || self.instances >= 2'
                - message: 'durability.maxLoss needs at least 2 instances: a single
                    one has no replica that could hold its writes'
                  rule: '!has(self.durability) || !has(self.durability.maxLoss) ||
                    !has(self.instances) || self.instances >= 2'
                - message: 'durability.minSyncReplicas must be less than instances:
                    the primary is not one of its own replicas'
                  rule: '!has(self.durability) || !has(self.durability.minSyncReplicas)
                    || !has(self.instances) || self.durability.minSyncReplicas < self.instances'
                - message: 'bootstrap can be set only when the cluster is created:
                    a cluster that has data must not be overwritten; create a second
                    cluster for the migration'
                  rule: '!has(self.bootstrap) || has(oldSelf.bootstrap)'
                - message: 'replication.backlog.disk has no meaning with storage.ephemeral,
                    which has no AOF: leave one of them out'
                  rule: '!has(self.replication) || !has(self.replication.backlog)
                    || !has(self.replication.backlog.disk) || !has(self.storage) ||
                    !self.storage.ephemeral'
                - message: 'replication.backlog.disk must be smaller than storage.size:
                    it is part of that volume, beside the data'
                  rule: '!has(self.replication) || !has(self.replication.backlog)
                    || !has(self.replication.backlog.disk) || type(self.replication.backlog.disk)
                    == string && self.replication.backlog.disk.matches(''[eE][+-]?[0-9]{3}'')
                    || !isQuantity(string(self.replication.backlog.disk)) || !has(self.storage)
                    || !has(self.storage.size) || type(self.storage.size) == string
                    && self.storage.size.matches(''[eE][+-]?[0-9]{3}'') || !isQuantity(string(self.storage.size))
                    || quantity(string(self.replication.backlog.disk)).compareTo(quantity(string(self.storage.size)))
                    < 0'
                - message: 'durability.fsync has no meaning with storage.ephemeral,
                    which has no AOF: leave one of them out'
                  rule: '!has(self.durability) || !has(self.durability.fsync) || !has(self.storage)
                    || !self.storage.ephemeral'
                - message: 'hibernated cannot be used with storage.ephemeral: the
                    data would be deleted with the pods'
                  rule: '!has(self.hibernated) || !self.hibernated || !has(self.storage)
                    || !self.storage.ephemeral'
                - message: 'standby and bootstrap.replicaOf both name a server to
                    follow: remove one of them'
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
                    || !isQuantity(string(self.resources.requests[''memory''])) ||
                    type(self.autoscaling.maxMemoryLimit) == string && self.autoscaling.maxMemoryLimit.matches(''[eE][+-]?[0-9]{3}'')
                    || !isQuantity(string(self.autoscaling.maxMemoryLimit)) || quantity(string(self.resources.requests[''memory''])).compareTo(quantity(string(self.autoscaling.maxMemoryLimit)))
                    <= 0'
                - message: 'config.maxmemory cannot be set beside autoscaling, which
                    raises maxmemory as the data grows: remove one of them'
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
                - message: 'services.readOnly would serve clients outside Kubernetes
                    without TLS: set ''tls: {}'', or allow clear text with ''plaintext:
                    Accepted'' in services.readOnly'
                  optionalOldSelf: true
                  rule: has(self.tls) || self.?services.?readOnly.?type.orValue('ClusterIP')
                    == 'ClusterIP' || has(self.services.readOnly.plaintext) || oldSelf.hasValue()
                    && !has(oldSelf.value().tls) && oldSelf.value().?services.?readOnly.?type.orValue('ClusterIP')
                    == self.services.readOnly.type && !has(oldSelf.value().services.readOnly.plaintext)
                - message: 'services.sentinel would serve clients outside Kubernetes
                    without TLS: set ''tls: {}'', or allow clear text with ''plaintext:
                    Accepted'' in services.sentinel'
                  optionalOldSelf: true
                  rule: has(self.tls) || self.?services.?sentinel.?type.orValue('ClusterIP')
                    == 'ClusterIP' || has(self.services.sentinel.plaintext) || oldSelf.hasValue()
                    && !has(oldSelf.value().tls) && oldSelf.value().?services.?sentinel.?type.orValue('ClusterIP')
                    == self.services.sentinel.type && !has(oldSelf.value().services.sentinel.plaintext)
            required:
            - shards
            type: object
            x-kubernetes-validations:
            - message: 'a second shard needs crossSlot Refuse: set that once lockstep_shard_cross_slot_commands_total
                has stopped growing'
              rule: self.crossSlot == 'Refuse' || self.shards == 1
            - message: 'adopt can be set only when the set is created: create another
                set'
              rule: '!has(self.adopt) || has(oldSelf.adopt) && self.adopt == oldSelf.adopt'
            - message: 'adopt and template.bootstrap both say where the data comes
                from: remove one of them'
              rule: '!has(self.adopt) || !has(self.template.bootstrap)'
            - message: 'announce and clusterDomain both say which names clients are
                given: remove one of them'
              rule: '!has(self.announce) || !has(self.clusterDomain)'
            - message: 'announceDelay has no meaning without announce: remove it'
              rule: '!has(self.announceDelay) || has(self.announce)'
            - message: 'template.standby cannot be used: the standbys of two shards
                could each miss the slots that move between them; use template.backup'
              rule: '!has(self.template.standby)'
            - message: 'template.fencedInstances cannot be used: an instance belongs
                to one shard, so set the field on that LockstepCluster'
              rule: '!has(self.template.fencedInstances)'
            - message: 'template.monitoring.keys can name only database 0: a shard
                has no other'
              rule: '!has(self.template.monitoring.keys) || self.template.monitoring.keys.all(k,
                k.database == 0)'
            - message: 'template.services.sentinel cannot be used: Sentinel''s clients
                do not follow slots; use a cluster client'
              rule: '!has(self.template.services.sentinel)'
            - message: 'template.services cannot have a nodePort: each shard has Services
                of its own, and they cannot share one'
              rule: '!has(self.template.services.readWrite.nodePort) && !has(self.template.services.readOnly.nodePort)'
            - message: 'template.bootstrap takes only recovery.archive: every shard
                would get all keys; bootstrap a LockstepCluster and adopt it, or use
                lockstep-copy'
              rule: '!has(self.template.bootstrap) || has(self.template.bootstrap.recovery)
                && has(self.template.bootstrap.recovery.archive)'
            - message: 'template.bootstrap.recovery takes neither beforeFlush nor
                archive.history: each shard has its own flushes and histories; use
                until, with a time from kubectl lockstep search'
              rule: '!self.template.?bootstrap.?recovery.?beforeFlush.orValue(false)
                && !self.template.?bootstrap.?recovery.?archive.?history.hasValue()'
          status:
            default: {}
            description: |-
              status is what the operator has decided and seen. A field that is marked "Operator state" is one that
              the operator has stored and relies on. The other fields only report what it has observed.
            properties:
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
              currentShards:
                description: currentShards is the number of shards that have slots.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              lastLoss:
                description: lastLoss reports the last time that a shard lost the
                  data of slots.
                properties:
                  at:
                    description: at is when the operator found it.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  emptied:
                    description: emptied are the slots of which no copy was left.
                    type: string
                  message:
                    description: message names the shard that was restored from its
                      backup, and the time of the restored state.
                    type: string
                  rolledBack:
                    description: rolledBack are the slots that were rolled back to
                      an older copy.
                    type: string
                required:
                - at
                type: object
              lastMove:
                description: lastMove is the highest ID of a move or an assignment
                  so far. Operator state.
                format: int64
                type: integer
              move:
                description: move is the move in progress. Operator state.
                properties:
                  error:
                    description: error is why the move is being undone.
                    type: string
                  from:
                    description: from is the source.
                    type: string
                  fromEpoch:
                    description: fromEpoch is the epoch of the source's primary. A
                      successor only ends the move.
                    format: int64
                    type: integer
                  id:
                    description: id of the move. None is used twice.
                    format: int64
                    type: integer
                  phase:
                    description: phase is Copying, then Handing, and at last Done
                      or Undone.
                    type: string
                  sentKeys:
                    description: sentKeys is how many keys have been copied. It is
                      not updated on every change.
                    format: int64
                    type: integer
                  since:
                    description: since is when the phase began.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  slots:
                    description: slots that move.
                    type: string
                  to:
                    description: to is the target.
                    type: string
                  toEpoch:
                    description: toEpoch is the epoch of the target's primary.
                    format: int64
                    type: integer
                  totalKeys:
                    description: totalKeys is how many there were when the copy began.
                    format: int64
                    type: integer
                required:
                - from
                - fromEpoch
                - id
                - phase
                - since
                - slots
                - to
                - toEpoch
                type: object
              nextOrdinal:
                description: nextOrdinal ends the name of the next shard. Operator
                  state.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              observedGeneration:
                default: -1
                description: |-
                  observedGeneration is the generation of the spec that this status describes;
                  -1 until the operator has reported.
                format: int64
                type: integer
              phase:
                description: phase sums the conditions up in one word, for display.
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
              readyShards:
                description: readyShards is how many of those are ready.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              recovery:
                description: recovery says which archives those shards began with.
                  Operator state.
                properties:
                  backup:
                    description: backup is the named backup to which each is restored.
                      Without either, it is its latest state.
                    type: string
                  besideVolumes:
                    description: besideVolumes says that an earlier set has left volumes,
                      and only the shards without any are restored.
                    type: boolean
                  id:
                    description: id is the UID of the set that wrote the archives.
                    type: string
                  message:
                    description: message describes the restored state, with any warnings.
                    type: string
                  sources:
                    description: sources are its shards that had slots at the target,
                      in the order of status.restored.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  until:
                    description: until is the time to which each is restored.
                    type: string
                required:
                - id
                - message
                - sources
                type: object
              restored:
                description: restored are the shards that began with the volumes or
                  archives of an earlier set. Operator state.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              retry:
                description: retry delays the next move, since the last one has failed.
                  Operator state.
                properties:
                  at:
                    description: at is the earliest time for the next move.
                    format: date-time
                    pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  error:
                    description: error of the last one.
                    type: string
                  failures:
                    description: failures in a row.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                required:
                - at
                - error
                - failures
                type: object
              selector:
                description: selector selects one pod of each shard, its primary,
                  so that an autoscaler counts shards.
                type: string
              shards:
                description: 'shards are the clusters of the set: those with slots
                  first, then by age. Operator state.'
                items:
                  description: ShardStatus is one cluster of a set.
                  properties:
                    assigning:
                      description: assigning is the ID of the assignment that is rewriting
                        its ledger.
                      format: int64
                      type: integer
                    emptiedAt:
                      description: emptiedAt is since when it only redirects clients.
                      format: date-time
                      pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                    name:
                      description: name of the LockstepCluster.
                      type: string
                    position:
                      description: position is that of its slot ledger after its last
                        move or assignment.
                      format: int64
                      type: integer
                    removing:
                      description: removing says that its cluster is being deleted.
                      type: boolean
                    restoredAt:
                      description: restoredAt is when it last went back to its backup
                        or an old volume, after a loss of volumes.
                      format: date-time
                      pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                    settledEpoch:
                      description: settledEpoch is the cluster's epoch at that time.
                        Only a later primary can have lost the ledger.
                      format: int64
                      type: integer
                    slots:
                      description: slots that it owns, such as "0-99,200".
                      type: string
                    uid:
                      description: uid is that of the LockstepCluster when its ledger
                        was last compared with the map.
                      type: string
                    unused:
                      description: unused says that it has never had a slot.
                      type: boolean
                    usage:
                      description: usage of its primary. Absent while it is not known.
                        It is not updated on every change.
                      properties:
                        keys:
                          description: keys is the number of its keys.
                          format: int64
                          type: integer
                        maxBytes:
                          description: maxBytes is its maxmemory. Absent without a
                            limit.
                          format: int64
                          type: integer
                        usedBytes:
                          description: usedBytes is the memory that they take.
                          format: int64
                          type: integer
                      required:
                      - keys
                      - usedBytes
                      type: object
                  required:
                  - name
                  type: object
                type: array
                x-kubernetes-list-type: atomic
            type: object
            x-kubernetes-map-type: atomic
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'metadata.name must have 44 characters or fewer: the names of shards
            are made from it'
          rule: size(self.metadata.name) <= 44
        - message: 'metadata.name must begin with a letter and hold only lower case
            letters, digits and ''-'': the names of services are made from it'
          rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
        - message: 'the set needs a different name from the cluster that it adopts:
            both have a Service NAME-rw and a Secret NAME-app'
          rule: '!has(self.spec.adopt) || self.spec.adopt != self.metadata.name'
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: .status.selector
        specReplicasPath: .spec.shards
        statusReplicasPath: .status.currentShards
      status: {}
