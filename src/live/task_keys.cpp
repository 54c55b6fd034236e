#include "live/task_keys.h"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/divide_rows.h"

namespace varpulis::live {

TaskKeys::TaskKeys(const plan::Plan& plan, std::uint32_t tasks)
    : tasks_(tasks), partitioning_(plan::independent_partitioning(plan)) {
  for (const plan::Stage& stage : plan.stages) stream_names_.push_back(stage.name);
  bool is_first = true;
  for (const plan::ShardKey& key : partitioning_.keys) {
    if (std::ranges::count(stream_names_, key.type) > 0) continue;
    if (std::exchange(is_first, false)) common_fields_ = key.fields;
    else if (key.fields != common_fields_) common_fields_.clear();
  }
}

std::span<const std::string> TaskKeys::fields_of(std::string_view type) const {
  const auto key = std::ranges::find(partitioning_.keys, type, &plan::ShardKey::type);
  return key == partitioning_.keys.end() ? common_fields_ : key->fields;
}

bool TaskKeys::is_broadcast(std::string_view type) const {
  return std::ranges::count(partitioning_.broadcast_types, type) > 0;
}

bool TaskKeys::assign(const data::Rows& rows, data::Buffer<std::uint32_t>& tasks) const {
  const std::span<const std::string> fields = fields_of(*rows.type);
  if (fields.empty()) return false;
  // Without `as_missing`, which can change in a reload.
  runtime::shards_by_key(rows, fields, {}, tasks_, tasks);
  return true;
}

Result<void> TaskKeys::check_successor(const TaskKeys& next, bool is_running) const {
  const auto moves_keys = [](const std::string& change) {
    return Error(ErrorCode::invalid_argument,
                 change + ", which would separate keys from their state. Hint: deploy the program as a new pipeline");
  };
  for (const plan::ShardKey& key : partitioning_.keys) {
    if (next.is_broadcast(key.type))
      return moves_keys(
          fmt::format("the events of {} would go to every task instead of by `{}`", key.type, key.text()));
  }
  for (const plan::ShardKey& key : next.partitioning_.keys) {
    if (is_broadcast(key.type))
      return moves_keys(
          fmt::format("the events of {} would go by `{}` instead of to every task", key.type, key.text()));
    if (std::ranges::count(next.stream_names_, key.type) > 0 || std::ranges::equal(fields_of(key.type), key.fields))
      continue;
    const auto before = std::ranges::find(partitioning_.keys, key.type, &plan::ShardKey::type);
    if (before != partitioning_.keys.end())
      return moves_keys(fmt::format("the key of {} changes from `{}` to `{}`", key.type, before->text(), key.text()));
    if (is_running) {
      return Error(ErrorCode::invalid_argument,
                   fmt::format("{} gets the key `{}`, but its events may be on their way to other tasks. Hint: pause "
                               "the pipeline, deploy this version, and resume it",
                               key.type, key.text()));
    }
  }
  return {};
}

}  // namespace varpulis::live
