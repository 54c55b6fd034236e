title: Failed Logon
name: failed_logon
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4625
  condition: selection
---
title: Password Guessing
id: 7c1d52a0-3b1e-4f6a-9d10-000000000004
author: Varpulis
level: high
tags: [attack.t1110]
correlation:
  type: event_count
  rules: [failed_logon]
  group-by: [TargetUserName]
  timespan: 1m
  condition:
    gte: 3
