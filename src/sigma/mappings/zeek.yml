# Zeek logs. `_path` names the log. Zeek's own JSON omits it, so there the fields identify the log.
name: zeek
transformations:
  - type: add_condition
    conditions: {_path|exists: true, ts|exists: true}
  - type: add_condition
    conditions: {uid|exists: true, id.orig_h|exists: true}
  - type: add_condition
    conditions: {ts|exists: true, certificate.serial|exists: true}
  - type: add_condition
    conditions: {ts|exists: true, fuid|exists: true}

  - type: nest
    rule_conditions: [{type: logsource, product: zeek}]
    items:
      # As a prefix, it also covers variants such as `dns_red`, and rules without a service.
      - type: add_condition
        template: true
        conditions: {_path: $service*}
      - type: add_condition
        rule_conditions: [{type: logsource, service: conn}]
        conditions: &conn {_path: null, conn_state|exists: true}
      - type: add_condition
        rule_conditions: [{type: logsource, service: dce_rpc}]
        conditions: {_path: null, id.orig_h|exists: true, operation|exists: true}
      - type: nest
        rule_conditions: [{type: logsource, service: dns}]
        items: &dns
          - {type: add_condition, conditions: {_path: null, id.orig_h|exists: true, query|exists: true}}
          - {type: add_condition, conditions: {_path: null, rejected|exists: true, Z|exists: true}}
      - type: nest
        rule_conditions: [{type: logsource, service: http}]
        items: &http
          - {type: add_condition, conditions: {_path: null, id.orig_h|exists: true, uri|startswith: /}}
          - {type: add_condition, conditions: {_path: null, trans_depth|exists: true, tags|exists: true}}
      - type: nest
        rule_conditions: [{type: logsource, service: kerberos}]
        items:
          - {type: add_condition, conditions: {_path: null, id.orig_h|exists: true, request_type|exists: true}}
          - {type: add_condition, conditions: {_path: null, error_msg|startswith: [KDC_, KRB_]}}
      - type: nest
        rule_conditions: [{type: logsource, service: rdp}]
        items:
          - {type: add_condition, conditions: {_path: null, cert_count|exists: true}}
          - {type: add_condition, conditions: {_path: null, security_protocol|exists: true}}
      - type: add_condition
        rule_conditions: [{type: logsource, service: smb_files}]
        conditions: {_path: null, action|startswith: 'SMB::'}
      - type: add_condition
        rule_conditions: [{type: logsource, service: x509}]
        conditions: {_path: null, certificate.serial|exists: true}
      # Rules for other logs see every record without `_path`.
      - type: nest
        rule_cond_not: true
        rule_cond_op: or
        rule_conditions:
          - {type: logsource, service: conn}
          - {type: logsource, service: dce_rpc}
          - {type: logsource, service: dns}
          - {type: logsource, service: http}
          - {type: logsource, service: kerberos}
          - {type: logsource, service: rdp}
          - {type: logsource, service: smb_files}
          - {type: logsource, service: x509}
        items:
          - {type: add_condition, conditions: {_path: null, id.orig_h|exists: true}}
          - {type: add_condition, conditions: {_path: null, certificate.serial|exists: true}}
          - {type: add_condition, conditions: {_path: null, fuid|exists: true}}
      # The Booleans of tab-separated logs.
      - type: map_string
        mapping: {'true': T, 'false': F}
      - type: field_name_mapping
        mapping: {c-uri: uri, c-useragent: user_agent}

  - type: nest
    rule_conditions: [{type: logsource, category: dns}]
    items:
      - {type: add_condition, conditions: {_path: dns*}}
      - {type: nest, items: *dns}
      - type: field_name_mapping
        mapping: {record_type: qtype_name, answer: answers, src_ip: id.orig_h, dst_ip: id.resp_h}

  - type: nest
    rule_conditions: [{type: logsource, category: firewall}]
    items:
      - {type: add_condition, conditions: {_path: conn*}}
      - {type: add_condition, conditions: *conn}
      - type: field_name_mapping
        mapping: {src_ip: id.orig_h, src_port: id.orig_p, dst_ip: id.resp_h, dst_port: id.resp_p}

  # web_access.yml has the names that Zeek shares with access logs.
  - type: nest
    rule_cond_op: or
    rule_conditions: [{type: logsource, category: proxy}, {type: logsource, category: webserver}]
    items:
      - {type: add_condition, conditions: {_path: http*}}
      - {type: nest, items: *http}
      - type: field_name_mapping
        mapping:
          c-uri: uri
          cs-uri: uri
          c-uri-query: uri
          cs-uri-query: uri
          cs-host: host
          cs-username: username
          sc-status: status_code
          src_ip: id.orig_h
          dst_ip: id.resp_h
