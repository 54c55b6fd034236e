apiVersion: 1
providers:
  - name: varpulis
    folder: Varpulis
    type: file
    options:
      path: /var/lib/grafana/dashboards/varpulis # put varpulis-overview.json and varpulis-cluster.json there
