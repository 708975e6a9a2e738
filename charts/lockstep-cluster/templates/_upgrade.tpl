{{/*
Fails an upgrade that puts another object in the place of one that the release has: Helm would delete that one.
A dependency cannot see its siblings, so an object of another alias may be a sibling's, or this one's before the alias
changed. That is refused only if the data would go with the object.
*/}}
{{- define "lockstep-cluster.refuseReplacement" -}}
{{- $name := include "lockstep-cluster.name" . -}}
{{- $defaultName := include "lockstep-cluster.name" (dict "Values" (dict "name" "") "Chart" .Chart "Release" .Release) -}}
{{- $creates := not (lookup "lockstep.dev/v1alpha1" .Values.kind .Release.Namespace $name) -}}
{{- range $kind := list "LockstepCluster" "LockstepShardSet" -}}
{{- range $old := get (lookup "lockstep.dev/v1alpha1" $kind $.Release.Namespace "") "items" | default list -}}
{{- $oldName := $old.metadata.name -}}
{{- $annotations := dig "metadata" "annotations" dict $old -}}
{{- if and $creates (eq $oldName $name) -}}
{{- fail (printf "%s is a %s, and an upgrade to another kind would delete it: set kind back to %s. To turn a cluster into shards, create a set that adopts it" $name $kind $kind) -}}
{{- end -}}
{{- $deletable := and (ne $oldName $name) (eq (get $annotations "meta.helm.sh/release-name") $.Release.Name) (ne (get $annotations "helm.sh/resource-policy") "keep") -}}
{{- /* The chart of release 0.4.0 recorded no alias. */ -}}
{{- $alias := get $annotations "lockstep.dev/chart-alias" -}}
{{- $own := or (eq $alias $.Chart.Name) (and $creates (not $alias) (or (eq $oldName $defaultName) (eq $.Chart.Name "lockstep-cluster"))) -}}
{{- $keep := printf "To leave %s running outside the release, run: kubectl annotate --namespace %s %s/%s helm.sh/resource-policy=keep" $oldName $.Release.Namespace (lower $kind) $oldName -}}
{{- if and $deletable $own -}}
{{- fail (printf "an upgrade to the name %s would delete %s, and start an empty store: set name back to %s. %s" $name $oldName $oldName $keep) -}}
{{- end -}}
{{- if and $deletable $creates (not $.Values.additional) (include "lockstep-cluster.dataGoesWith" (dig "template" $old.spec $old.spec)) -}}
{{- fail (printf "this upgrade creates %s, and would delete %s with its data if only the alias has changed: then set name to %s. If the release is to have both, set additional to true" $name $oldName $oldName) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/* Given the spec of a cluster, is not empty if deleting the cluster deletes its data. */}}
{{- define "lockstep-cluster.dataGoesWith" -}}
{{- if or (dig "storage" "ephemeral" false .) (eq (dig "storage" "whenDeleted" "" .) "Delete") }}true{{ end -}}
{{- end }}

{{/*
Given the live object and a field of its spec, is not empty if Helm applies the object on the server's side, and
another manager has set that field. Helm's number would then be a conflict, and leaving the field out keeps the live one.
A client-side upgrade must not leave it out: that sends only what has changed in the manifest, and would delete the field.
*/}}
{{- define "lockstep-cluster.scaledByOthers" -}}
{{- $field := printf "f:%s" (last .) -}}
{{- $helmApplies := false -}}
{{- $otherOwns := false -}}
{{- range dig "metadata" "managedFields" list (first .) -}}
{{- $owns := hasKey (dig "fieldsV1" "f:spec" dict .) $field -}}
{{- if hasKey (dig "fieldsV1" "f:metadata" "f:annotations" dict .) "f:lockstep.dev/chart-replicas" -}}
{{- $helmApplies = or $helmApplies (eq .operation "Apply") -}}
{{- else -}}
{{- $otherOwns = or $otherOwns $owns -}}
{{- end -}}
{{- end -}}
{{- if and $helmApplies $otherOwns }}true{{ end -}}
{{- end }}
