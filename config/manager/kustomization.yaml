apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- namespace.yaml
- operator.yaml
images:
- name: ghcr.io/lockstep-db/lockstep
  newTag: 0.9.0
configurations:
- image_fields.yaml
