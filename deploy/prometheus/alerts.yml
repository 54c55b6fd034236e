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
          summary: Results come late
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: one step in a hundred takes {{ $value | humanizeDuration }} or more."
          runbook: docs/runbook/alerts.md#varpulishighprocessinglatency

      - alert: VarpulisHighErrorRate
        expr: |
          sum by (job, instance, tenant_id) (rate(varpulis_events_errors_total[5m]))
            / sum by (job, instance, tenant_id) (rate(varpulis_events_total[5m])) > 0.01
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: More than 1 % of the events come to nothing because of errors
          description: "{{ $labels.instance }}{{ with $labels.tenant_id }} {{ . }}{{ end }}: {{ $value | humanizePercentage }} of the events."
          runbook: docs/runbook/alerts.md#varpulishigherrorrate

      - alert: VarpulisCriticalErrorRate
        expr: |
          sum by (job, instance, tenant_id) (rate(varpulis_events_errors_total[5m]))
            / sum by (job, instance, tenant_id) (rate(varpulis_events_total[5m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: More than 5 % of the events come to nothing because of errors
          description: "{{ $labels.instance }}{{ with $labels.tenant_id }} {{ . }}{{ end }}: {{ $value | humanizePercentage }} of the events."
          runbook: docs/runbook/alerts.md#varpuliscriticalerrorrate

      - alert: VarpulisStreamQueueBacklog
        expr: varpulis_stream_queue_size > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Messages wait to be read
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: {{ $value }} messages wait."
          runbook: docs/runbook/alerts.md#varpulisstreamqueuebacklog

      - alert: VarpulisQueuePressure
        expr: varpulis_queue_pressure_ratio > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The queue in front of a program is nearly full
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: {{ $value | humanizePercentage }} of its room is taken."
          runbook: docs/runbook/alerts.md#varpulisqueuepressure

      - alert: VarpulisFallsBehind
        expr: varpulis_source_behind_seconds > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A program falls behind its events
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: what it reads now came {{ $value | humanizeDuration }} ago."
          runbook: docs/runbook/alerts.md#varpulisfallsbehind

      - alert: VarpulisNumbersOld
        expr: varpulis_numbers_age_seconds > 120
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A program does not end its step
          description: "{{ $labels.instance }}: the step takes {{ $value | humanizeDuration }} so far."
          runbook: docs/runbook/alerts.md#varpulisnumbersold

      - alert: VarpulisProgramStopped
        expr: varpulis_pipeline_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A program has stopped with an error
          description: "{{ $labels.instance }} {{ $labels.pipeline }}: the others run on."
          runbook: docs/runbook/alerts.md#varpulisprogramstopped

      - alert: VarpulisPipelineStalled
        expr: varpulis_pipeline_stalled == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A pipeline is cut off from its input or journal
          description: "{{ $labels.instance }} {{ $labels.pipeline }}: its timers are held, so windows and absence alerts are delayed."
          runbook: docs/runbook/alerts.md#varpulispipelinestalled

      - alert: VarpulisNoEventsReceived
        expr: sum by (job, instance, tenant_id, pipeline) (rate(varpulis_events_processed_total[5m])) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A program gets no events
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: nothing has come for a quarter of an hour."
          runbook: docs/runbook/alerts.md#varpulisnoeventsreceived

  - name: varpulis_patterns
    rules:
      - alert: VarpulisSaseRunBacklog
        expr: varpulis_matches_open > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A pattern keeps many unfinished matches
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }} {{ $labels.stream }}: {{ $value }} matches have begun and are not complete."
          runbook: docs/runbook/alerts.md#varpulissaserunbacklog

      - alert: VarpulisLargeState
        expr: sum by (job, instance, tenant_id, pipeline) (varpulis_state_bytes) > 1e9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A program keeps much in memory
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: its state takes {{ $value | humanize1024 }}B."
          runbook: docs/runbook/alerts.md#varpulislargestate

  - name: varpulis_cluster
    rules:
      - alert: VarpulisCoordinatorDown
        expr: up{job="varpulis",role="coordinator"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A coordinator does not answer
          description: "{{ $labels.instance }}: if it is the only one, events over HTTP are refused, and nothing fails over."
          runbook: docs/runbook/alerts.md#varpuliscoordinatordown

      - alert: VarpulisWorkerSilent
        expr: varpulis_cluster_worker_up == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A worker is silent
          description: "{{ $labels.instance }} {{ $labels.worker }}: pipelines whose state is only there wait for it."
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
          summary: Pipelines should run and do not
          description: "{{ $labels.instance }}: {{ $value }} of them."
          runbook: docs/runbook/alerts.md#varpulispipelineswaiting

      - alert: VarpulisWorkersNearlyFull
        expr: |
          sum by (job, instance) (varpulis_cluster_deployments_total)
            / (sum by (job, instance) (varpulis_cluster_worker_max_pipelines * varpulis_cluster_worker_up) > 0) > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The workers have little room for pipelines
          description: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of their --max-pipelines is taken."
          runbook: docs/runbook/alerts.md#varpulisworkersnearlyfull

      - alert: VarpulisMigrationsFail
        expr: increase(varpulis_cluster_migrations_total{result="failure"}[15m]) > 2.5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Moves and failovers fail
          description: "{{ $labels.instance }}: {{ $value | humanize }} in a quarter of an hour."
          runbook: docs/runbook/alerts.md#varpulismigrationsfail

      - alert: VarpulisJetStreamDown
        expr: varpulis_cluster_jetstream_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: JetStream does not answer
          description: "{{ $labels.instance }}: pipelines that survive their machine take no events."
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
          description: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of --journal-size is taken; events wait from 80 % on."
          runbook: docs/runbook/alerts.md#varpulisjetstreamnearlyfull

      - alert: VarpulisJetStreamRestarting
        expr: increase(varpulis_cluster_jetstream_restarts_total[15m]) > 1.5
        labels: {severity: warning}
        annotations:
          summary: nats-server ends again and again
          description: "{{ $labels.instance }}: it was started {{ $value | humanize }} times in a quarter of an hour."
          runbook: docs/runbook/alerts.md#varpulisjetstreamrestarting

      - alert: VarpulisWorkerCutOffFromJetStream
        expr: |
          varpulis_cluster_worker_reaches_jetstream == 0 and varpulis_cluster_worker_up == 1
            and on (job, instance) varpulis_cluster_jetstream_up == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A worker does not reach JetStream
          description: "{{ $labels.instance }} {{ $labels.worker }}: it cannot run pipelines that survive their machine."
          runbook: docs/runbook/alerts.md#varpulisworkercutofffromjetstream

  - name: varpulis_raft
    rules:
      - alert: VarpulisNoLeader
        expr: max by (job) (varpulis_cluster_raft_role) < 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No coordinator leads
          description: "Events over HTTP are refused, and nothing fails over."
          runbook: docs/runbook/alerts.md#varpulisnoleader

      - alert: VarpulisCoordinatorMissing
        expr: varpulis_cluster_coordinator_up == 0 and on (job, instance) varpulis_cluster_raft_role == 2
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: One of the coordinators is missing
          description: "{{ $labels.instance }} {{ $labels.coordinator }}: the cluster does not survive a second loss."
          runbook: docs/runbook/alerts.md#varpuliscoordinatormissing

      - alert: VarpulisRaftLeaderChurn
        expr: changes(varpulis_cluster_raft_role[15m]) > 4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A coordinator leads on and off
          description: "{{ $labels.instance }}: its role has changed {{ $value }} times in a quarter of an hour."
          runbook: docs/runbook/alerts.md#varpulisraftleaderchurn

      - alert: VarpulisRaftTermAdvancing
        expr: max by (job) (delta(varpulis_cluster_raft_term[10m])) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The lead changes hands again and again
          description: "Requests pause each time."
          runbook: docs/runbook/alerts.md#varpulisrafttermadvancing

  - name: varpulis_connectors
    rules:
      - alert: VarpulisConnectorUnhealthy
        expr: varpulis_connector_healthy == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: A connector does not reach its other side
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: {{ $labels.connector }} ({{ $labels.connector_type }}) waits for its server."
          runbook: docs/runbook/alerts.md#varpulisconnectorunhealthy

      - alert: VarpulisCircuitOpen
        expr: varpulis_circuit_breaker_state == 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Results wait for a server that has failed many times
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: {{ $labels.sink }} is only tried now and then."
          runbook: docs/runbook/alerts.md#varpuliscircuitopen

      - alert: VarpulisRowsRefused
        expr: increase(varpulis_sink_events_total{result="refused"}[10m]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A server refuses results
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: {{ $labels.sink }} has refused {{ $value | humanize }} rows in ten minutes."
          runbook: docs/runbook/alerts.md#varpulisrowsrefused

  - name: varpulis_dead_letters
    rules:
      - alert: VarpulisDlqGrowing
        expr: increase(varpulis_dlq_events_total[10m]) > 100
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Records come that are no events
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: {{ $value | humanize }} bad records in ten minutes."
          runbook: docs/runbook/alerts.md#varpulisdlqgrowing

      - alert: VarpulisDlqCritical
        expr: increase(varpulis_dlq_events_total[10m]) > 1000
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Many records come that are no events
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: {{ $value | humanize }} bad records in ten minutes."
          runbook: docs/runbook/alerts.md#varpulisdlqcritical

  - name: varpulis_checkpoints
    rules:
      - alert: VarpulisCheckpointOld
        expr: varpulis_checkpoint_age_seconds > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The state of a program is not saved
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: the newest checkpoint is {{ $value | humanizeDuration }} old."
          runbook: docs/runbook/alerts.md#varpulischeckpointold

      - alert: VarpulisCheckpointSlow
        expr: histogram_quantile(0.9, rate(varpulis_checkpoint_duration_seconds_bucket[15m])) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Checkpoints take long
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: one in ten takes {{ $value | humanizeDuration }} or more."
          runbook: docs/runbook/alerts.md#varpulischeckpointslow

      - alert: VarpulisJournalSlow
        expr: rate(varpulis_journal_sync_seconds_total[5m]) / rate(varpulis_journal_syncs_total[5m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The disk of the journal is slow
          description: "{{ $labels.instance }}{{ with $labels.pipeline }} {{ . }}{{ end }}: writing it down takes {{ $value | humanizeDuration }} each time."
          runbook: docs/runbook/alerts.md#varpulisjournalslow

  - name: varpulis_infrastructure
    rules:
      - alert: VarpulisDown
        expr: up{job="varpulis",role!="coordinator"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Varpulis does not answer
          description: "{{ $labels.instance }}: nobody answers, or not in time."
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
          summary: The clock of the machine has jumped
          description: "{{ $labels.instance }}: its time of day has moved by more than 5 seconds at once."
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
          summary: The server will soon stop a program for memory
          description: "{{ $labels.instance }}: it has {{ $value | humanizePercentage }} of --max-memory."
          runbook: docs/runbook/alerts.md#varpulismemorynearlimit

      - alert: VarpulisMemoryStoppedProgram
        expr: varpulis_memory_stopped_programs > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A program is stopped by a limit of memory
          description: "{{ $labels.instance }}: {{ $value }} of its programs."
          runbook: docs/runbook/alerts.md#varpulismemorystoppedprogram

      - alert: VarpulisDiskLow
        expr: varpulis_disk_free_bytes < 100 * 1024 * 1024
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The disk of the state has less than 100 MB free
          description: "{{ $labels.instance }}: {{ $value | humanize1024 }}B are left."
          runbook: docs/runbook/alerts.md#varpulisdisklow

      - alert: VarpulisDiskFull
        expr: varpulis_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The disk of the state is full
          description: "{{ $labels.instance }}: events and deployments are refused."
          runbook: docs/runbook/alerts.md#varpulisdiskfull

      - alert: VarpulisConnectionsRefused
        expr: increase(varpulis_connections_refused_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The server refuses connections
          description: "{{ $labels.instance }}: {{ $value | humanize }} in five minutes, by the limit `{{ $labels.limit }}`."
          runbook: docs/runbook/alerts.md#varpulisconnectionsrefused

      - alert: VarpulisRequestsFail
        expr: |
          sum by (job, instance) (rate(varpulis_http_requests_total{status=~"5..",route!="/ready"}[5m]))
            / sum by (job, instance) (rate(varpulis_http_requests_total[5m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The server fails to answer requests
          description: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of the requests end with its fault."
          runbook: docs/runbook/alerts.md#varpulisrequestsfail
