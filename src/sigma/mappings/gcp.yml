# Google Cloud Audit Logs, including those of GKE and Google Workspace, and the Reports API of Workspace.
name: gcp
transformations:
  - type: add_condition
    conditions: &entry {protoPayload.methodName|exists: true}
  - type: add_condition
    conditions: &report {kind: 'admin#reports#activity'}

  # GKE has the method `io.k8s.core.v1.pods.exec.create` for the resource `core/v1/namespaces/shop/pods/web/exec`.
  - type: nest
    rule_conditions: [{type: logsource, product: kubernetes}]
    items:
      - type: add_condition
        conditions: {protoPayload.serviceName: k8s.io}
      - type: replace_string
        field_name_conditions: [{type: include_fields, fields: [verb]}]
        regex: &word '^([\w.-]+\*?)$'
        replacement: '*.\1'
      - type: replace_string
        field_name_conditions: [{type: include_fields, fields: [objectRef.resource, objectRef.subresource]}]
        regex: *word
        replacement: '*.\1.*'
      - type: replace_string
        field_name_conditions: [{type: include_fields, fields: [apiGroup, objectRef.apiGroup]}]
        regex: *word
        replacement: '\1/*'
      - type: replace_string
        field_name_conditions: [{type: include_fields, fields: [objectRef.namespace]}]
        regex: *word
        replacement: '*/namespaces/\1/*'
      # The status has the codes of gRPC.
      - type: map_string
        field_name_conditions: [{type: include_fields, fields: [responseStatus.code]}]
        mapping: {'401': '16', '403': '7', '404': '5', '409': ['6', '10']}
      - type: field_name_mapping
        mapping:
          verb: protoPayload.methodName
          objectRef.resource: protoPayload.methodName
          objectRef.subresource: protoPayload.methodName
          apiGroup: protoPayload.resourceName
          objectRef.apiGroup: protoPayload.resourceName
          objectRef.namespace: protoPayload.resourceName
          responseStatus.code: protoPayload.status.code
          user.username: protoPayload.authenticationInfo.principalEmail
          userAgent: protoPayload.requestMetadata.callerSuppliedUserAgent
          sourceIPs: protoPayload.requestMetadata.callerIp
          hostPath: requestObject.spec.volumes.hostPath.path
          capabilities: requestObject.spec.containers.securityContext.capabilities.add
      - type: field_name_prefix_mapping
        mapping: {requestObject.: protoPayload.request., responseObject.: protoPayload.response.}

  - type: nest
    rule_cond_op: or
    rule_conditions: [{type: logsource, product: gcp}, {type: logsource, product: google_workspace}]
    items:
      - type: add_condition
        conditions: {protoPayload.serviceName: [admin.googleapis.com, login.googleapis.com]}
      - type: add_condition
        rule_cond_not: true
        rule_cond_op: or
        rule_conditions: [{type: logsource, service: google_workspace.admin}, {type: logsource, service: google_workspace.login}]
        conditions: *entry
      - type: add_condition
        rule_cond_not: true
        rule_conditions: [{type: logsource, service: gcp.audit}]
        conditions: *report
      # Rules omit the project from the name of a log, and the API version from some methods.
      - type: replace_string
        field_name_conditions: [{type: include_fields, fields: [data.protoPayload.logName]}]
        regex: '^(cloudaudit\.)'
        replacement: '*/logs/\1'
      - type: replace_string
        field_name_conditions: [{type: include_fields, fields: [gcp.audit.method_name]}]
        regex: '^([Cc]ompute\.)'
        replacement: '*.\1'
      - type: replace_string
        field_name_conditions: [{type: include_fields, fields: [gcp.audit.method_name]}]
        regex: '^v\*\.([Cc]ompute\.)'
        replacement: 'beta.\1'
      # The Reports API names the application, not its service.
      - type: map_string
        field_name_conditions: [{type: include_fields, fields: [eventService, protoPayload.serviceName, protoPayload.Servicename]}]
        mapping: {admin.googleapis.com: admin, login.googleapis.com: login}
      - type: field_name_mapping
        mapping:
          gcp.audit.method_name: protoPayload.methodName
          gcp.audit.service_name: protoPayload.serviceName
          gcp.audit.resource_name: protoPayload.resourceName
          data.protoPayload.logName: logName
          data.protoPayload.resource.type: resource.type
          eventService: [protoPayload.serviceName, id.applicationName]
          eventName: [protoPayload.metadata.event.eventName, events.name]
          protoPayload.Servicename: [protoPayload.serviceName, id.applicationName]
          protoPayload.serviceName: id.applicationName
          protoPayload.metadata.event.eventName: events.name
          new_value: ['protoPayload.metadata.event.parameter.[name=NEW_VALUE].value', 'events.parameters.[name=NEW_VALUE].value']
          old_value: ['protoPayload.metadata.event.parameter.[name=OLD_VALUE].value', 'events.parameters.[name=OLD_VALUE].value']
          setting_name: ['protoPayload.metadata.event.parameter.[name=SETTING_NAME].value', 'events.parameters.[name=SETTING_NAME].value']
      - type: field_name_prefix_mapping
        mapping: {data.protoPayload.: protoPayload.}
