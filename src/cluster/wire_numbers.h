#pragma once
// The numbers of a program on the wire.
#include "cluster/wire.h"
#include "hosting/worker_values.h"
#include "state/snapshot.h"

namespace varpulis::cluster {

auto members(Wire /*wire*/, A<hosting::Numbers> auto& of) {
  return std::tie(of.engine, of.read, of.input, of.sinks, of.measured, of.checkpoint_age, of.queue_pressure, of.quality,
                  of.memory, of.key_samples, of.columns);
}
auto members(Wire /*wire*/, A<engine::Statistics> auto& of) {
  return std::tie(of.events, of.outputs, of.streams, of.tasks);
}
auto members(Wire /*wire*/, A<engine::TaskStatistics> auto& of) {
  return std::tie(of.events, of.state_bytes, of.top_keys);
}
auto members(Wire /*wire*/, A<engine::StreamStatistics> auto& of) {
  return std::tie(of.name, of.rows_in, of.rows_out, of.outputs, of.counters, of.named, of.operators, of.state, of.time,
                  of.held_back_by, of.forecasts, of.peak_state_bytes);
}
auto members(Wire /*wire*/, A<engine::OperatorStatistics> auto& of) {
  return std::tie(of.text, of.rows_in, of.rows_out, of.state);
}
auto members(Wire /*wire*/, A<catalog::StateUsage> auto& of) {
  return std::tie(of.keys, of.rows, of.bytes, of.most_rows);
}
auto members(Wire /*wire*/, A<codec::ReadCounts> auto& of) {
  return std::tie(of.events, of.bad_records, of.texts_cut, of.arrays_cut, of.fields_dropped, of.values_too_deep,
                  of.cells_unfit, of.times_unread, of.times_back, of.times_forward, of.times_ambiguous,
                  of.times_nonexistent, of.values_not_finite);
}
auto members(Wire /*wire*/, A<live::IntakeStatistics> auto& of) {
  return std::tie(of.connectors, of.waiting_bytes, of.behind_ns);
}
auto members(Wire /*wire*/, A<live::IntakeStatistics::Connector> auto& of) {
  return std::tie(of.name, of.messages, of.last_message, of.is_connected, of.since, of.bad_records, of.waiting, of.lags,
                  of.splits, of.waits_expired, of.overflows);
}
auto members(Wire /*wire*/, A<live::SplitStatus> auto& of) {
  return std::tie(of.name, of.state, of.event_time, of.lag, of.queued, of.blocking_ns, of.is_wait_expired);
}
auto members(Wire /*wire*/, A<live::SinkStatistics> auto& of) {
  return std::tie(of.connector, of.sent, of.waiting, of.refused, of.retries, of.waits_ns, of.state, of.kept, of.circuit,
                  of.is_failing, of.oldest_row_ns, of.batch_delay_ns);
}
auto members(Wire /*wire*/, A<live::Measured> auto& of) {
  return std::tie(of.events, of.outputs, of.steps, of.checkpoints, of.task_fallbacks, of.displaced_tasks);
}
auto members(Wire /*wire*/, A<Histogram::Counts> auto& of) { return std::tie(of.up_to, of.count, of.sum); }

inline Histogram::Counts to_wire(Wire /*wire*/, const Histogram& histogram) { return histogram.counts(); }
inline bool from_wire(Wire /*wire*/, Histogram::Counts counts, Histogram& histogram) {
  return histogram.set(std::move(counts));
}

inline std::string to_wire(Wire /*wire*/, const forecast::Calibration& calibration) {
  state::SnapshotWriter to;
  calibration.save(to);
  return to.take();
}
inline bool from_wire(Wire /*wire*/, const std::string& bytes, forecast::Calibration& calibration) {
  state::SnapshotReader from(bytes);
  return calibration.load(from).ok();
}

}  // namespace varpulis::cluster
