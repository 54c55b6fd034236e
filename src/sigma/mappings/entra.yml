# Microsoft Entra ID and Azure activity logs. Diagnostic settings write `properties.riskState`, Microsoft Graph
# `riskState`, and Log Analytics `RiskState`. Rules use all three spellings, and the labels of the portal.
name: entra
transformations:
  - type: add_condition
    conditions: &diagnostic
      resourceId|exists: true
      category: ['*SignInLogs', AuditLogs, '*RiskEvents', Administrative, Alert, Policy, Security]
  - type: add_condition
    conditions: &table {Type: ['*SignInLogs', AuditLogs, 'AAD*RiskEvents', AzureActivity]}
  - type: add_condition
    conditions: &graph_sign_in {conditionalAccessStatus|exists: true}
  - type: add_condition
    conditions: &graph_audit {loggedByService|exists: true}
  - type: add_condition
    conditions: &graph_risk {riskEventType|exists: true}

  # Rules for other services, or for none, see all of these logs.
  - type: nest
    rule_cond_expr: azure and not (signin or audit or risk or pim or activity)
    rule_conditions:
      azure: {type: logsource, product: azure}
      signin: &sign_in_rules {type: logsource, product: azure, service: signinlogs}
      audit: &audit_rules {type: logsource, product: azure, service: auditlogs}
      risk: &risk_rules {type: logsource, product: azure, service: riskdetection}
      pim: &pim_rules {type: logsource, product: azure, service: pim}
      activity: &activity_rules {type: logsource, product: azure, service: activitylogs}
    items:
      - {type: add_condition, conditions: *diagnostic}
      - {type: add_condition, conditions: *table}
      - {type: add_condition, conditions: *graph_sign_in}
      - {type: add_condition, conditions: *graph_audit}
      - {type: add_condition, conditions: *graph_risk}

  - type: nest
    rule_conditions: [*sign_in_rules]
    items:
      - {type: add_condition, conditions: {category: '*SignInLogs'}}
      - {type: add_condition, conditions: {Type: '*SignInLogs'}}
      - {type: add_condition, conditions: *graph_sign_in}
      # The status is an object with an error code.
      - type: map_string
        field_name_conditions: [{type: include_fields, fields: [Status, properties.message, ClientApp]}]
        mapping: {Success: '0', Device Code: deviceCode, Other client: Other clients}
      - type: field_name_mapping
        mapping:
          ResultType: [resultType, status.errorCode, properties.status.errorCode]
          resultType: [ResultType, status.errorCode, properties.status.errorCode]
          ResultDescription: [resultDescription, status.failureReason, properties.status.failureReason]
          Resultdescription: [ResultDescription, resultDescription, status.failureReason, properties.status.failureReason]
          callerIpAddress: [ipAddress, IPAddress]
          location: Location
          Status: [properties.status, status]
          AuthenticationRequirement: [properties.authenticationRequirement, authenticationRequirement]
          ClientApp: [properties.clientAppUsed, clientAppUsed, ClientAppUsed]
          conditionalAccessStatus: [properties.conditionalAccessStatus, ConditionalAccessStatus]
          DeviceDetail.deviceId: [properties.deviceDetail.deviceId, deviceDetail.deviceId]
          DeviceDetail.isCompliant: [properties.deviceDetail.isCompliant, deviceDetail.isCompliant]
          DeviceDetail.trusttype: [properties.deviceDetail.trustType, deviceDetail.trustType, DeviceDetail.trustType]
          homeTenantId: [properties.homeTenantId, HomeTenantId]
          NetworkLocationDetails: [properties.networkLocationDetails, networkLocationDetails]
          ResourceDisplayName: [properties.resourceDisplayName, resourceDisplayName]
          resourceTenantId: [properties.resourceTenantId, ResourceTenantId]
          RiskState: [properties.riskState, riskState]
          userAgent: [properties.userAgent, UserAgent]
          Username: [properties.userPrincipalName, userPrincipalName, UserPrincipalName]
          properties.appId: [appId, AppId]
          properties.authenticationRequirement: [authenticationRequirement, AuthenticationRequirement]
          properties.deviceDetail.deviceId: [deviceDetail.deviceId, DeviceDetail.deviceId]
          properties.message: [properties.authenticationProtocol, authenticationProtocol, AuthenticationProtocol]

  - type: nest
    rule_conditions: [*audit_rules]
    items:
      # One SigmaHQ rule of this service tests an operation of the activity log.
      - {type: add_condition, conditions: {category: AuditLogs}}
      - {type: add_condition, conditions: {Type: AuditLogs}}
      - {type: add_condition, conditions: *graph_audit}
      - {type: add_condition, conditions: {OperationName: Assigns the caller to user access admin}}
      - type: field_name_mapping
        mapping:
          properties.message: &activity [operationName, OperationName, activityDisplayName]
          operationName: *activity
          OperationName: *activity
          ActivityDisplayName: *activity
          activityType: *activity
          ActivityType: *activity
          category: [category, properties.category, Category]
          Category: [properties.category, category]
          LoggedByService: [properties.loggedByService, loggedByService]
          Status: [properties.result, result, Result]
          properties.result: [result, Result]
          failure_status_reason: [properties.resultReason, resultReason, ResultReason]
          Initiatedby: [properties.initiatedBy.user.userPrincipalName, initiatedBy.user.userPrincipalName, InitiatedBy.user.userPrincipalName]
          properties.initiatedBy: [initiatedBy, InitiatedBy]
          additionalDetails.additionalInfo: [properties.additionalDetails.value, additionalDetails.value, AdditionalDetails.value]
          Target: [properties.targetResources.userPrincipalName, targetResources.userPrincipalName, TargetResources.userPrincipalName]
          TargetResources: [properties.targetResources, targetResources]
          properties.targetResources: [targetResources, TargetResources]
          targetResources.type: [properties.targetResources.type, TargetResources.type]
          TargetResources.modifiedProperties: [properties.targetResources.modifiedProperties, targetResources.modifiedProperties]
          TargetResources.ModifiedProperties.DisplayName:
            - properties.targetResources.modifiedProperties.displayName
            - targetResources.modifiedProperties.displayName
            - TargetResources.modifiedProperties.displayName
          TargetResources.ModifiedProperties.NewValue: &new_value
            - properties.targetResources.modifiedProperties.newValue
            - targetResources.modifiedProperties.newValue
            - TargetResources.modifiedProperties.newValue
          TargetResources.modifiedProperties.newValue: *new_value
          ConsentContext.IsAdminConsent:
            - properties.targetResources.modifiedProperties.[displayName=ConsentContext.IsAdminConsent].newValue
            - targetResources.modifiedProperties.[displayName=ConsentContext.IsAdminConsent].newValue
            - TargetResources.modifiedProperties.[displayName=ConsentContext.IsAdminConsent].newValue
      - type: map_string
        mapping: {Service Principal: ServicePrincipal}
      # A modified property is a JSON value within a string.
      - type: map_string
        field_name_conditions: [{type: include_fields, mode: re, fields: ['.*IsAdminConsent']}]
        mapping: {'false': '"False"', 'true': '"True"'}

  - type: nest
    rule_cond_op: or
    rule_conditions: [*risk_rules, *pim_rules]
    items:
      - {type: add_condition, conditions: {category: '*RiskEvents'}}
      - {type: add_condition, conditions: {Type: 'AAD*RiskEvents'}}
      - {type: add_condition, conditions: *graph_risk}
      - type: field_name_mapping
        mapping:
          riskEventType: [properties.riskEventType, RiskEventType]

  - type: nest
    rule_conditions: [*activity_rules]
    items:
      - {type: add_condition, conditions: {resourceId|exists: true, category: [Administrative, Alert, Policy, Security]}}
      - {type: add_condition, conditions: {Type: AzureActivity}}
      # Diagnostic settings name the provider only within the resource ID.
      - type: replace_string
        field_name_conditions: [{type: include_fields, fields: [ResourceProviderValue]}]
        regex: '^([\w.]+)$'
        replacement: '*/providers/\1/*'
      - type: field_name_mapping
        mapping:
          operationName: [OperationNameValue, OperationName]
          OperationNameValue: operationName
          CategoryValue: category
          category: [CategoryValue, Category]
          resourceId: [ResourceId, _ResourceId]
          ResourceId: [resourceId, _ResourceId]
          ResourceProviderValue: [resourceProviderName.value, resourceId]
