#pragma once
// Differential checks of the structural index against the scalar decoder, for tests and fuzzers.
#include "codec/json_member.h"
#include "codec/padding.h"
#include "formats/json/json_index.h"

namespace varpulis::codec::testing {

/// Whether the index finds the same value as the scanner for every member that it lists, recursively.
inline bool members_agree(const JsonIndex& index, const char* object, const data::Map& expected) {
  data::Map listed;
  index.for_each_name(object, [&](std::string_view name) { return listed.set(name, {}), true; });
  return std::ranges::equal(listed.entries(), expected.entries(), [&](const auto& ours, const auto& theirs) {
    const char* const value = index.find(object, ours.first);
    if (ours.first != theirs.first || value != JsonMembers().member(object, ours.first)) return false;
    return *value != '{' || members_agree(index, value, theirs.second.as_map());
  });
}

struct IndexCheck {
  bool is_valid = false;  // for the scanner, within the limits
  bool is_indexed = false;
  bool agrees = true;  // all kernels decide alike, accept only valid records, and find the scanner's members
};

inline IndexCheck check_index(std::string text, const EventLimits& limits = {}) {
  const std::size_t size = text.size();
  text += "\n{\"a\\\":[,]}";  // the next line must not matter
  pad(text);
  ReadCounts counts;
  JsonScanner scanner(limits, counts);
  scanner.at = text.data();
  data::Value value;
  IndexCheck check;
  check.is_valid = text.front() == '{' && scanner.value(value, 0) && scanner.at == text.data() + size &&
                   counts.texts_cut + counts.arrays_cut + counts.fields_dropped + counts.values_too_deep == 0;
  JsonIndex index;
  check.is_indexed = index.build({text.data(), size}, limits);
  for (const auto kernel : {JsonIndex::Kernel::native, JsonIndex::Kernel::portable}) {
    check.agrees = check.agrees && index.build({text.data(), size}, limits, kernel) == check.is_indexed &&
                   (!check.is_indexed || (check.is_valid && members_agree(index, text.data(), value.as_map())));
  }
  return check;
}

}  // namespace varpulis::codec::testing
