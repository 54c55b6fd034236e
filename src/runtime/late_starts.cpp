#include "runtime/late_starts.h"

#include <algorithm>
#include <map>

#include "plan/state_conversions.h"

namespace varpulis::runtime {
namespace {

/// By stream and part.
using SavedStarts = std::map<std::pair<std::string, std::string>, EventTime>;

Result<SavedStarts> read_saved_starts(const state::SavedState& from) {
  SavedStarts saved;
  const state::Blob* const blob = from.find({}, late_starts_part);
  if (blob == nullptr) return saved;
  for (state::SnapshotReader reader(blob->bytes); !reader.at_end();) {
    std::string stream, part;
    VARPULIS_CHECK(reader.get(stream));
    VARPULIS_CHECK(reader.get(part));
    VARPULIS_CHECK(reader.get(saved[{stream, part}]));
  }
  return saved;
}

void write_saved_starts(const SavedStarts& starts, state::SavedStateWriter& to) {
  if (starts.empty()) return;
  state::SnapshotWriter bytes;
  for (const auto& [name, until] : starts) {
    bytes.put(name.first);
    bytes.put(name.second);
    bytes.put(until);
  }
  to.add({.stream = {}, .part = std::string(late_starts_part), .key = {}, .fingerprint = {}}, bytes.bytes());
}

}  // namespace

Result<std::vector<plan::LateStart>> load_late_starts(const state::SavedState& from, const plan::Plan& plan,
                                                      const plan::StateMatch& match, EventTime clock) {
  using Fate = plan::StreamChange::Fate;
  std::vector<plan::LateStart> starts;
  if (clock == EventTime::min()) return starts;  // no event was missed
  VARPULIS_TRY(const SavedStarts saved, read_saved_starts(from));
  for (const plan::Stage& stage : plan.stages) {
    const Fate fate = match.changes[stage.declaration].fate;
    if (fate == Fate::unchanged && saved.empty()) continue;
    for (std::uint32_t op = 0; op < stage.operators.size(); ++op) {
      const catalog::OperatorSpec& spec = *stage.operators[op].spec;
      if (!plan::depends_on_start(spec)) continue;
      const std::string& part = match.operators[stage.rank][op];
      EventTime until = part.empty() && (fate == Fate::is_new || fate == Fate::begins_anew) ? clock : EventTime::min();
      if (const auto earlier = saved.find({stage.name, part}); earlier != saved.end()) until = earlier->second;
      const state::Blob* const blob = part.empty() ? nullptr : from.find(stage.name, part);
      const auto conversion = blob == nullptr ? std::nullopt : plan::conversion_of(blob->name, spec);
      if (conversion && conversion->missing_until) until = std::max(until, conversion->missing_until(clock));
      if (until > EventTime::min()) starts.push_back({.rank = stage.rank, .op = op, .until = until});
    }
  }
  return starts;
}

void save_late_starts(std::span<const plan::LateStart> starts, const plan::Plan& plan, state::SavedStateWriter& to) {
  SavedStarts saved;
  for (const plan::LateStart& start : starts) {
    const state::BlobName name = plan::state_parts(plan.stages[start.rank])[start.op + 1];
    saved[{name.stream, name.part}] = start.until;
  }
  write_saved_starts(saved, to);
}

Result<void> replace_late_starts(const state::SavedState& from, const plan::Plan& plan,
                                 std::span<const std::string> streams, EventTime until, state::SavedStateWriter& to) {
  VARPULIS_TRY(SavedStarts saved, read_saved_starts(from));
  std::erase_if(saved, [&](const auto& each) { return std::ranges::count(streams, each.first.first) > 0; });
  for (const plan::Stage& stage : plan.stages) {
    if (until == EventTime::min() || std::ranges::count(streams, stage.name) == 0) continue;
    const std::vector<state::BlobName> names = plan::state_parts(stage);
    for (std::size_t op = 0; op < stage.operators.size(); ++op) {
      if (plan::depends_on_start(*stage.operators[op].spec)) saved[{stage.name, names[op + 1].part}] = until;
    }
  }
  write_saved_starts(saved, to);
  return {};
}

}  // namespace varpulis::runtime
