title: Shadow Copies Deleted
id: 7c1d52a0-3b1e-4f6a-9d10-000000000002
author: Varpulis
level: critical
tags: [attack.t1490]
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains|all: [vssadmin, delete, shadows]
  condition: selection
