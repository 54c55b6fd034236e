# Generated from the Helm chart by tools/manifests.py. Do not edit.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - accounts.yaml
  - network-policy.yaml
