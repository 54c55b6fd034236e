title: Encoded download
author: Varpulis
tags: [attack.t1059.001]
logsource: {product: windows, category: process_creation}
detection:
  shell:
    - Image|endswith: &shells ['\pwsh.exe', '\power?hell.exe']
    - ParentImage|endswith: *shells
  flag_a: {CommandLine|windash|contains|all: [' -enc ', ' -nop']}
  flag_b: {CommandLine|wide|base64offset|contains: 'http://'}
  flag_c: {CommandLine|re|i: 'i.x\s', User|fieldref|neq: ParentUser}
  known: {source.ip|cidr: 'fe80::/10', UtcTime|week|gt: 3, Company: null, Hashes|exists: true}
  words: [one, 'two*three']
  condition: shell and (1 of flag_* or words) and not known
