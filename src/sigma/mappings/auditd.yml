# The Linux audit log. The format `auditd` already has the names and values that rules use.
name: auditd
transformations:
  - type: add_condition
    conditions: &record {msg|startswith: audit(}

  # Linux rules, except those for another log. A process is spread over several records, so categories do not apply.
  - type: add_condition
    conditions: *record
    rule_cond_expr: auditd or (linux and not (process or file or network or auth or clamav or cron or guacamole or sshd or sudo or syslog or vsftpd))
    rule_conditions:
      auditd: {type: logsource, service: auditd}
      linux: {type: logsource, product: linux}
      process: {type: logsource, category: process_creation}
      file: {type: logsource, category: file_event}
      network: {type: logsource, category: network_connection}
      auth: {type: logsource, service: auth}
      clamav: {type: logsource, service: clamav}
      cron: {type: logsource, service: cron}
      guacamole: {type: logsource, service: guacamole}
      sshd: {type: logsource, service: sshd}
      sudo: {type: logsource, service: sudo}
      syslog: {type: logsource, service: syslog}
      vsftpd: {type: logsource, service: vsftpd}
