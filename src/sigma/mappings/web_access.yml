# Web access logs: the formats `clf` and `w3c`, and JSON with the names of nginx's variables.
name: web_access
vars:
  signature: [{status|exists: true, size|exists: true, method|exists: true}, {cs-uri-stem|exists: true}, {remote_addr|exists: true, http_user_agent|exists: true}]
transformations:
  # The names of `clf` are too common to identify it.
  - type: add_condition
    conditions: &clf {status|exists: true, size|exists: true, '#raw_line|contains|cased': '] "'}
  - type: add_condition
    conditions: &w3c {cs-uri-stem|exists: true}
  - type: add_condition
    conditions: &nginx {remote_addr|exists: true, http_user_agent|exists: true}

  - type: nest
    rule_cond_op: or
    rule_conditions:
      - {type: logsource, category: webserver}
      - {type: logsource, product: apache}
      - {type: logsource, service: apache}
      - {type: logsource, product: nginx}
      - {type: logsource, service: nginx}
      - {type: logsource, product: iis}
      - {type: logsource, service: iis}
      - {type: logsource, service: cloudfront}
    items:
      - {type: add_condition, conditions: *clf}
      - {type: add_condition, conditions: *w3c}
      - {type: add_condition, conditions: *nginx}
      # Only W3C logs separate the path from the query.
      - type: replace_string
        field_name_conditions: [{type: include_fields, fields: [cs-uri-stem]}]
        regex: '([^*\\])$'
        replacement: '\1\\?*'
      - type: replace_string
        field_name_conditions: [{type: include_fields, fields: [cs-uri-query]}]
        regex: '^([^*/])'
        replacement: '*\\?\1'
      # nginx's `request` is the whole request line.
      - type: replace_string
        field_name_conditions: [{type: include_fields, fields: [cs-method]}]
        regex: '^([A-Z]+)$'
        replacement: '\1 /*'
      # IIS writes spaces as plus signs.
      - type: replace_string
        field_name_conditions: [{type: include_fields, fields: [cs-user-agent, c-useragent]}]
        regex: ' '
        replacement: +
      - &names
        type: field_name_mapping
        mapping:
          # `host` is the client in `clf`, but the server in nginx and Zeek.
          c-ip: [remote_addr, id.orig_h, host]
          cs-host: [cs(Host), http_host, server_name]
          cs-method: [method, request_method, request]
          c-uri: [cs-uri, request_uri, path, request]
          cs-uri: [c-uri, request_uri, path, request]
          c-uri-query: [cs-uri-query, request_uri, path, request]
          cs-uri-query: [cs-uri-query, request_uri, path, request]
          cs-uri-stem: [request_uri, path, uri, request]
          cs-version: [server_protocol, protocol]
          cs-username: [remote_user, user]
          cs-user-agent: &agent [cs(User-Agent), http_user_agent, user_agent, agent]
          c-useragent: *agent
          cs-referer: &referrer [cs(Referer), http_referer, http_referrer, referrer]
          cs-referrer: *referrer
          cs-cookie: [cs(Cookie), http_cookie]
          cs-content-type: [cs(Content-Type), content_type]
          sc-status: [status, response_status]
          sc-bytes: [body_bytes_sent, size]
      # Many rules look for a path in the query.
      - type: field_name_mapping
        detection_item_conditions: [{type: match_string, cond: any, pattern: '.*/'}]
        mapping: {cs-uri-query: [cs-uri-query, cs-uri]}

  # Proxies write the same formats. Their requests name a host, but W3C logs do not show the difference.
  - type: nest
    rule_cond_op: or
    rule_conditions: [{type: logsource, category: proxy}, {type: logsource, product: squid}, {type: logsource, service: squid}]
    items:
      - {type: add_condition, conditions: *w3c}
      - {type: add_condition, conditions: {size|exists: true, path|startswith: ['http://', 'https://', 'ftp://']}}
      - {type: add_condition, conditions: {size|exists: true, method: CONNECT}}
      - *names
