title: Onion Address Resolved
id: 7c1d52a0-3b1e-4f6a-9d10-000000000003
author: Varpulis
level: medium
tags: [attack.t1090.003]
logsource:
  product: windows
  category: dns_query
detection:
  selection:
    QueryName|endswith: .onion
  condition: selection
