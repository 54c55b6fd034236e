// Metrics of the process, whatever runs in it.
#include "telemetry/metric.h"

namespace varpulis::telemetry {
namespace {

constexpr std::string_view process_group = "Process", journal_group = "Journal";

void add(Samples& samples, const std::optional<std::uint64_t>& value) {
  if (value) samples.add({}, *value);
}

const Metric process_table[] = {
    {.group = journal_group,
     .name = "varpulis_journal_bytes",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Total size of the journal files.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.journal) samples.add({}, all.process.journal->statistics.bytes);
         }},
    {.group = journal_group,
     .name = "varpulis_journal_syncs_total",
     .kind = MetricKind::counter,
     .labels = "",
     .help = "Number of journal syncs to disk.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.journal) samples.add({}, all.process.journal->statistics.syncs);
         }},
    {.group = journal_group,
     .name = "varpulis_journal_sync_seconds_total",
     .kind = MetricKind::counter,
     .labels = "",
     .help = "Total time spent syncing the journal to disk.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.journal) samples.add_seconds({}, all.process.journal->statistics.all_syncs_ns);
         }},
    {.group = journal_group,
     .name = "varpulis_journal_last_sync_age_seconds",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Time since the last journal sync.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.journal && all.process.journal->sync_age)
             samples.add_seconds({}, *all.process.journal->sync_age);
         }},
    {.group = process_group,
     .name = "process_resident_memory_bytes",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Resident memory size in bytes.",
     .of_process = [](const Everything& all, Samples& samples) { add(samples, all.process.usage.resident_bytes); }},
    {.group = process_group,
     .name = "process_virtual_memory_bytes",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Virtual memory size in bytes.",
     .of_process = [](const Everything& all, Samples& samples) { add(samples, all.process.usage.virtual_bytes); }},
    {.group = process_group,
     .name = "process_cpu_seconds_total",
     .kind = MetricKind::counter,
     .labels = "",
     .help = "Total CPU time of all threads in seconds.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.usage.cpu_seconds) samples.add_real({}, *all.process.usage.cpu_seconds);
         }},
    {.group = process_group,
     .name = "process_open_fds",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Number of open file descriptors.",
     .of_process = [](const Everything& all, Samples& samples) { add(samples, all.process.usage.open_files); }},
    {.group = process_group,
     .name = "varpulis_clock_jumps_total",
     .kind = MetricKind::counter,
     .labels = "",
     .help = "System clock jumps of more than 5 s. A jump affects events only after it has persisted for a minute.",
     .of_process = [](const Everything& all, Samples& samples) { samples.add({}, all.process.clock_jumps); }},
    {.group = process_group,
     .name = "varpulis_numbers_age_seconds",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Age of all metrics except the process metrics. Metrics are collected between batches, so a slow batch or "
             "a blocked sink delays them.",
     .together = Together::greatest,
     .of_process =
         [](const Everything& all, Samples& samples) {
           for (const ProgramNumbers& program : all.programs)
             samples.add_real({}, std::chrono::duration<double>(all.process.now - program.taken).count());
         }},
    {.group = process_group,
     .name = "varpulis_telemetry_records_total",
     .kind = MetricKind::counter,
     .labels = "kind, result",
     .help = "Spans, log records and metric points delivered to the OpenTelemetry collector (sent) or lost (dropped).",
     .of_process =
         [](const Everything& all, Samples& samples) {
           for (const ExportNumbers& each : all.process.exports) {
             samples.add({{"kind", each.kind}, {"result", "sent"}}, each.sent);
             samples.add({{"kind", each.kind}, {"result", "dropped"}}, each.dropped);
           }
         }},
    {.group = process_group,
     .name = "varpulis_build_info",
     .kind = MetricKind::gauge,
     .labels = "version",
     .help = "1.",
     .of_process = [](const Everything& all, Samples& samples) { samples.add({{"version", all.process.version}}, 1); }},
};

}  // namespace

std::span<const Metric> process_metrics() { return process_table; }

}  // namespace varpulis::telemetry
