#include "live/decode/open_records.h"

#include <algorithm>
#include <vector>

#include "formats/cri/cri_line.h"
#include "formats/shared/log/log_format.h"
#include "state/snapshot.h"

namespace varpulis::live {
namespace {

constexpr std::string_view open_records_section = "open records 1";

std::int64_t wait_of(const OpenRecords::Record& record) {
  return record.is_partial ? OpenRecords::partial_wait_ns : OpenRecords::multiline_wait_ns;
}

OpenRecords::Record& unshared(std::shared_ptr<OpenRecords::Record>& record) {
  if (record.use_count() > 1) record = std::make_shared<OpenRecords::Record>(*record);
  return *record;
}

}  // namespace

void OpenRecords::add_line(const Key& key, Record line, bool begins_record, const codec::EventLimits& limits,
                           const Close& close) {
  if (const auto open = records_.find(key); open != records_.end()) {
    if (!begins_record && open->second->text.size() + 1 + line.text.size() <= codec::multiline_bytes_max(limits)) {
      Record& record = unshared(open->second);
      record.text.append("\n").append(line.text);
      record.arrival = line.arrival;
      return;
    }
    close(key, *open->second, begins_record ? Ending::complete : Ending::at_limit);
    records_.erase(open);
  }
  if (begins_record) records_.emplace(key, std::make_shared<Record>(std::move(line)));
  else close(key, line, Ending::complete);
}

void OpenRecords::add_container_line(Key key, Record line, const codec::EventLimits& limits, const Close& close) {
  const std::optional<codec::CriLine> part = codec::cri_line(line.text);
  if (part) key.stream = part->stream;
  const auto open = part ? records_.find(key) : records_.end();
  if (open == records_.end()) {
    line.is_partial = part && part->is_partial;
    if (line.is_partial) records_.emplace(std::move(key), std::make_shared<Record>(std::move(line)));
    else close(key, line, Ending::complete);
    return;
  }
  Record& record = unshared(open->second);
  record.arrival = line.arrival;
  if (!record.is_discarded && record.text.size() + part->text.size() > limits.line_bytes_max) {
    close(key, record, Ending::too_long);
    record.is_discarded = true;
    record.text = {};
  }
  // The text has the prefix of the latest part.
  if (const std::optional<codec::CriLine> before = codec::cri_line(record.text))
    record.text = fmt::format("{} {}{}", part->prefix, before->text, part->text);
  if (part->is_partial) return;
  if (!record.is_discarded) close(key, record, Ending::complete);
  records_.erase(open);
}

void OpenRecords::close_silent(std::int64_t now, const Close& close) {
  std::vector<decltype(records_)::iterator> silent;
  for (auto each = records_.begin(); each != records_.end(); ++each) {
    if (each->second->arrival + wait_of(*each->second) <= now) silent.push_back(each);
  }
  std::ranges::stable_sort(silent, {}, [](const auto& each) { return each->second->time; });
  for (const auto& each : silent) {
    const Record& record = *each->second;
    if (!record.is_discarded) close(each->first, record, record.is_partial ? Ending::abandoned : Ending::complete);
    records_.erase(each);
  }
}

std::int64_t OpenRecords::due(std::int64_t silent_since) const {
  std::int64_t first = INT64_MAX;
  for (const auto& [key, record] : records_)
    first = std::min(first, std::max(record->arrival, silent_since) + wait_of(*record));
  return first;
}

bool OpenRecords::has_event() const {
  return std::ranges::any_of(records_, [](const auto& each) { return !each.second->is_partial; });
}

std::string OpenRecords::save() const {
  state::SnapshotWriter to;
  to.section(open_records_section);
  for (const auto& [key, record] : records_) {
    for (const std::string* const text : {&key.type, &key.connector, &key.topic}) to.put(*text);
    to.put(key.stream);
    to.put(record->text);
    to.put(record->members);
    to.put(record->time);
    to.put(record->arrival);
    for (const bool flag : {record->is_alone, record->is_partial, record->is_discarded}) to.put(flag);
  }
  return to.take();
}

Result<void> OpenRecords::load(std::string_view bytes) {
  state::SnapshotReader from(bytes);
  VARPULIS_CHECK(from.section(open_records_section));
  records_.clear();
  while (!from.at_end()) {
    Key key;
    Record record;
    for (std::string* const text : {&key.type, &key.connector, &key.topic}) VARPULIS_CHECK(from.get(*text));
    VARPULIS_CHECK(from.get(key.stream));
    VARPULIS_CHECK(from.get(record.text));
    VARPULIS_CHECK(from.get(record.members));
    VARPULIS_CHECK(from.get(record.time));
    VARPULIS_CHECK(from.get(record.arrival));
    for (bool* const flag : {&record.is_alone, &record.is_partial, &record.is_discarded})
      VARPULIS_CHECK(from.get(*flag));
    records_.emplace(std::move(key), std::make_shared<Record>(std::move(record)));
  }
  return {};
}

}  // namespace varpulis::live
