# The Okta System Log.
name: okta
transformations:
  - type: add_condition
    conditions: &event {eventType|exists: true, published|exists: true, actor|exists: true}

  - type: nest
    rule_cond_op: or
    rule_conditions: [{type: logsource, product: okta}, {type: logsource, service: okta}]
    items:
      - type: add_condition
        conditions: *event
      # Older rules write the names in lowercase.
      - type: field_name_mapping
        mapping:
          eventtype: eventType
          legacyeventtype: legacyEventType
          displaymessage: displayMessage
          actor.alternateid: actor.alternateId
          target.displayname: target.displayName
          securitycontext.isproxy: securityContext.isProxy
          debugcontext.debugdata.requesturi: debugContext.debugData.requestUri
          debugcontext.debugdata.behaviors: debugContext.debugData.behaviors
          debugcontext.debugdata.logonlysecuritydata: debugContext.debugData.logOnlySecurityData
