#include "live/record_isolation.h"

#include <algorithm>
#include <cstring>

namespace varpulis::live {

bool RecordIsolation::isolates(std::uint64_t entry) const {
  if (entry == 0) return false;
  return (entry >= suspected_from_ && entry <= suspected_to_) ||
         std::ranges::find(skipped_, entry, &JournalRecord::entry) != skipped_.end();
}

bool RecordIsolation::skips(const JournalRecord& record) const {
  return std::ranges::any_of(skipped_, [&](const JournalRecord& each) {
    return each.entry == record.entry && (each.left == record.left || each.left == 0);
  });
}

std::string RecordIsolation::encode_skipped(std::uint64_t entry) const {
  std::string bytes;
  for (const JournalRecord& each : skipped_) {
    if (each.entry == entry) bytes.append(reinterpret_cast<const char*>(&each.left), sizeof each.left);
  }
  return bytes;
}

void RecordIsolation::add_skipped(std::uint64_t entry, std::string_view encoded) {
  for (std::uint64_t left = 0; encoded.size() >= sizeof left; encoded.remove_prefix(sizeof left)) {
    std::memcpy(&left, encoded.data(), sizeof left);
    skipped_.push_back({.entry = entry, .left = left});
  }
}

void RecordIsolation::note(const JournalRecord& record, bool is_alone) {
  if (record.entry == 0) return;
  // The merge alternates between entries. Most records change nothing, and atomic stores are slow.
  if (taking_.first == 0 || record.entry > taking_.last) taking_.last = record.entry;
  if (taking_.first == 0 || record.entry < taking_.first) taking_.first = record.entry;
  if (taking_.left != record.left) taking_.left = record.left;
  if (taking_.is_alone != is_alone) taking_.is_alone = is_alone;
}

}  // namespace varpulis::live
