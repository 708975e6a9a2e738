apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- bases/lockstep.dev_lockstepclusters.yaml
- bases/lockstep.dev_lockstepbackups.yaml
- bases/lockstep.dev_lockstepshardsets.yaml
