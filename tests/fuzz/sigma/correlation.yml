name: failure
detection: {s: {result: failed}, condition: s}
---
name: many
correlation: {type: value_count, rules: [failure], group-by: [user], timespan: 5m, condition: {field: host, gte: 3}}
---
title: Chain
correlation: {type: temporal_ordered, rules: [many, failure], group-by: [who], timespan: 1h, aliases: {who: {many: user, failure: account}}}
---
title: Scanner
filter: {rules: [failure], s: {user: scanner}, condition: not s}
