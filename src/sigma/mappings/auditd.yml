# The Linux audit log. The format `auditd` already has the names and values that rules use.
# For Auditbeat and Filebeat, formats/windows/layouts/auditbeat.cpp restores `type`, `a0` and the other arguments.
name: auditd
transformations:
  - type: add_condition
    conditions: &record {msg|startswith: audit(}
  - type: add_condition
    conditions: &auditbeat {auditd.message_type|exists: true}
  - type: add_condition
    conditions: &filebeat {auditd.log.sequence|exists: true}

  # Linux rules, except those for another log. A process is spread over several records, so categories do not apply.
  - type: nest
    items:
      - {type: add_condition, conditions: *record}
      - {type: add_condition, conditions: *auditbeat}
      - {type: add_condition, conditions: *filebeat}
    rule_cond_expr: auditd or (linux and not (process or file or deletion or network or auth or clamav or cron or guacamole or sshd or sudo or syslog or vsftpd))
    rule_conditions:
      auditd: {type: logsource, service: auditd}
      linux: {type: logsource, product: linux}
      process: {type: logsource, category: process_creation}
      file: {type: logsource, category: file_event}
      deletion: {type: logsource, category: file_delete}
      network: {type: logsource, category: network_connection}
      auth: {type: logsource, service: auth}
      clamav: {type: logsource, service: clamav}
      cron: {type: logsource, service: cron}
      guacamole: {type: logsource, service: guacamole}
      sshd: {type: logsource, service: sshd}
      sudo: {type: logsource, service: sudo}
      syslog: {type: logsource, service: syslog}
      vsftpd: {type: logsource, service: vsftpd}

  # Auditbeat merges the records of a system call, so categories do apply. ecs.yml has their fields.
  - type: add_condition
    rule_conditions: [{type: logsource, product: linux, category: process_creation}]
    conditions: {auditd.data.syscall: [execve, execveat], auditd.result|neq: fail}
  - type: add_condition
    rule_conditions: [{type: logsource, product: linux, category: file_event}]
    conditions: {auditd.data.syscall: [creat, open, openat, openat2], auditd.paths.nametype: CREATE}
  - type: add_condition
    rule_conditions: [{type: logsource, product: linux, category: file_delete}]
    conditions: {auditd.data.syscall: [unlink, unlinkat], auditd.result|neq: fail}
  - type: add_condition
    rule_conditions: [{type: logsource, product: linux, category: network_connection}]
    conditions: {auditd.data.syscall: [connect, accept, accept4], auditd.data.socket.family: [ipv4, ipv6]}

  - type: nest
    rule_conditions: [{type: logsource, service: auditd}]
    items:
      - {type: add_condition, conditions: {event.module: auditd}}
      - type: map_string
        field_name_conditions: [{type: include_fields, fields: [success, res]}]
        mapping: {'yes': [success, 'true'], 'no': [fail, 'false'], failed: [fail, failure]}
      - type: field_name_mapping
        mapping:
          type: [auditd.message_type, auditd.log.record_type, event.action]
          SYSCALL: [auditd.data.syscall, auditd.log.SYSCALL]
          success: [auditd.result, auditd.log.success]
          res: [auditd.result, event.outcome]
          key: [auditd.log.key, tags]
          name: [auditd.paths.name, auditd.log.name]
          nametype: [auditd.paths.nametype, auditd.paths.objtype, auditd.log.nametype, auditd.log.objtype]
          exe: process.executable
          comm: process.name
          cwd: process.working_directory
          proctitle: [process.title, auditd.log.proctitle]
          pid: process.pid
          ppid: [process.parent.pid, process.ppid]
          uid: user.id
          gid: user.group.id
          auid: [user.audit.id, auditd.user.audit.id]
          # Auditbeat omits the effective user if it is the real one.
          euid: [user.effective.id, user.id]
          egid: [user.effective.group.id, user.group.id]
      - type: field_name_prefix_mapping
        field_name_conditions: [{type: exclude_fields, mode: re, fields: ['.*\.', 'a\d+$', 'tags$']}]
        mapping: {'': [auditd.data., auditd.log.]}
