# The audit log of the Kubernetes API server.
name: kubernetes
transformations:
  - type: add_condition
    conditions: &event {auditID|exists: true, verb|exists: true}

  - type: nest
    rule_conditions: [{type: logsource, product: kubernetes}]
    items:
      - type: add_condition
        conditions: *event
      - type: field_name_mapping
        mapping:
          apiGroup: objectRef.apiGroup
          hostPath: requestObject.spec.volumes.hostPath.path
          # Dropping capabilities makes a container less privileged.
          capabilities: requestObject.spec.containers.securityContext.capabilities.add
