# Process creation on hosts without Sysmon.
name: Security 4688
vars:
  signature: {Channel: Security, EventID: 4688}
transformations:
  - type: add_condition
    rule_conditions: &process_creation [{type: logsource, product: windows, category: process_creation}]
    conditions: {Channel: Security, EventID: 4688}
  # The event's ProcessId is that of the parent, and its subject need not be the user of the new process.
  - type: drop_detection_item
    rule_conditions: *process_creation
    field_name_conditions:
      - type: include_fields
        fields: [Company, CurrentDirectory, Description, FileVersion, Hashes, LogonGuid, LogonId, OriginalFileName, ParentCommandLine,
                 ParentProcessGuid, ParentProcessId, ParentUser, ProcessGuid, ProcessId, Product, TerminalSessionId, User]
  - type: map_string
    rule_conditions: *process_creation
    field_name_conditions: [{type: include_fields, fields: [IntegrityLevel]}]
    mapping: {Untrusted: S-1-16-0, Low: S-1-16-4096, Medium: S-1-16-8192, High: S-1-16-12288, System: S-1-16-16384}
  - type: field_name_mapping
    rule_conditions: *process_creation
    mapping: {Image: NewProcessName, ParentImage: ParentProcessName, IntegrityLevel: MandatoryLabel}
