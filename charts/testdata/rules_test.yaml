# For promtool test rules. Each fault lasts 40 minutes: its alert fires by then, and has cleared 20 minutes later.
rule_files: [../lockstep/files/rules.yaml]
tests:
- name: LockstepNoPrimary
  interval: 1m
  input_series:
  - series: lockstep_operator_cluster_condition{namespace="n",cluster="c",condition="PrimaryAvailable",status="False",reason="PrimaryUnreachable"}
    values: 1x40 stale
  - series: lockstep_operator_cluster_condition{namespace="n",cluster="asleep",condition="PrimaryAvailable",status="False",reason="Hibernated"}
    values: 1x80
  promql_expr_test:
  - expr: count by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepNoPrimary",namespace="n",cluster="c"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
- name: LockstepWritesLost
  interval: 1m
  input_series:
  - series: lockstep_operator_failover_lost_bytes_total{namespace="n",cluster="c",pod="p"}
    values: 0x35 588x45
  - series: lockstep_operator_failover_unknown_loss_total{namespace="n",cluster="c",pod="p"}
    values: 0x80
  promql_expr_test:
  - expr: count by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepWritesLost",namespace="n",cluster="c"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
- name: LockstepDataDiffered
  interval: 1m
  input_series:
  - series: lockstep_operator_data_differences_total{namespace="n",cluster="c",pod="p"}
    values: 0x35 1x45
  promql_expr_test:
  - expr: count by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepDataDiffered",namespace="n",cluster="c"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
- name: LockstepReplicasInconsistent
  interval: 1m
  input_series:
  - series: lockstep_operator_cluster_condition{namespace="n",cluster="c",condition="ReplicasConsistent",status="False",reason="PrimaryDiffers"}
    values: 1x40 stale
  - series: lockstep_operator_cluster_condition{namespace="n",cluster="new",condition="ReplicasConsistent",status="Unknown",reason="NotChecked"}
    values: 1x80
  promql_expr_test:
  - expr: count by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepReplicasInconsistent",namespace="n",cluster="c"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
- name: LockstepConsistencyUnknown, which takes a day
  interval: 4m
  input_series:
  - series: lockstep_operator_cluster_condition{namespace="n",cluster="c",condition="ReplicasConsistent",status="Unknown",reason="CheckGivenUp"}
    values: 1x380 stale
  - series: lockstep_operator_cluster_condition{namespace="n",cluster="off",condition="ReplicasConsistent",status="Unknown",reason="ChecksDisabled"}
    values: 1x400
  - series: lockstep_operator_cluster_condition{namespace="n",cluster="asleep",condition="ReplicasConsistent",status="Unknown",reason="CheckOverdue"}
    values: 1x400
  - series: lockstep_operator_cluster_condition{namespace="n",cluster="asleep",condition="Ready",status="False",reason="Hibernated"}
    values: 1x400
  promql_expr_test:
  - expr: count by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})
    eval_time: 25h
    exp_samples: [{labels: '{alertname="LockstepConsistencyUnknown",namespace="n",cluster="c"}', value: 1}]
  - {expr: ALERTS, eval_time: 26h, exp_samples: []}
- name: LockstepStalled
  interval: 1m
  input_series:
  - series: lockstep_operator_cluster_condition{namespace="n",cluster="c",condition="Stalled",status="True",reason="SpecInvalid"}
    values: 1x40 stale
  promql_expr_test:
  - expr: count by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepStalled",namespace="n",cluster="c"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
- name: LockstepNotReady
  interval: 1m
  input_series:
  - series: lockstep_operator_cluster_condition{namespace="n",cluster="c",condition="Ready",status="False",reason="InstancesNotReady"}
    values: 1x40 stale
  promql_expr_test:
  - expr: count by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepNotReady",namespace="n",cluster="c"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
- name: LockstepReplicaLagging
  interval: 1m
  input_series:
  - series: lockstep_replica_lag_bytes{namespace="n",cluster="c",pod="p"}
    values: 9000000x40 100x40
  promql_expr_test:
  - expr: count by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepReplicaLagging",namespace="n",cluster="c"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
- name: LockstepVolumeFull
  interval: 1m
  input_series:
  - series: lockstep_volume_free_bytes{namespace="n",cluster="c",pod="p"}
    values: 5x40 50x40
  - series: lockstep_volume_size_bytes{namespace="n",cluster="c",pod="p"}
    values: 100x80
  promql_expr_test:
  - expr: count by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepVolumeFull",namespace="n",cluster="c"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
- name: LockstepCannotGrow
  interval: 1m
  input_series:
  - series: lockstep_memory_used_bytes{namespace="n",cluster="c",pod="p"}
    values: 70x10 80x90
  - series: lockstep_memory_max_bytes{namespace="n",cluster="c",pod="p"}
    values: 100x100
  - series: lockstep_evicted_keys_total{namespace="n",cluster="c",pod="p"}
    values: 0x40 1+1x60
  - series: lockstep_operator_cluster_condition{namespace="n",cluster="c",condition="CanGrow",status="False",reason="AtCeiling"}
    values: 1x70 stale
  - series: lockstep_operator_cluster_condition{namespace="n",cluster="c",condition="CanGrow",status="False",reason="NodeFull"}
    values: _x71 1x29
  promql_expr_test:
  - {expr: ALERTS, eval_time: 10m, exp_samples: []}
  - expr: count by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepCannotGrow",namespace="n",cluster="c"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
  - expr: count by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})
    eval_time: 90m
    exp_samples: [{labels: '{alertname="LockstepCannotGrow",namespace="n",cluster="c"}', value: 1}]
- name: LockstepMemoryFull
  interval: 1m
  input_series:
  - series: lockstep_memory_used_bytes{namespace="n",cluster="c",pod="p"}
    values: 95x80
  - series: lockstep_memory_max_bytes{namespace="n",cluster="c",pod="p"}
    values: 100x80
  - series: lockstep_evicted_keys_total{namespace="n",cluster="c",pod="p"}
    values: 0x40 1+1x40
  promql_expr_test:
  - expr: count by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepMemoryFull",namespace="n",cluster="c"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
- name: LockstepTooManyConnections
  interval: 1m
  input_series:
  - series: lockstep_connections{namespace="n",cluster="c",pod="p"}
    values: 95x40 5x40
  - series: lockstep_connections_max{namespace="n",cluster="c",pod="p"}
    values: 100x80
  promql_expr_test:
  - expr: count by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepTooManyConnections",namespace="n",cluster="c"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
- name: LockstepBackupStale
  interval: 1m
  input_series:
  - series: lockstep_operator_cluster_condition{namespace="n",cluster="c",condition="BackupCurrent",status="False",reason="Stale"}
    values: 1x40 stale
  promql_expr_test:
  - expr: count by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepBackupStale",namespace="n",cluster="c"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
- name: LockstepPrimaryAlone
  interval: 1m
  input_series:
  - series: lockstep_operator_cluster_condition{namespace="n",cluster="c",condition="QuorumSatisfied",status="False",reason="PrimaryAlone"}
    values: 1x10 stale
  promql_expr_test:
  - {expr: 'ALERTS{alertstate="firing"}', eval_time: 4m, exp_samples: []}
  - expr: count by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})
    eval_time: 6m
    exp_samples: [{labels: '{alertname="LockstepPrimaryAlone",namespace="n",cluster="c"}', value: 1}]
  - {expr: ALERTS, eval_time: 20m, exp_samples: []}
- name: LockstepConditionFalse
  interval: 1m
  input_series:
  - series: lockstep_operator_cluster_condition{namespace="n",cluster="c",condition="UsersReady",status="False",reason="PasswordMissing"}
    values: 1x40 stale
  promql_expr_test:
  - expr: count by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepConditionFalse",namespace="n",cluster="c"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
- name: LockstepNoOperator
  interval: 1m
  input_series:
  - series: lockstep_epoch{namespace="n",cluster="c",pod="p"}
    values: 1x80
  - series: lockstep_operator_cluster_epoch{namespace="n",cluster="c",pod="p"}
    values: _x41 1x40
  promql_expr_test:
  - expr: count by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepNoOperator",namespace="n",cluster="c"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
- name: LockstepOperatorsShareNode
  interval: 1m
  input_series:
  - series: lockstep_operator_node_info{installation="shared",node="w1",pod="a"}
    values: 1x80
  - series: lockstep_operator_node_info{installation="shared",node="w1",pod="b"}
    values: 1x40 stale
  - series: lockstep_operator_node_info{installation="shared",node="w2",pod="c"}
    values: _x41 1x40
  - series: lockstep_operator_node_info{installation="alone",node="w1",pod="a"}
    values: 1x80
  promql_expr_test:
  - expr: count by (alertname, installation) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepOperatorsShareNode",installation="shared"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
- name: LockstepOperatorShortOfCPU
  interval: 1m
  input_series: # 250 samples a minute: 20 ms late for 40 minutes, 1 ms late, and 1 ms late with one pause of 30 s
  - series: lockstep_operator_timer_lag_seconds_sum{pod="throttled"}
    values: 0+5x40 200+0.25x40
  - series: lockstep_operator_timer_lag_seconds_count{pod="throttled"}
    values: 0+250x80
  - series: lockstep_operator_timer_lag_seconds_sum{pod="well"}
    values: 0+0.25x80
  - series: lockstep_operator_timer_lag_seconds_count{pod="well"}
    values: 0+250x80
  - series: lockstep_operator_timer_lag_seconds_sum{pod="paused"}
    values: 0+0.25x35 39+0.25x45
  - series: lockstep_operator_timer_lag_seconds_count{pod="paused"}
    values: 0+250x80
  promql_expr_test:
  - expr: count by (alertname, pod) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepOperatorShortOfCPU",pod="throttled"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
- name: LockstepSlotsUnserved
  interval: 1m
  input_series:
  - series: lockstep_operator_shard_set_condition{namespace="n",set="s",condition="SlotsServed",status="False",reason="SlotsUnserved"}
    values: 1x40 stale
  - series: lockstep_operator_shard_set_condition{namespace="n",set="asleep",condition="SlotsServed",status="False",reason="Hibernated"}
    values: 1x80
  promql_expr_test:
  - expr: count by (alertname, namespace, set) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepSlotsUnserved",namespace="n",set="s"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
- name: LockstepSlotsLost
  interval: 1m
  input_series:
  - series: lockstep_operator_shard_set_condition{namespace="n",set="s",condition="SlotsIntact",status="False",reason="SlotsLost"}
    values: 1x40 stale
  promql_expr_test:
  - expr: count by (alertname, namespace, set) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepSlotsLost",namespace="n",set="s"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
- name: LockstepShardSetStalled
  interval: 1m
  input_series:
  - series: lockstep_operator_shard_set_condition{namespace="n",set="s",condition="Stalled",status="True",reason="DoesNotFit"}
    values: 1x40 stale
  - series: lockstep_operator_shard_set_condition{namespace="n",set="told",condition="Stalled",status="True",reason="ShardStalled"}
    values: 1x80
  promql_expr_test:
  - expr: count by (alertname, namespace, set) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepShardSetStalled",namespace="n",set="s"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
- name: LockstepMoveStuck
  interval: 1m
  input_series:
  - series: lockstep_operator_shard_set_move_phase_timestamp_seconds{namespace="n",set="s",phase="Done"}
    values: 60x40 stale
  - series: lockstep_operator_shard_set_move_phase_timestamp_seconds{namespace="n",set="busy",phase="Copying"}
    values: 0+60x80
  promql_expr_test:
  - expr: count by (alertname, namespace, set) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples: [{labels: '{alertname="LockstepMoveStuck",namespace="n",set="s"}', value: 1}]
  - {expr: ALERTS, eval_time: 60m, exp_samples: []}
