# A rule file for Prometheus. Instances need the target labels namespace, cluster and pod.
groups:
- name: lockstep
  rules:
  - alert: LockstepNoPrimary
    expr: |-
      max by (namespace, cluster) (lockstep_operator_cluster_condition{condition="PrimaryAvailable", status="False", reason!~"Hibernated|MovingIn|Standby|WaitingForInstances"})
    for: 30s
    labels: {severity: critical}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }} has no primary that accepts writes"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepnoprimary
  - alert: LockstepWritesLost
    expr: |-
      sum by (namespace, cluster) (increase(lockstep_operator_failover_lost_bytes_total[10m]) + increase(lockstep_operator_failover_unknown_loss_total[10m])) > 0
    labels: {severity: critical}
    annotations:
      summary: "A failover of {{ $labels.namespace }}/{{ $labels.cluster }} may have lost acknowledged writes"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepwriteslost
  - alert: LockstepDataDiffered
    expr: |-
      sum by (namespace, cluster) (increase(lockstep_operator_data_differences_total[10m])) > 0
    labels: {severity: warning}
    annotations:
      summary: "A consistency check has found that the instances of {{ $labels.namespace }}/{{ $labels.cluster }} held different data"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepdatadiffered
  - alert: LockstepReplicasInconsistent
    expr: |-
      max by (namespace, cluster) (lockstep_operator_cluster_condition{condition="ReplicasConsistent", status="False"})
    for: 15m
    labels: {severity: critical}
    annotations:
      summary: "The instances of {{ $labels.namespace }}/{{ $labels.cluster }} have held different data for 15 minutes"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepreplicasinconsistent
  - alert: LockstepConsistencyUnknown
    expr: |-
      max by (namespace, cluster) (lockstep_operator_cluster_condition{condition="ReplicasConsistent", reason=~"CheckGivenUp|CheckOverdue|NotAllCompared|DifferenceUnconfirmed|Repaired"})
      unless on (namespace, cluster) lockstep_operator_cluster_condition{reason="Hibernated"}
    for: 1d
    labels: {severity: warning}
    annotations:
      summary: "No consistency check has compared all instances of {{ $labels.namespace }}/{{ $labels.cluster }} for a day"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepconsistencyunknown
  - alert: LockstepStalled
    expr: |-
      max by (namespace, cluster) (lockstep_operator_cluster_condition{condition="Stalled", status="True"})
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }} is stalled: the message of its condition Stalled says what to do"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepstalled
  - alert: LockstepNotReady
    expr: |-
      max by (namespace, cluster) (lockstep_operator_cluster_condition{condition="Ready", status="False", reason!~"Hibernated|MovingIn|Standby"})
    for: 30m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }} has not been ready for 30 minutes"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepnotready
  - alert: LockstepReplicaLagging
    expr: |-
      max by (namespace, cluster) (lockstep_replica_lag_bytes) > 4 * 1024 * 1024
      or max by (namespace, cluster) (lockstep_operator_cluster_condition{condition="ReplicationHealthy", status="False", reason!="ReplicationNotStarted"})
    for: 2m
    labels: {severity: warning}
    annotations:
      summary: "A replica of {{ $labels.namespace }}/{{ $labels.cluster }} is disconnected, or more than 4 MiB behind"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepreplicalagging
  - alert: LockstepVolumeFull
    expr: |-
      min by (namespace, cluster, pod) (lockstep_volume_free_bytes / lockstep_volume_size_bytes) < 0.1
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: "The volume of {{ $labels.namespace }}/{{ $labels.pod }} is over 90% full, and a full volume stops writes"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepvolumefull
  - alert: LockstepCannotGrow
    expr: |-
      max by (namespace, cluster) (lockstep_memory_used_bytes / (lockstep_memory_max_bytes > 0)) > 0.75
      and on (namespace, cluster) (
        lockstep_operator_cluster_condition{condition="CanGrow", status="False", reason!="AtCeiling"}
        or (
          lockstep_operator_cluster_condition{condition="CanGrow", reason="AtCeiling"}
          unless on (namespace, cluster) increase(lockstep_evicted_keys_total[15m]) > 0
        )
      )
    for: 2m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }} uses over three quarters of maxmemory, and cannot grow"
      description: "To see which keys fill it, run: kubectl lockstep keys {{ $labels.cluster }} -n {{ $labels.namespace }}"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepcannotgrow
  - alert: LockstepMemoryFull
    expr: |-
      max by (namespace, cluster) (lockstep_memory_used_bytes / (lockstep_memory_max_bytes > 0)) > 0.9
      unless max by (namespace, cluster) (increase(lockstep_evicted_keys_total[15m])) > 0
    for: 2m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }} uses over 90% of maxmemory and evicts no keys, so it may soon refuse writes"
      description: "To see which keys fill it, run: kubectl lockstep keys {{ $labels.cluster }} -n {{ $labels.namespace }}"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepmemoryfull
  - alert: LockstepTooManyConnections
    expr: |-
      max by (namespace, cluster, pod) (lockstep_connections / lockstep_connections_max) > 0.9
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.pod }} has over 90% of the connections that maxclients allows"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#locksteptoomanyconnections
  - alert: LockstepBackupStale
    expr: |-
      max by (namespace, cluster) (lockstep_operator_cluster_condition{condition="BackupCurrent", status="False"})
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: "The backup of {{ $labels.namespace }}/{{ $labels.cluster }} lacks recent writes"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepbackupstale
  - alert: LockstepPrimaryAlone
    expr: |-
      max by (namespace, cluster) (lockstep_operator_cluster_condition{condition="QuorumSatisfied", reason="PrimaryAlone"})
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "For five minutes, only the primary of {{ $labels.namespace }}/{{ $labels.cluster }} has had its new writes"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepprimaryalone
  - alert: LockstepConditionFalse
    expr: |-
      max by (namespace, cluster, condition) (lockstep_operator_cluster_condition{condition=~"BacklogSufficient|CertificateValid|ConfigApplied|Drainable|LossBounded|MemoryBounded|QuorumSatisfied|StorageReady|UsersReady|BackupVerified|StandbyInSync", status="False"})
      unless on (namespace, cluster) lockstep_operator_cluster_condition{reason="Hibernated"}
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "The condition {{ $labels.condition }} of {{ $labels.namespace }}/{{ $labels.cluster }} has been false for 15 minutes"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepconditionfalse
  - alert: LockstepNoOperator
    expr: |-
      max by (namespace, cluster) (lockstep_epoch) unless max by (namespace, cluster) (lockstep_operator_cluster_epoch)
    for: 10m
    labels: {severity: critical}
    annotations:
      summary: "No operator manages {{ $labels.namespace }}/{{ $labels.cluster }}, so the cluster cannot fail over"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepnooperator
  - alert: LockstepOperatorsShareNode
    expr: |-
      count by (installation, node) (lockstep_operator_node_info) > 1
      and on (installation) count by (installation) (count by (installation, node) (lockstep_operator_node_info)) == 1
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "All operator pods in {{ $labels.installation }} run on {{ $labels.node }}, so no failover would follow the loss of that node for over a minute"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepoperatorssharenode
  - alert: LockstepOperatorShortOfCPU
    expr: |-
      sum by (pod) (rate(lockstep_operator_timer_lag_seconds_sum[5m])) / sum by (pod) (rate(lockstep_operator_timer_lag_seconds_count[5m])) > 0.01
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "The operator {{ $labels.pod }} is short of CPU, which slows failovers: raise its CPU request, and raise or remove its CPU limit"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepoperatorshortofcpu
  - alert: LockstepSlotsUnserved
    expr: |-
      max by (namespace, set) (lockstep_operator_shard_set_condition{condition="SlotsServed", reason="SlotsUnserved"})
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: "Some slots of {{ $labels.namespace }}/{{ $labels.set }} have no primary, so commands on their keys fail"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepslotsunserved
  - alert: LockstepSlotsLost
    expr: |-
      max by (namespace, set) (lockstep_operator_shard_set_condition{condition="SlotsIntact", status="False"})
    labels: {severity: critical}
    annotations:
      summary: "A shard of {{ $labels.namespace }}/{{ $labels.set }} has lost keys: status.lastLoss names the slots"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepslotslost
  - alert: LockstepShardSetStalled
    expr: |-
      max by (namespace, set) (lockstep_operator_shard_set_condition{condition="Stalled", status="True", reason!="ShardStalled"})
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "The shard set {{ $labels.namespace }}/{{ $labels.set }} is stalled: the message of its condition Stalled says what to do"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepshardsetstalled
  - alert: LockstepMoveStuck
    expr: |-
      time() - max by (namespace, set) (lockstep_operator_shard_set_move_phase_timestamp_seconds) > 30 * 60
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: "A move of slots in {{ $labels.namespace }}/{{ $labels.set }} has been in the same phase for 30 minutes"
      runbook_url: https://github.com/lockstep-db/lockstep/blob/main/docs/monitoring.md#lockstepmovestuck
