# Google Cloud Audit Logs, including those of GKE and Google Workspace, and the Reports API of Workspace.
name: gcp
transformations:
  - type: add_condition
    conditions: &entry {protoPayload.methodName|exists: true}
  - type: add_condition
    conditions: &report {kind: 'admin#reports#activity'}

  - type: add_condition
    rule_conditions: [{type: logsource, product: kubernetes}]
    conditions: {protoPayload.serviceName: k8s.io}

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
      - type: field_name_prefix_mapping
        mapping: {data.protoPayload.: protoPayload.}
