# Alerts about Varpulis. Each names its section of the runbook: what it means, how to find the cause, what to do.
# The tests fire every one of them: tests/integration/alerts_rules_test.py.
groups:
  - name: varpulis_engine
    rules:
      - alert: VarpulisHighProcessingLatency
        expr: histogram_quantile(0.99, rate(varpulis_processing_latency_seconds_bucket[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Processing latency is high
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: p99 processing latency is {{ $value | humanizeDuration }}."
          runbook: docs/runbook/alerts.md#varpulishighprocessinglatency

      - alert: VarpulisHighErrorRate
        expr: |
          sum by (job, instance, tenant_id) (rate(varpulis_events_errors_total[5m]))
            / sum by (job, instance, tenant_id) (rate(varpulis_events_total[5m])) > 0.01
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: More than 1% of events fail with errors
          description: "{{ $labels.instance }}{{ with $labels.tenant_id }} {{ . }}{{ end }}: the error rate is {{ $value | humanizePercentage }}."
          runbook: docs/runbook/alerts.md#varpulishigherrorrate

      - alert: VarpulisCriticalErrorRate
        expr: |
          sum by (job, instance, tenant_id) (rate(varpulis_events_errors_total[5m]))
            / sum by (job, instance, tenant_id) (rate(varpulis_events_total[5m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: More than 5% of events fail with errors
          description: "{{ $labels.instance }}{{ with $labels.tenant_id }} {{ . }}{{ end }}: the error rate is {{ $value | humanizePercentage }}."
          runbook: docs/runbook/alerts.md#varpuliscriticalerrorrate

      - alert: VarpulisStreamQueueBacklog
        expr: varpulis_stream_queue_size > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The input backlog is large
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: {{ $value }} messages are queued."
          runbook: docs/runbook/alerts.md#varpulisstreamqueuebacklog

      - alert: VarpulisQueuePressure
        expr: varpulis_queue_pressure_ratio > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A pipeline's input queue is nearly full
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: the queue is {{ $value | humanizePercentage }} full."
          runbook: docs/runbook/alerts.md#varpulisqueuepressure

      - alert: VarpulisFallsBehind
        expr: varpulis_source_behind_seconds > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A pipeline is lagging behind its input
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: the input lag is {{ $value | humanizeDuration }}."
          runbook: docs/runbook/alerts.md#varpulisfallsbehind

      - alert: VarpulisNumbersOld
        expr: varpulis_numbers_age_seconds > 120
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A pipeline is stuck processing a batch
          description: "{{ $labels.instance }}: the current batch has been running for {{ $value | humanizeDuration }}."
          runbook: docs/runbook/alerts.md#varpulisnumbersold

      - alert: VarpulisProgramStopped
        expr: varpulis_pipeline_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A pipeline has stopped with an error
          description: "{{ $labels.instance }} {{ $labels.pipeline }}: the pipeline failed. Other pipelines continue to run."
          runbook: docs/runbook/alerts.md#varpulisprogramstopped

      - alert: VarpulisPipelineStalled
        expr: varpulis_pipeline_stalled == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A pipeline is cut off from its input or journal
          description: "{{ $labels.instance }} {{ $labels.pipeline }}: its timers are held, so windows and absence alerts are delayed."
          runbook: docs/runbook/alerts.md#varpulispipelinestalled

      # The issues that the console shows. Failed pipelines, disks, memory and disconnected sources have their own rules.
      - alert: VarpulisHealthCritical
        expr: |
          varpulis_pipeline_issues{level="critical",cause="critical_alerts"} > 0
            or varpulis_tenant_issues{level="critical",cause=~"quota_.*"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A pipeline or tenant has a critical health issue
          description: "{{ $labels.instance }} {{ or $labels.pipeline $labels.tenant_id }}: the cause is {{ $labels.cause }}."
          runbook: docs/runbook/alerts.md#varpulishealthcritical

      - alert: VarpulisHealthWarning
        expr: |
          varpulis_pipeline_issues{level="warning",cause!~"disk_low|source_unreachable"} > 0
            or varpulis_tenant_issues{level="warning",cause=~"quota_.*|metrics_unavailable"} > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A pipeline or tenant needs attention
          description: "{{ $labels.instance }} {{ or $labels.pipeline $labels.tenant_id }}: the cause is {{ $labels.cause }}."
          runbook: docs/runbook/alerts.md#varpulishealthwarning

      - alert: VarpulisHealthUnknown
        expr: |
          varpulis_pipeline_issues{level="unknown"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The health of a pipeline is unknown
          description: "{{ $labels.instance }} {{ or $labels.pipeline $labels.tenant_id }}: the cause is {{ $labels.cause }}."
          runbook: docs/runbook/alerts.md#varpulishealthunknown

      - alert: VarpulisNoEventsReceived
        expr: sum by (job, instance, tenant_id, pipeline) (rate(varpulis_events_processed_total[5m])) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A pipeline is receiving no events
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: no events received for 15 minutes."
          runbook: docs/runbook/alerts.md#varpulisnoeventsreceived

  - name: varpulis_patterns
    rules:
      - alert: VarpulisSaseRunBacklog
        expr: varpulis_matches_open > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A pattern has many partial matches
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }} {{ $labels.stream }}: {{ $value }} partial matches are open."
          runbook: docs/runbook/alerts.md#varpulissaserunbacklog

      - alert: VarpulisLargeState
        expr: sum by (job, instance, tenant_id, pipeline) (varpulis_state_bytes) > 1e9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Pipeline state is large
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: the state uses {{ $value | humanize1024 }}B of memory."
          runbook: docs/runbook/alerts.md#varpulislargestate

  - name: varpulis_cluster
    rules:
      - alert: VarpulisCoordinatorDown
        expr: up{job="varpulis",role="coordinator"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A coordinator is down
          description: "{{ $labels.instance }}: the coordinator is not responding. Without another coordinator, HTTP ingestion and failover are unavailable."
          runbook: docs/runbook/alerts.md#varpuliscoordinatordown

      - alert: VarpulisWorkerSilent
        expr: varpulis_cluster_worker_up == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A worker is unresponsive
          description: "{{ $labels.instance }} {{ $labels.worker }}: the worker missed its heartbeats. Its unreplicated pipelines are unavailable until it returns."
          runbook: docs/runbook/alerts.md#varpulisworkersilent

      - alert: VarpulisNoWorkers
        expr: varpulis_cluster_workers_total{status="ready"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No worker is ready
          description: "{{ $labels.instance }}: no pipeline can be deployed or fail over."
          runbook: docs/runbook/alerts.md#varpulisnoworkers

      - alert: VarpulisPipelinesWaiting
        expr: varpulis_cluster_pipelines_waiting > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Pipelines are waiting to run
          description: "{{ $labels.instance }}: {{ $value }} pipelines should be running but are not."
          runbook: docs/runbook/alerts.md#varpulispipelineswaiting

      - alert: VarpulisWorkersNearlyFull
        expr: |
          sum by (job, instance) (varpulis_cluster_deployments_total)
            / (sum by (job, instance) (varpulis_cluster_worker_max_pipelines * varpulis_cluster_worker_up) > 0) > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Workers are near their pipeline limit
          description: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of the --max-pipelines capacity is in use."
          runbook: docs/runbook/alerts.md#varpulisworkersnearlyfull

      - alert: VarpulisMigrationsFail
        expr: increase(varpulis_cluster_migrations_total{result="failure"}[15m]) > 2.5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Migrations or failovers are failing
          description: "{{ $labels.instance }}: {{ $value | humanize }} failures in 15 minutes."
          runbook: docs/runbook/alerts.md#varpulismigrationsfail

      - alert: VarpulisJetStreamDown
        expr: varpulis_cluster_jetstream_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: JetStream is not responding
          description: "{{ $labels.instance }}: replicated pipelines cannot accept events."
          runbook: docs/runbook/alerts.md#varpulisjetstreamdown

      - alert: VarpulisClusterProbeFailing
        expr: varpulis_cluster_probe_success == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A coordinator's write probe fails
          description: "{{ $labels.instance }} cannot write to {{ $labels.store }} and read the value back."
          runbook: docs/runbook/alerts.md#varpulisclusterprobefailing

      - alert: VarpulisClusterReplicaOutOfSync
        expr: varpulis_cluster_jetstream_replicas_in_sync < varpulis_cluster_jetstream_replicas
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A JetStream replica is offline or lagging
          description: "{{ $labels.instance }}: replicas in sync: {{ $value }}. Another failure or restart may lose the quorum."
          runbook: docs/runbook/alerts.md#varpulisclusterreplicaoutofsync

      - alert: VarpulisJetStreamNearlyFull
        expr: varpulis_cluster_jetstream_bytes / (varpulis_cluster_jetstream_max_bytes > 0) > 0.6
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The journals will soon fill JetStream
          description: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of --journal-size is in use. Backpressure starts at 80%."
          runbook: docs/runbook/alerts.md#varpulisjetstreamnearlyfull

      - alert: VarpulisJetStreamRestarting
        expr: increase(varpulis_cluster_jetstream_restarts_total[15m]) > 1.5
        labels: {severity: warning}
        annotations:
          summary: nats-server is restarting repeatedly
          description: "{{ $labels.instance }}: {{ $value | humanize }} restarts in 15 minutes."
          runbook: docs/runbook/alerts.md#varpulisjetstreamrestarting

      - alert: VarpulisWorkerCutOffFromJetStream
        expr: |
          varpulis_cluster_worker_reaches_jetstream == 0 and varpulis_cluster_worker_up == 1
            and on (job, instance) varpulis_cluster_jetstream_up == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A worker cannot reach JetStream
          description: "{{ $labels.instance }} {{ $labels.worker }}: the worker cannot run replicated pipelines."
          runbook: docs/runbook/alerts.md#varpulisworkercutofffromjetstream

  - name: varpulis_raft
    rules:
      - alert: VarpulisNoLeader
        expr: max by (job) (varpulis_cluster_raft_role) < 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The cluster has no leader
          description: "HTTP ingestion and failover are unavailable."
          runbook: docs/runbook/alerts.md#varpulisnoleader

      - alert: VarpulisCoordinatorMissing
        expr: varpulis_cluster_coordinator_up == 0 and on (job, instance) varpulis_cluster_raft_role == 2
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: One of the coordinators is missing
          description: "{{ $labels.instance }} {{ $labels.coordinator }}: the cluster cannot tolerate another coordinator failure."
          runbook: docs/runbook/alerts.md#varpuliscoordinatormissing

      - alert: VarpulisRaftLeaderChurn
        expr: changes(varpulis_cluster_raft_role[15m]) > 4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A coordinator's leadership is flapping
          description: "{{ $labels.instance }}: {{ $value }} role changes in 15 minutes."
          runbook: docs/runbook/alerts.md#varpulisraftleaderchurn

      - alert: VarpulisRaftTermAdvancing
        expr: max by (job) (delta(varpulis_cluster_raft_term[10m])) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Leader elections are frequent
          description: "Requests are delayed during each election."
          runbook: docs/runbook/alerts.md#varpulisrafttermadvancing

  - name: varpulis_connectors
    rules:
      - alert: VarpulisConnectorUnhealthy
        expr: varpulis_connector_healthy == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: A connector cannot reach its endpoint
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: {{ $labels.connector }} ({{ $labels.connector_type }}) is waiting for its endpoint to respond."
          runbook: docs/runbook/alerts.md#varpulisconnectorunhealthy

      - alert: VarpulisSinkBehind
        expr: varpulis_sink_oldest_row_age_seconds > 60 + varpulis_sink_batch_delay_seconds
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Results reach a sink late
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: the oldest row for {{ $labels.sink }} has waited for {{ $value | humanizeDuration }}."
          runbook: docs/runbook/alerts.md#varpulissinkbehind

      - alert: VarpulisCircuitOpen
        expr: varpulis_circuit_breaker_state == 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A sink's circuit breaker is open
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: {{ $labels.sink }} failed repeatedly. Results are delayed, and delivery is retried periodically."
          runbook: docs/runbook/alerts.md#varpuliscircuitopen

      - alert: VarpulisRowsRefused
        expr: increase(varpulis_sink_events_total{result="refused"}[10m]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A sink is rejecting rows
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: {{ $labels.sink }} rejected {{ $value | humanize }} rows in 10 minutes."
          runbook: docs/runbook/alerts.md#varpulisrowsrefused

  - name: varpulis_dead_letters
    rules:
      - alert: VarpulisDlqGrowing
        expr: increase(varpulis_dlq_events_total[10m]) > 100
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A pipeline is receiving malformed records
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: {{ $value | humanize }} malformed records in 10 minutes."
          runbook: docs/runbook/alerts.md#varpulisdlqgrowing

      - alert: VarpulisDlqCritical
        expr: increase(varpulis_dlq_events_total[10m]) > 1000
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: A pipeline is receiving many malformed records
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: {{ $value | humanize }} malformed records in 10 minutes."
          runbook: docs/runbook/alerts.md#varpulisdlqcritical

  - name: varpulis_checkpoints
    rules:
      - alert: VarpulisCheckpointOld
        expr: varpulis_checkpoint_age_seconds > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A pipeline has no recent checkpoint
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: the newest checkpoint is {{ $value | humanizeDuration }} old."
          runbook: docs/runbook/alerts.md#varpulischeckpointold

      - alert: VarpulisCheckpointSlow
        expr: histogram_quantile(0.9, rate(varpulis_checkpoint_duration_seconds_bucket[15m])) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Checkpoints are slow
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: p90 checkpoint duration is {{ $value | humanizeDuration }}."
          runbook: docs/runbook/alerts.md#varpulischeckpointslow

      - alert: VarpulisJournalSlow
        expr: rate(varpulis_journal_sync_seconds_total[5m]) / rate(varpulis_journal_syncs_total[5m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Journal writes are slow
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: syncing the journal to disk takes {{ $value | humanizeDuration }} on average."
          runbook: docs/runbook/alerts.md#varpulisjournalslow

  - name: varpulis_infrastructure
    rules:
      - alert: VarpulisDown
        expr: up{job="varpulis",role!="coordinator"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Varpulis is down
          description: "{{ $labels.instance }}: the metrics scrape failed or timed out."
          runbook: docs/runbook/alerts.md#varpulisdown

      # A pod that is Pending or deleted leaves service discovery, and has no `up` series to compare.
      - alert: VarpulisAbsent
        expr: absent(up{job="varpulis"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Prometheus has no Varpulis target
          description: "No process is being monitored."
          runbook: docs/runbook/alerts.md#varpulisabsent

      # absent() cannot know which roles an installation needs: expect those of the last day, and coordinators wherever there are workers.
      - alert: VarpulisRoleAbsent
        expr: |
          (
            group by (job, namespace, role) (max_over_time(up{job="varpulis",role!=""}[1d]))
              or label_replace(group by (job, namespace) (up{job="varpulis",role="worker"}), "role", "coordinator", "", "")
          ) unless on (job, namespace, role) up{job="varpulis"}
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: All targets of a role are missing
          description: "Prometheus has no {{ $labels.role }} target{{ with $labels.namespace }} in namespace {{ . }}{{ end }}."
          runbook: docs/runbook/alerts.md#varpulisroleabsent

      - alert: VarpulisClockJumped
        expr: increase(varpulis_clock_jumps_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: The system clock jumped
          description: "{{ $labels.instance }}: the system time changed abruptly by more than 5 seconds."
          runbook: docs/runbook/alerts.md#varpulisclockjumped

      # A coordinator shares its container's limit with etcd and nats-server, so the last clause uses the kubelet's and kube-state-metrics' series.
      - alert: VarpulisHighMemoryUsage
        expr: |
          process_resident_memory_bytes{job="varpulis"} > 0.8 * varpulis_memory_limit_bytes
            or (process_resident_memory_bytes{job="varpulis"} > 2e9 unless varpulis_memory_limit_bytes)
            or max by (namespace, pod) (container_memory_working_set_bytes{container="varpulis",pod=~".+-coordinator-[0-9]+"})
              > 0.8 * max by (namespace, pod) (kube_pod_container_resource_limits{container="varpulis",resource="memory"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Memory usage is above 80 % of the limit, or 2 GB without a limit
          description: "{{ or $labels.instance $labels.pod }}: {{ $value | humanize1024 }}B."
          runbook: docs/runbook/alerts.md#varpulishighmemoryusage

      - alert: VarpulisCriticalMemoryUsage
        expr: |
          process_resident_memory_bytes{job="varpulis"} > 0.9 * varpulis_memory_limit_bytes
            or (process_resident_memory_bytes{job="varpulis"} > 4e9 unless varpulis_memory_limit_bytes)
            or max by (namespace, pod) (container_memory_working_set_bytes{container="varpulis",pod=~".+-coordinator-[0-9]+"})
              > 0.9 * max by (namespace, pod) (kube_pod_container_resource_limits{container="varpulis",resource="memory"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Memory usage is above 90 % of the limit, or 4 GB without a limit
          description: "{{ or $labels.instance $labels.pod }}: {{ $value | humanize1024 }}B."
          runbook: docs/runbook/alerts.md#varpuliscriticalmemoryusage

      - alert: VarpulisMemoryNearLimit
        expr: varpulis_memory_used_bytes / varpulis_memory_limit_bytes > 0.6
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The server is near its memory limit and may stop a pipeline
          description: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of --max-memory is in use."
          runbook: docs/runbook/alerts.md#varpulismemorynearlimit

      - alert: VarpulisMemoryStoppedProgram
        expr: varpulis_memory_stopped_programs > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A pipeline was stopped for exceeding a memory limit
          description: "{{ $labels.instance }}: pipelines stopped: {{ $value }}."
          runbook: docs/runbook/alerts.md#varpulismemorystoppedprogram

      - alert: VarpulisDiskLow
        expr: varpulis_disk_free_bytes < 100 * 1024 * 1024
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The state disk has less than 100 MB free
          description: "{{ $labels.instance }}: {{ $value | humanize1024 }}B free."
          runbook: docs/runbook/alerts.md#varpulisdisklow

      - alert: VarpulisDiskFull
        expr: varpulis_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The state disk is full
          description: "{{ $labels.instance }}: events and deployments are rejected."
          runbook: docs/runbook/alerts.md#varpulisdiskfull

      - alert: VarpulisConnectionsRefused
        expr: increase(varpulis_connections_refused_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The server is rejecting connections
          description: "{{ $labels.instance }}: the `{{ $labels.limit }}` limit rejected {{ $value | humanize }} connections in 5 minutes."
          runbook: docs/runbook/alerts.md#varpulisconnectionsrefused

      - alert: VarpulisRequestsFail
        expr: |
          sum by (job, instance) (rate(varpulis_http_requests_total{status=~"5..",route!="/ready"}[5m]))
            / sum by (job, instance) (rate(varpulis_http_requests_total[5m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The API error rate is high
          description: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of requests fail with a server error."
          runbook: docs/runbook/alerts.md#varpulisrequestsfail
