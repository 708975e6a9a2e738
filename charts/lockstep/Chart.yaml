apiVersion: v2
name: lockstep
description: The Lockstep operator, which runs primary/replica clusters of a Redis-compatible in-memory store
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.30.0-0"
home: https://github.com/lockstep-db/lockstep
sources:
- https://github.com/lockstep-db/lockstep
keywords:
- redis
- database
- operator
- replication
- failover
annotations:
  artifacthub.io/license: Apache-2.0
