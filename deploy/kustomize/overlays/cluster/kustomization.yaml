# Generated from the Helm chart by tools/manifests.py. Do not edit.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
  - accounts.yaml
  - disruption-budgets.yaml
  - services.yaml
  - statefulsets.yaml
