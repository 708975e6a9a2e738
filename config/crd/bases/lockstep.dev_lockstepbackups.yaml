---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: lockstepbackups.lockstep.dev
spec:
  group: lockstep.dev
  names:
    kind: LockstepBackup
    listKind: LockstepBackupList
    plural: lockstepbackups
    shortNames:
    - lsb
    singular: lockstepbackup
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.clusterName
      name: Cluster
      type: string
    - jsonPath: .status.phase
      name: Status
      type: string
    - jsonPath: .status.keys
      name: Keys
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.message
      name: Message
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          LockstepBackup asks for one named base backup now, in the archive of a cluster with
          spec.backup. Deleting it deletes nothing in the store: backups expire by retention.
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
            description: spec names the cluster.
            properties:
              clusterName:
                description: clusterName is a LockstepCluster in the same namespace.
                maxLength: 50
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: 'clusterName cannot be changed: create another LockstepBackup'
                  rule: self == oldSelf
            required:
            - clusterName
            type: object
          status:
            description: status is how far the backup is.
            properties:
              archive:
                description: archive is the ID of the archive in that location.
                type: string
              bytes:
                description: bytes is its size as an RDB file.
                format: int64
                type: integer
              keys:
                description: keys is the number of keys in it.
                format: int64
                type: integer
              location:
                description: location is the URL to give to lockstep-archiver --from.
                type: string
              message:
                description: message says what the backup waits for.
                type: string
              offset:
                description: offset is the position of the backup; while it is Running,
                  the least that it must reach.
                format: int64
                type: integer
              phase:
                description: phase is Pending, Running or Completed.
                type: string
              replicationID:
                description: replicationID is the history that offset counts in.
                type: string
              time:
                description: time is the moment whose data the backup holds.
                format: date-time
                pattern: ^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
