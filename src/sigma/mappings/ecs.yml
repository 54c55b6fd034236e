# The Elastic Common Schema: the Sysmon, Security and PowerShell pipelines of Winlogbeat and Elastic Agent, Elastic Defend and Auditbeat.
# auditd.yml selects the audit events of Auditbeat.
# formats/windows/layouts/ecs.cpp restores the Windows items that are split into several fields.
name: ECS
vars:
  signature: {ecs.version|exists: true}
transformations:
  # The events of sensors have no event ID, so their category identifies the log source.
  - type: add_condition
    conditions:
      EventID: null
      host.os.type: [windows, linux, macos]
      event.category: [process, file, network, library, driver, registry]
      process.executable|exists: true
  - type: add_condition
    rule_conditions: [{type: logsource, product: windows, category: process_creation}]
    conditions: {EventID: null, host.os.type: windows, event.category: process, event.type: start}
  - type: add_condition
    rule_conditions: [{type: logsource, product: windows, category: file_event}]
    conditions: {EventID: null, host.os.type: windows, event.category: file, event.type: creation}
  - type: add_condition
    rule_conditions: [{type: logsource, product: windows, category: file_event}]
    conditions: {EventID: null, host.os.type: windows, event.category: file, event.action: overwrite}
  - type: add_condition
    rule_conditions: [{type: logsource, product: windows, category: file_delete}]
    conditions: {EventID: null, host.os.type: windows, event.category: file, event.type: deletion}
  - type: add_condition
    rule_conditions: [{type: logsource, product: windows, category: network_connection}]
    conditions: {EventID: null, host.os.type: windows, event.category: network, event.type: start}
  - type: add_condition
    rule_conditions: [{type: logsource, product: windows, category: dns_query}]
    conditions: {EventID: null, host.os.type: windows, event.category: network, network.protocol: dns}
  - type: add_condition
    rule_conditions: [{type: logsource, product: windows, category: image_load}]
    conditions: {EventID: null, host.os.type: windows, event.category: library}
  - type: add_condition
    rule_conditions: [{type: logsource, product: windows, category: driver_load}]
    conditions: {EventID: null, host.os.type: windows, event.category: driver}
  # Defend also logs reads and exports of keys.
  - type: add_condition
    rule_conditions: [{type: logsource, product: windows, category: registry_event}]
    conditions: {EventID: null, host.os.type: windows, event.category: registry, event.type: [change, creation, deletion, null], event.action|neq: save}
  - type: add_condition
    rule_conditions: [{type: logsource, product: windows, category: registry_set}]
    conditions: {EventID: null, host.os.type: windows, event.category: registry, event.type: change, event.action|neq: save}
  # A fork has the command line of its parent. Defend can combine it with the exec in one event.
  - type: nest
    rule_conditions: [{type: logsource, product: linux, category: process_creation}]
    items: &executed
      - type: add_condition
        template: true
        conditions: {EventID: null, host.os.type: $product, event.category: process, event.type: start, event.action|neq: [fork, fork_event], auditd: null}
      - type: add_condition
        template: true
        conditions: {EventID: null, host.os.type: $product, event.category: process, event.type: start, event.action: [exec, exec_event]}
  - type: add_condition
    rule_conditions: [{type: logsource, product: linux, category: file_event}]
    conditions: {EventID: null, host.os.type: linux, event.category: file, event.type: creation}
  - type: add_condition
    rule_conditions: [{type: logsource, product: linux, category: file_delete}]
    conditions: {EventID: null, host.os.type: linux, event.category: file, event.type: deletion}
  - type: add_condition
    rule_conditions: [{type: logsource, product: linux, category: network_connection}]
    conditions: {EventID: null, host.os.type: linux, event.category: network, event.type: start, auditd: null}
  - type: add_condition
    rule_conditions: [{type: logsource, product: linux, category: network_connection}]
    conditions: {event.dataset: socket, event.action: network_flow, flow.final: true}
  - type: nest
    rule_conditions: [{type: logsource, product: macos, category: process_creation}]
    items: *executed
  # On macOS, Defend has no action `creation`.
  - type: add_condition
    rule_conditions: [{type: logsource, product: macos, category: file_event}]
    conditions: {EventID: null, host.os.type: macos, event.category: file, event.action: modification}
  - type: add_condition
    rule_conditions: [{type: logsource, product: macos, category: file_event}]
    conditions: {EventID: null, host.os.type: macos, event.category: file, event.type: creation}
  - type: add_condition
    rule_conditions: [{type: logsource, product: macos, category: file_delete}]
    conditions: {EventID: null, host.os.type: macos, event.category: file, event.type: deletion}
  - type: add_condition
    rule_conditions: [{type: logsource, product: macos, category: network_connection}]
    conditions: {EventID: null, host.os.type: macos, event.category: network, event.type: start}
  - type: drop_detection_item
    rule_conditions: [{type: logsource, product: windows, category: process_creation}]
    field_name_conditions: [{type: include_fields, fields: [Company, Description, FileVersion, LogonId, ParentUser, Product]}]

  - type: map_string
    rule_cond_op: or
    rule_conditions:
      - {type: logsource, product: linux}
      - {type: logsource, product: macos}
    field_name_conditions: [{type: include_fields, fields: [Initiated]}]
    mapping: {'true': [egress, outbound], 'false': [ingress, inbound]}
  - type: field_name_mapping
    rule_cond_op: or
    rule_conditions:
      - {type: logsource, product: linux}
      - {type: logsource, product: macos}
    mapping:
      User: user.name
      Initiated: network.direction
  # TargetObject has Sysmon's spelling. A rule with another one is also tested against the sensor's own path.
  - type: nest
    rule_conditions: [{type: logsource, product: windows}]
    items:
      - type: replace_string
        field_name_conditions: [{type: include_fields, fields: [TargetObject]}]
        regex: '^HKCR\\'
        replacement: 'HKLM\\SOFTWARE\\Classes\\'
      - type: field_name_mapping
        detection_item_conditions: &other_spelling
          - {type: match_string, cond: any, pattern: '(?i)(.*[^t])?controlset|.*(hkey_|hkcu|registry\\+(machine|user))'}
        detection_item_cond_not: true
        mapping: {TargetObject: registry.path}
      - type: field_name_mapping
        detection_item_conditions: *other_spelling
        mapping: {TargetObject: [TargetObject, registry.path]}
  - type: field_name_mapping
    rule_cond_op: or
    rule_conditions:
      - {type: logsource, product: windows}
      - {type: logsource, product: linux}
      - {type: logsource, product: macos}
    mapping:
      Image: process.executable
      CommandLine: process.command_line
      CurrentDirectory: process.working_directory
      ProcessGuid: process.entity_id
      ProcessId: process.pid
      ParentImage: process.parent.executable
      ParentCommandLine: process.parent.command_line
      ParentProcessGuid: process.parent.entity_id
      ParentProcessId: process.parent.pid
      SourceImage: process.executable
      SourceProcessGuid: process.entity_id
      SourceProcessGUID: process.entity_id
      SourceProcessId: process.pid
      TargetFilename: file.path
      ImageLoaded: [file.path, dll.path]
      PipeName: file.name
      QueryName: dns.question.name
      QueryResults: dns.answers.data
      Protocol: network.transport
      SourceIp: source.ip
      SourceHostname: source.domain
      SourcePort: source.port
      DestinationIp: destination.ip
      DestinationHostname: destination.domain
      DestinationPort: destination.port
      IsExecutable: sysmon.file.is_executable
      ScriptBlockText: powershell.file.script_block_text
      ScriptBlockId: powershell.file.script_block_id
  - type: field_name_mapping
    rule_conditions: [{type: logsource, category: process_creation}]
    mapping:
      OriginalFileName: process.pe.original_file_name
      IntegrityLevel: process.Ext.token.integrity_level_name
      Company: process.pe.company
      Description: process.pe.description
      FileVersion: process.pe.file_version
      Product: process.pe.product
  - type: map_string
    rule_conditions: [{type: logsource, product: windows}]
    field_name_conditions: [{type: include_fields, fields: [SignatureStatus]}]
    mapping: {Valid: trusted, valid: trusted, Expired: errorExpired, expired: errorExpired}
  - type: field_name_mapping
    rule_cond_op: or
    rule_conditions:
      - {type: logsource, category: image_load}
      - {type: logsource, category: driver_load}
    mapping:
      OriginalFileName: [file.pe.original_file_name, dll.pe.original_file_name]
      Company: file.pe.company
      Description: file.pe.description
      FileVersion: [file.pe.file_version, dll.pe.file_version]
      Product: file.pe.product
      Signed: [file.code_signature.signed, dll.code_signature.exists]
      Signature: [file.code_signature.subject_name, dll.code_signature.subject_name]
      SignatureStatus: [file.code_signature.status, dll.code_signature.status]
  - type: field_name_mapping
    rule_conditions: [{type: logsource, category: raw_access_thread}]
    mapping:
      Device: file.path
  - type: field_name_mapping
    rule_conditions: [{type: logsource, category: wmi_event}]
    mapping:
      Destination: process.executable
  - type: field_name_mapping
    rule_conditions: [{type: logsource, category: process_tampering}]
    mapping:
      Type: message
  - type: field_name_mapping
    rule_conditions: [{type: logsource, category: ps_script}]
    mapping:
      Path: file.path
  - type: map_string
    rule_conditions: [{type: logsource, product: windows, service: security}]
    field_name_conditions: [{type: include_fields, fields: [Keywords]}]
    mapping: {'0x8010000000000000': failure, '0x8020000000000000': success}
  # The ingest pipeline turns `%%4417 %%4418` into ["4417", "4418"].
  - type: replace_string
    rule_conditions: [{type: logsource, product: windows, service: security}]
    field_name_conditions: [{type: include_fields, fields: [AccessList]}]
    regex: '^\*?%%(\d+)\*?$'
    replacement: '\1'
  - type: field_name_mapping
    rule_conditions: [{type: logsource, product: windows, service: security}]
    mapping:
      Application: process.executable
      Keywords: event.outcome
      ProcessName: process.executable
      NewProcessName: process.executable
      ParentProcessName: process.parent.executable
      IpAddress: source.ip
      IpPort: source.port
      WorkstationName: source.domain
      SourceAddress: source.ip
      DestAddress: destination.ip
      DestPort: destination.port
