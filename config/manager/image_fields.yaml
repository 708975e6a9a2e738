# The instances run the operator's own image, so "images" changes theirs too, here
# and in every overlay. It is in an annotation because a path cannot pick one
# variable of the environment: kustomize would rewrite those of other deployments.
images:
- kind: Deployment
  path: spec/template/metadata/annotations/lockstep.dev\/instance-image
