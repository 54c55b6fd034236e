// Metrics that each program has.
#include "live/source_report.h"
#include "telemetry/metric.h"
#include "telemetry/task_skew.h"

namespace varpulis::telemetry {
namespace {

std::uint64_t counter_of(const engine::StreamStatistics& stream, catalog::Counter counter) {
  const auto i = static_cast<std::size_t>(counter);
  return i < stream.counters.size() ? stream.counters[i] : 0;
}

/// Patterns alone know the most that they had.
template <typename Use>
void for_each_pattern(const ProgramNumbers& run, Use use) {
  for (const engine::StreamStatistics& stream : run.engine.streams) {
    engine::OperatorStatistics sum;
    for (const engine::OperatorStatistics& each : stream.operators) {
      if (each.state.most_rows == 0) continue;
      sum.rows_in += each.rows_in;
      sum.rows_out += each.rows_out;
      sum.state += each.state;
    }
    if (sum.state.most_rows > 0) use(stream.name, sum);
  }
}

/// Sinks of one connector may have several connections.
std::map<std::string, live::SinkStatistics> sinks_by_connector(const ProgramNumbers& run) {
  std::map<std::string, live::SinkStatistics> sinks;
  for (const live::SinkStatistics& each : run.live.sinks) {
    live::SinkStatistics& sum = sinks[each.connector];
    sum.sent += each.sent;
    sum.waiting += each.waiting;
    sum.refused += each.refused;
    sum.retries += each.retries;
    sum.waits_ns = std::max(sum.waits_ns, each.waits_ns);
    sum.circuit = std::max(sum.circuit, each.circuit);
    sum.is_failing = sum.is_failing || each.is_failing;
    sum.oldest_row_ns = std::max(sum.oldest_row_ns, each.oldest_row_ns);
    sum.batch_delay_ns = std::max(sum.batch_delay_ns, each.batch_delay_ns);
  }
  return sinks;
}

std::string_view source_label(const live::SourceQuality& source) {
  return source.connector.empty() ? std::string_view("_api") : source.connector;
}

template <typename Use>
void for_each_split(const ProgramNumbers& run, Use use) {
  for (const auto& source : run.live.input.connectors) {
    for (const live::SplitStatus* split : live::reported_splits(source.splits)) use(source.name, *split);
  }
}

void add_rows_in(const ProgramNumbers& run, Samples& samples) {
  for (const engine::StreamStatistics& stream : run.engine.streams) samples.add({{"stream", stream.name}}, stream.rows_in);
}

struct Group {
  static constexpr std::string_view events = "Events and results", patterns = "Patterns and state", errors = "Errors",
                                    sources = "Sources (`.from`)", sinks = "Sinks (`.to`)", storage = "Checkpoints";
  static constexpr std::string_view partitions = "Partitions";
};

/// Names without this program's own logic are those of dashboards and alert rules that exist.
const Metric program_table[] = {
    {Group::events, "varpulis_events_total", MetricKind::counter, "event_type",
     "Events ingested. Types that the program does not read are labeled _other.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const auto& [type, count] : run.measured.events) samples.add({{"event_type", type}}, count);
     }},
    {Group::events, "varpulis_events_processed_total", MetricKind::counter, "stream", "Input rows of the stream.",
     &add_rows_in},
    {Group::events, "varpulis_events_processed", MetricKind::counter, "stream",
     "Legacy name of `varpulis_events_processed_total`, exposed as untyped.", &add_rows_in},
    {Group::events, "varpulis_output_events_total", MetricKind::counter, "event_type",
     "Results emitted by the pipeline.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const auto& [type, count] : run.measured.outputs) samples.add({{"event_type", type}}, count);
     }},
    {Group::events, "varpulis_stream_outputs_total", MetricKind::counter, "stream",
     "Results emitted by the stream since its state was created.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const engine::StreamStatistics& stream : run.engine.streams)
         samples.add({{"stream", stream.name}}, stream.outputs);
     }},
    {Group::events, "varpulis_processing_latency_seconds", MetricKind::histogram, "",
     "Time from reading a batch of events to emitting its results.",
     [](const ProgramNumbers& run, Samples& samples) { samples.add(run.measured.steps); }},
    {Group::events, "varpulis_pipeline_up", MetricKind::gauge, "",
     "Whether the pipeline is running (1) or has stopped with an error (0). Server only.",
     [](const ProgramNumbers& run, Samples& samples) {
       if (run.is_up) samples.add({}, *run.is_up ? 1U : 0U);
     },
     Together::least},
    {Group::events, "varpulis_pipeline_paused", MetricKind::gauge, "",
     "1 for a paused pipeline, which has no `varpulis_pipeline_up`. Absent for other pipelines.",
     [](const ProgramNumbers& run, Samples& samples) {
       if (run.is_paused) samples.add({}, 1U);
     }},
    {Group::events, "varpulis_pipeline_stalled", MetricKind::gauge, "",
     "1 if the pipeline is cut off from its input or journal and has suspended its timers. Server and cluster only.",
     [](const ProgramNumbers& run, Samples& samples) {
       if (run.is_stalled) samples.add({}, *run.is_stalled ? 1U : 0U);
     }},
    {Group::events, "varpulis_pipeline_healthy", MetricKind::gauge, "",
     "1 if the pipeline has no health issue. Absent if it is inactive. Server and cluster only.",
     [](const ProgramNumbers& run, Samples& samples) {
       if (run.is_healthy) samples.add({}, *run.is_healthy ? 1U : 0U);
     },
     Together::least},
    {Group::events, "varpulis_pipeline_issues", MetricKind::gauge, "cause, level",
     "Current health issues of the pipeline, as shown in the console. Server and cluster only.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const IssueLabels& issue : run.issues) samples.add({{"cause", issue.cause}, {"level", issue.level}}, 1U);
     }},
    {Group::events, "varpulis_tasks_displaced", MetricKind::gauge, "",
     "Tasks of a partitioned pipeline that run on its own worker because their assigned worker is unavailable.",
     [](const ProgramNumbers& run, Samples& samples) {
       if (!run.engine.tasks.empty()) samples.add({}, run.measured.displaced_tasks);
     }},
    {Group::events, "varpulis_task_fallbacks_total", MetricKind::counter, "",
     "Times that a task of a partitioned pipeline was lost and rebuilt on the pipeline's own worker.",
     [](const ProgramNumbers& run, Samples& samples) {
       if (!run.engine.tasks.empty()) samples.add({}, run.measured.task_fallbacks);
     }},
    {Group::events, "varpulis_active_streams", MetricKind::gauge, "", "Number of streams in the program.",
     [](const ProgramNumbers& run, Samples& samples) { samples.add({}, run.engine.streams.size()); }},

    {Group::patterns, "varpulis_matches_open", MetricKind::gauge, "stream", "Current number of partial matches.",
     [](const ProgramNumbers& run, Samples& samples) {
       for_each_pattern(run,
                        [&](const std::string& stream, const engine::OperatorStatistics& all) { samples.add({{"stream", stream}}, all.state.rows); });
     }},
    {Group::patterns, "varpulis_sase_peak_active_runs", MetricKind::gauge, "stream",
     "Peak number of concurrent partial matches.",
     [](const ProgramNumbers& run, Samples& samples) {
       for_each_pattern(
           run, [&](const std::string& stream, const engine::OperatorStatistics& all) { samples.add({{"stream", stream}}, all.state.most_rows); });
     },
     Together::greatest},
    {Group::patterns, "varpulis_sase_events_total", MetricKind::counter, "stream",
     "Events evaluated by the stream's patterns.",
     [](const ProgramNumbers& run, Samples& samples) {
       for_each_pattern(run,
                        [&](const std::string& stream, const engine::OperatorStatistics& all) { samples.add({{"stream", stream}}, all.rows_in); });
     }},
    {Group::patterns, "varpulis_sase_matches_total", MetricKind::counter, "stream", "Completed matches.",
     [](const ProgramNumbers& run, Samples& samples) {
       for_each_pattern(run,
                        [&](const std::string& stream, const engine::OperatorStatistics& all) { samples.add({{"stream", stream}}, all.rows_out); });
     }},
    {Group::patterns, "varpulis_state_bytes", MetricKind::gauge, "stream",
     "Approximate memory used by the stream's state.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const engine::StreamStatistics& stream : run.engine.streams)
         samples.add({{"stream", stream.name}}, stream.state.bytes);
     }},
    {Group::patterns, "varpulis_peak_state_bytes", MetricKind::gauge, "stream",
     "Peak memory used by the stream's state since the pipeline was started or updated.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const engine::StreamStatistics& stream : run.engine.streams)
         samples.add({{"stream", stream.name}}, stream.peak_bytes());
     }},

    {Group::errors, "varpulis_dlq_events_total", MetricKind::counter, "",
     "Input records that could not be parsed as events.",
     [](const ProgramNumbers& run, Samples& samples) { samples.add({}, run.read.bad_records); }},
    {Group::errors, "varpulis_events_errors_total", MetricKind::counter, "pipeline, stage",
     "Errors by stage: bad records for the stage input; failed evaluations, functions and lookups for a stream.",
     [](const ProgramNumbers& run, Samples& samples) {
       samples.add({{"pipeline", run.program}, {"stage", "input"}}, run.read.bad_records);
       for (const engine::StreamStatistics& stream : run.engine.streams) {
         using catalog::Counter;
         std::uint64_t failed = 0;
         for (const Counter counter :
              {Counter::type_error, Counter::function_exhausted, Counter::dropped_by_map, Counter::lookup_failed, Counter::not_scored})
           failed += counter_of(stream, counter);
         samples.add({{"pipeline", run.program}, {"stage", stream.name}}, failed);
       }
     }},
    {Group::errors, "varpulis_stream_counter_total", MetricKind::counter, "stream, counter",
     "Rows dropped or otherwise affected, by cause. Only nonzero counters are exported.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const engine::StreamStatistics& stream : run.engine.streams) {
         for (std::size_t i = 0; i < stream.counters.size(); ++i) {
           if (stream.counters[i] > 0)
             samples.add({{"stream", stream.name}, {"counter", catalog::name(static_cast<catalog::Counter>(i))}}, stream.counters[i]);
         }
       }
     }},

    {Group::sources, "varpulis_connector_healthy", MetricKind::gauge, "connector, connector_type",
     "0 while a source is disconnected or deliveries to a sink fail, otherwise 1. A sink that is only slow has 1.",
     [](const ProgramNumbers& run, Samples& samples) {
       std::map<std::string, bool> healthy;
       for (const auto& source : run.live.input.connectors) healthy[source.name] = source.is_connected.value_or(true);
       for (const auto& [name, sink] : sinks_by_connector(run))
         healthy.try_emplace(name, true).first->second &= !sink.is_failing;
       for (const auto& [name, is_healthy] : healthy) {
         const auto type = run.connector_types.find(name);
         samples.add(
             {{"connector", name}, {"connector_type", type == run.connector_types.end() ? std::string_view() : std::string_view(type->second)}},
             is_healthy ? 1U : 0U);
       }
     },
     Together::least},
    {Group::sources, "varpulis_connector_messages_total", MetricKind::counter, "connector",
     "Messages received from the source.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const auto& source : run.live.input.connectors) samples.add({{"connector", source.name}}, source.messages);
     }},
    {Group::sources, "varpulis_connector_decode_failures_total", MetricKind::counter, "connector",
     "Records from the source that could not be parsed.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const auto& source : run.live.input.connectors)
         samples.add({{"connector", source.name}}, source.bad_records);
     }},
    {Group::sources, "varpulis_source_lag", MetricKind::gauge, "connector, partition",
     "Unread messages: buffered locally (without a partition label) or still on the broker (with one).",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const auto& source : run.live.input.connectors) {
         samples.add({{"connector", source.name}}, source.waiting);
         for (const auto& [partition, lag] : source.lags)
           samples.add({{"connector", source.name}, {"partition", partition}}, lag);
       }
     }},
    {Group::sources, "varpulis_stream_queue_size", MetricKind::gauge, "stream",
     "Messages received from all sources and not yet read. The stream label is _all.",
     [](const ProgramNumbers& run, Samples& samples) {
       std::uint64_t waiting = 0;
       for (const auto& source : run.live.input.connectors) waiting += source.waiting;
       if (!run.live.input.connectors.empty()) samples.add({{"stream", "_all"}}, waiting);
     }},
    {Group::sources, "varpulis_queue_pressure_ratio", MetricKind::gauge, "stream",
     "Fill ratio of the pipeline's input queue, from 0 to 1. The stream label is _all. Server only.",
     [](const ProgramNumbers& run, Samples& samples) {
       if (run.queue_pressure) samples.add_real({{"stream", "_all"}}, *run.queue_pressure);
     },
     Together::greatest},
    {Group::sources, "varpulis_source_behind_seconds", MetricKind::gauge, "",
     "Source lag: time since the next unread message was received.",
     [](const ProgramNumbers& run, Samples& samples) {
       if (!run.live.input.connectors.empty()) samples.add_seconds({}, run.live.input.behind_ns);
     },
     Together::greatest},
    {Group::sources, "varpulis_source_out_of_order_events_total", MetricKind::counter, "connector",
     "Events that arrived after a deadline that they could have affected. The connector label of the API is _api.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const auto& source : run.live.quality)
         samples.add({{"connector", source_label(source)}}, source.out_of_order);
     }},
    {Group::sources, "varpulis_source_out_of_order_delay_seconds", MetricKind::gauge, "connector",
     "Longest delay while events miss deadlines; 0 after a minute without any. Set .watermark(out_of_order:) above it.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const auto& source : run.live.quality)
         samples.add_real({{"connector", source_label(source)}}, static_cast<double>(source.recent.delay_ns) / 1e9);
     },
     Together::greatest},
    {Group::sources, "varpulis_source_outlier_events_total", MetricKind::counter, "connector",
     "Events that were processed without advancing time, because their clock was ahead.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const auto& source : run.live.quality) samples.add({{"connector", source_label(source)}}, source.outliers);
     }},
    {Group::sources, "varpulis_source_unread_events", MetricKind::gauge, "connector",
     "Events of a source that has delivered only types that no stream reads; otherwise 0. Check the type names and "
     "type_field.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const auto& source : run.live.quality) samples.add({{"connector", source_label(source)}}, source.unread);
     }},
    {Group::sources, "varpulis_merge_waits_expired_total", MetricKind::counter, "connector",
     "Times that the merge by event time stopped waiting for the source after its max_wait.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const auto& source : run.live.input.connectors)
         samples.add({{"connector", source.name}}, source.waits_expired);
     }},
    {Group::sources, "varpulis_merge_overflows_total", MetricKind::counter, "connector",
     "Times that events left the merge early because their source cannot be paused.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const auto& source : run.live.input.connectors) samples.add({{"connector", source.name}}, source.overflows);
     }},
    {Group::sources, "varpulis_split_event_time_seconds", MetricKind::gauge, "connector, partition",
     "Event time of the last processed event of a split, as Unix time. At most 100 splits per connector are exported.",
     [](const ProgramNumbers& run, Samples& samples) {
       for_each_split(run, [&](std::string_view connector, const live::SplitStatus& split) {
         if (split.event_time)
           samples.add_seconds({{"connector", connector}, {"partition", split.name}}, *split.event_time);
       });
     },
     Together::least},
    {Group::sources, "varpulis_split_queued_events", MetricKind::gauge, "connector, partition",
     "Events of a split that wait in the merge.",
     [](const ProgramNumbers& run, Samples& samples) {
       for_each_split(run, [&](std::string_view connector, const live::SplitStatus& split) {
         samples.add({{"connector", connector}, {"partition", split.name}}, split.queued);
       });
     }},
    {Group::sources, "varpulis_split_blocking_seconds", MetricKind::gauge, "connector, partition",
     "How long the merge has been waiting for a split; 0 if it is not.",
     [](const ProgramNumbers& run, Samples& samples) {
       for_each_split(run, [&](std::string_view connector, const live::SplitStatus& split) {
         samples.add_seconds({{"connector", connector}, {"partition", split.name}}, split.blocking_ns);
       });
     },
     Together::greatest},

    {Group::sinks, "varpulis_sink_events_total", MetricKind::counter, "sink, result",
     "Rows delivered to the sink (sent) or permanently rejected (refused).",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const auto& [name, sink] : sinks_by_connector(run)) {
         samples.add({{"sink", name}, {"result", "sent"}}, sink.sent);
         samples.add({{"sink", name}, {"result", "refused"}}, sink.refused);
       }
     }},
    {Group::sinks, "varpulis_sink_queue_size", MetricKind::gauge, "sink", "Rows awaiting delivery to the sink.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const auto& [name, sink] : sinks_by_connector(run)) samples.add({{"sink", name}}, sink.waiting);
     }},
    {Group::sinks, "varpulis_sink_oldest_row_age_seconds", MetricKind::gauge, "sink",
     "Age of the oldest row that awaits delivery to the sink; 0 if there is none.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const auto& [name, sink] : sinks_by_connector(run))
         samples.add_seconds({{"sink", name}}, sink.oldest_row_ns);
     },
     Together::greatest},
    {Group::sinks, "varpulis_sink_batch_delay_seconds", MetricKind::gauge, "sink",
     "How long the sink holds rows to send them together. Nonzero only for S3 and email.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const auto& [name, sink] : sinks_by_connector(run))
         samples.add_seconds({{"sink", name}}, sink.batch_delay_ns);
     },
     Together::greatest},
    {Group::sinks, "varpulis_sink_blocking_seconds", MetricKind::gauge, "sink",
     "How long the sink's full buffer has been blocking the pipeline; 0 if it is not.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const auto& [name, sink] : sinks_by_connector(run)) samples.add_seconds({{"sink", name}}, sink.waits_ns);
     },
     Together::greatest},
    {Group::sinks, "varpulis_sink_retries_total", MetricKind::counter, "sink",
     "Delivery retries because the sink was unavailable.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const auto& [name, sink] : sinks_by_connector(run)) samples.add({{"sink", name}}, sink.retries);
     }},
    {Group::sinks, "varpulis_circuit_breaker_state", MetricKind::gauge, "sink",
     "Circuit breaker state: 0 is closed (delivering), 1 is half-open (one attempt in flight), 2 is open (waiting to "
     "retry).",
     [](const ProgramNumbers& run, Samples& samples) {
       for (const auto& [name, sink] : sinks_by_connector(run))
         samples.add({{"sink", name}}, static_cast<std::uint64_t>(sink.circuit));
     },
     Together::greatest},

    {Group::partitions, "varpulis_pipeline_partitions", MetricKind::gauge, "",
     "Number of tasks of a partitioned pipeline. Absent for other pipelines.",
     [](const ProgramNumbers& run, Samples& samples) {
       if (!run.engine.tasks.empty()) samples.add({}, run.engine.tasks.size());
     }},
    {Group::partitions, "varpulis_task_events_total", MetricKind::counter, "task", "Events processed by the task.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (std::size_t i = 0; i < run.engine.tasks.size(); ++i)
         samples.add({{"task", std::to_string(i)}}, run.engine.tasks[i].events);
     }},
    {Group::partitions, "varpulis_task_state_bytes", MetricKind::gauge, "task", "Approximate size of the task's state.",
     [](const ProgramNumbers& run, Samples& samples) {
       for (std::size_t i = 0; i < run.engine.tasks.size(); ++i)
         samples.add({{"task", std::to_string(i)}}, run.engine.tasks[i].state_bytes);
     }},
    {Group::partitions, "varpulis_busiest_task_ratio", MetricKind::gauge, "",
     "Share of the events that the busiest task processed, from 0 to 1.",
     [](const ProgramNumbers& run, Samples& samples) {
       const TaskSkew skew(run.engine.tasks);
       if (skew.busiest != nullptr) samples.add_real({}, skew.share(skew.busiest->events));
     },
     Together::greatest},
    {Group::partitions, "varpulis_busiest_task_key_ratio", MetricKind::gauge, "rank",
     "Estimated share of the events for each top key of the busiest task. Keys are event data, so only the API shows "
     "them.",
     [](const ProgramNumbers& run, Samples& samples) {
       const TaskSkew skew(run.engine.tasks);
       for (std::size_t i = 0; skew.busiest != nullptr && i < skew.busiest->top_keys.size(); ++i)
         samples.add_real({{"rank", std::to_string(i + 1)}}, skew.share(skew.busiest->top_keys[i].second));
     },
     Together::greatest},

    {Group::storage, "varpulis_checkpoint_age_seconds", MetricKind::gauge, "pipeline",
     "Age of the newest checkpoint. On a server, the time since the checkpoint became out of date, or 0 if it is "
     "current.",
     [](const ProgramNumbers& run, Samples& samples) {
       if (run.live.checkpoint_age) samples.add_seconds({{"pipeline", run.program}}, *run.live.checkpoint_age);
     },
     Together::greatest},
    {Group::storage, "varpulis_checkpoint_duration_seconds", MetricKind::histogram, "",
     "Time taken to save a checkpoint.",
     [](const ProgramNumbers& run, Samples& samples) {
       if (run.measured.checkpoints.count() > 0) samples.add(run.measured.checkpoints);
     }},
};

}  // namespace

std::span<const Metric> program_metrics() { return program_table; }

}  // namespace varpulis::telemetry
