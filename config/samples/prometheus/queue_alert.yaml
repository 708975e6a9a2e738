# An alert on a queue, for the Prometheus Operator. Without that, load what is below spec as a rule file.
# The cluster needs: spec.monitoring.keys: [{name: celery}]
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: queues
  labels: {release: kube-prometheus-stack} # what your Prometheus selects
spec:
  groups:
  - name: queues
    rules:
    - alert: QueueTooLong
      # Without the label "pod", a failover does not start the ten minutes anew.
      expr: max by (namespace, cluster, key) (max_over_time(lockstep_key_length{key="celery"}[1m])) > 1000
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} jobs wait in {{ $labels.key }} of {{ $labels.namespace }}/{{ $labels.cluster }}"
