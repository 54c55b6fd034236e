# AWS CloudTrail. Rules use the native names, with few exceptions.
name: cloudtrail
transformations:
  - type: add_condition
    conditions: &event {eventSource|endswith: .amazonaws.com}

  - type: nest
    rule_cond_op: or
    rule_conditions: [{type: logsource, product: aws}, {type: logsource, service: cloudtrail}]
    items:
      - type: add_condition
        conditions: *event
      - type: field_name_mapping
        mapping: {src_ip: sourceIPAddress}
