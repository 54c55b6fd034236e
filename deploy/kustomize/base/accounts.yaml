# Generated from the Helm chart by tools/manifests.py. Do not edit.
# It has no rights.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: varpulis
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/version: "0.5.0"
automountServiceAccountToken: false
