title: Privileges Listed
id: 7c1d52a0-3b1e-4f6a-9d10-000000000001
author: Varpulis
level: low
tags: [attack.t1033]
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith: '\whoami.exe'
    CommandLine|contains|windash: ' /priv'
  condition: selection
