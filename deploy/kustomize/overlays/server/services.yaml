# Generated from the Helm chart by tools/manifests.py. Do not edit.
apiVersion: v1
kind: Service
metadata:
  name: varpulis
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/version: "0.5.0"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/component: server
  ports:
    - {name: http, port: 9000, targetPort: http}
---
# Gives each pod a name, also before it is ready and while it stops.
apiVersion: v1
kind: Service
metadata:
  name: varpulis-server
  labels:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/version: "0.5.0"
    app.kubernetes.io/component: server
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: varpulis
    app.kubernetes.io/instance: "varpulis"
    app.kubernetes.io/component: server
  ports:
    - {name: metrics, port: 9090, targetPort: metrics}
