{{- /* dig, since `helm upgrade --reuse-values` from an earlier release brings no networkPolicy. */}}
{{- if dig "networkPolicy" "create" false .Values.AsMap }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "lockstep.fullname" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "lockstep.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "lockstep.selectorLabels" . | nindent 6 }}
  policyTypes:
  - Ingress
  ingress:
  # A standby learns at this port that the leader has exited, and takes over without waiting for the lock to expire.
  - from:
    - podSelector:
        matchLabels:
          {{- include "lockstep.selectorLabels" . | nindent 10 }}
    ports:
    - port: 8081
      protocol: TCP
  - ports:
    - port: 8080
      protocol: TCP
    {{- with dig "networkPolicy" "metrics" list .Values.AsMap }}
    from:
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
