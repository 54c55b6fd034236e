#include "live/keyed_output.h"

#include "live/merge_policy.h"
#include "live/route_records.h"
#include "live/task_plans.h"

namespace varpulis::live {

std::unique_ptr<KeyedOutput> KeyedOutput::of(const std::shared_ptr<const plan::Plan>& plan) {
  const ReaderRole* const role = reader_role(plan);
  if (role == nullptr) return nullptr;
  return std::make_unique<KeyedOutput>(*role->program, static_cast<std::uint32_t>(plan->sinks.size()),
                                       role->readers > 1);
}

KeyedOutput::KeyedOutput(const plan::Plan& program, std::uint32_t tasks, bool has_other_readers)
    : tasks_(tasks),
      has_other_readers_(has_other_readers),
      keys_(program, tasks),
      marks_(program, tasks),
      watermarked_types_(watermarked_types(program)) {}

void KeyedOutput::write(const data::Epoch& epoch, SinkPorts& ports) {
  const PeerMarks::Send send = [&ports](std::uint32_t task, std::string_view record) {
    ports.port(task).take_up(record);
  };
  assign(epoch);
  std::vector<data::LimitReader> limits;
  limits.reserve(watermarked_types_.size());
  for (const std::string& type : watermarked_types_) limits.emplace_back(epoch.watermark_limits, std::span(&type, 1));
  for (std::uint32_t position = 0; position < epoch.positions; ++position) {
    if (!limits.empty()) write_limits(limits, position, {epoch.clock[position]}, ports);
    if (epoch.type_of_position[position] != data::Epoch::no_type) write_event(epoch, position, ports, send);
  }
  for (std::uint32_t task = 0; task < tasks_; ++task) {
    // Tasks merge equal times in arrival order. Unless every route shows progress while time stands still, two tasks
    // could each wait for the reader that the other one has paused.
    if (has_other_readers_ && !has_rows_[task]) marks_.forget(task);
    marks_.flush(task, send);
  }
}

void KeyedOutput::assign(const data::Epoch& epoch) {
  has_rows_.assign(tasks_, false);
  cursors_.resize(epoch.types.size());
  for (std::size_t type = 0; type < epoch.types.size(); ++type) {
    const data::Rows& rows = epoch.types[type];
    Cursor& cursor = cursors_[type];
    cursor.tasks.clear();
    cursor.has_key = !rows.empty() && keys_.assign(rows, cursor.tasks);
    cursor.is_broadcast = keys_.is_broadcast(*rows.type);
    cursor.mark = marks_.index_of(*rows.type);
    cursor.next_row = 0;
  }
}

/// A task sees this reader as one split, so it has to learn which partitions trail the others.
void KeyedOutput::write_limits(std::span<data::LimitReader> readers, std::uint32_t position, EventTime clock,
                               SinkPorts& ports) {
  limits_.clear();
  for (std::size_t i = 0; i < readers.size(); ++i) {
    if (const EventTime limit = readers[i].at(position); limit < clock)
      limits_.push_back({.type = watermarked_types_[i], .time = limit});
  }
  if (sent_limits_ == limits_) return;
  sent_limits_ = limits_;
  std::string record;
  append_route_limits(record, limits_, clock);
  for (std::uint32_t task = 0; task < tasks_; ++task) ports.port(task).take_up(record);
}

void KeyedOutput::write_event(const data::Epoch& epoch, std::uint32_t position, SinkPorts& ports,
                              const PeerMarks::Send& send) {
  const data::Rows& rows = epoch.types[epoch.type_of_position[position]];
  Cursor& cursor = cursors_[epoch.type_of_position[position]];
  const EventTime clock{epoch.clock[position]};
  if (rows.empty()) {
    // No stream reads the event, so the task that stands for its owner needs a mark too.
    marks_.observe(cursor.mark, clock, 0, send);
    marks_.forget(0);
    return;
  }
  const std::size_t row = cursor.next_row++;
  if (cursor.is_broadcast) {
    for (std::uint32_t task = 0; task < tasks_; ++task) write_row(epoch, position, row, task, ports, send);
    return;
  }
  const std::uint32_t task =
      cursor.has_key ? cursor.tasks[row] : static_cast<std::uint32_t>((epoch.first_position + position) % tasks_);
  write_row(epoch, position, row, task, ports, send);
}

void KeyedOutput::write_row(const data::Epoch& epoch, std::uint32_t position, std::size_t row, std::uint32_t task,
                            SinkPorts& ports, const PeerMarks::Send& send) {
  const data::Rows& rows = epoch.types[epoch.type_of_position[position]];
  const Cursor& cursor = cursors_[epoch.type_of_position[position]];
  const EventTime clock{epoch.clock[position]}, time = rows.time(row);
  // Whether an event is late must not depend on where the epoch ends.
  if (time != clock) marks_.flush(task, send);
  if (epoch.is_outlier(position, time)) {
    std::string record;
    append_route_outlier(record, clock);
    send(task, record);
  } else {
    marks_.observe(cursor.mark, time, task, send);
  }
  ports.port(task).add(rows, row, 1);
  has_rows_[task] = true;
}

}  // namespace varpulis::live
