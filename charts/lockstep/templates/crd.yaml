{{- if .Values.crds.install }}
{{- /* A template and not in crds/: what is there is installed once and never
upgraded, and an operator that is newer than its resource's definition has rules
that nobody enforces. */}}
{{- range $name := list "lockstepclusters.lockstep.dev" "lockstepbackups.lockstep.dev" "lockstepshardsets.lockstep.dev" }}
{{- $present := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" $name }}
{{- if $present }}
{{- $of := dig "metadata" "annotations" "meta.helm.sh/release-name" "" $present }}
{{- $in := dig "metadata" "annotations" "meta.helm.sh/release-namespace" "" $present }}
{{- if or (ne $of $.Release.Name) (ne $in $.Release.Namespace) }}
{{- $owner := ternary "no Helm release" (printf "the release %s in namespace %s" $of $in) (empty $of) }}
{{- $take := printf "kubectl label crd %s --overwrite app.kubernetes.io/managed-by=Helm && kubectl annotate crd %s --overwrite meta.helm.sh/release-name=%s meta.helm.sh/release-namespace=%s" $name $name $.Release.Name $.Release.Namespace }}
{{- fail (printf "the custom resource definition %s is there already and belongs to %s: if that is still in use, install this release with --set crds.install=false, and keep the definition at the newest operator's version; if not, let this release take the definition over: %s" $name $owner $take) }}
{{- end }}
{{- end }}
{{- end }}
{{- range list "files/crd.yaml" "files/crd-backups.yaml" "files/crd-shardsets.yaml" }}
{{ $.Files.Get . | replace "\nmetadata:\n  annotations:\n" "\nmetadata:\n  annotations:\n    helm.sh/resource-policy: keep\n" }}
{{- end }}
{{- end }}
