apiVersion: v2
name: lockstep-cluster
description: A Redis-compatible cluster or shard set, run by the Lockstep operator, which has to be installed first
type: application
version: 0.9.0
kubeVersion: ">=1.30.0-0"
home: https://github.com/lockstep-db/lockstep
sources:
- https://github.com/lockstep-db/lockstep
keywords:
- redis
- database
- replication
- failover
annotations:
  artifacthub.io/license: Apache-2.0
