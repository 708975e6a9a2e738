# A deletion in the foreground takes a cluster's pods before its finalizers are done. A shard would
# stop serving, and lose ephemeral data, before other shards have its slots.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: lockstep-shard-deletion
spec:
  matchConstraints:
    resourceRules:
    - apiGroups: [lockstep.dev]
      apiVersions: ["*"]
      operations: [DELETE]
      resources: [lockstepclusters]
  matchConditions:
  - name: shard
    expression: has(oldObject.metadata.finalizers) && 'lockstep.dev/slots' in oldObject.metadata.finalizers
  # The garbage collector deletes a shard only with its set.
  - name: not-the-garbage-collector
    expression: >-
      !(request.userInfo.username in
      ['system:kube-controller-manager', 'system:serviceaccount:kube-system:generic-garbage-collector'])
  validations:
  - expression: "!has(request.options.propagationPolicy) || request.options.propagationPolicy != 'Foreground'"
    reason: Forbidden
    message: a shard needs its pods until its slots have moved. Delete it with --cascade=background, or scale its set
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: lockstep-shard-deletion
spec:
  policyName: lockstep-shard-deletion
  validationActions: [Deny]
