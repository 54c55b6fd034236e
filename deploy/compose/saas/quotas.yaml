# Tiers in addition to the built-in ones; see docs/guide/security.md#multi-tenancy. A change applies to new tenants without a restart.
tiers:
  starter:
    max_pipelines: 3
    max_streams_per_pipeline: 20
    max_events_per_second: 500
    max_events_per_month: 1000000
  team:
    max_pipelines: 25
    max_streams_per_pipeline: 100
    max_events_per_second: 10000
    max_events_per_month: 100000000
