# These layouts differ in structure and escaping, which a pipeline cannot express, so the format `windows` unwraps them.
# The signatures identify them while that is switched off.
name: EvtxECmd
vars:
  signature: {EventId|exists: true, Payload|exists: true}
---
name: Fluent Bit
vars:
  signature: {EventID|exists: true, ProviderName|exists: true, Provider_Name: null}
---
name: Splunk
vars:
  signature: [{preview|exists: true}, {_raw|startswith: <Event}]
---
name: Wazuh
vars:
  signature: {decoder.name: windows_eventchannel}
---
name: Winlogbeat
vars:
  signature: {agent.type: winlogbeat}
