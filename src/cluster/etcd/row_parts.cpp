#include "cluster/etcd/row_parts.h"

namespace varpulis::cluster {
namespace {

// The row of a program of 1 MiB stays whole, as earlier releases expect.
constexpr std::size_t whole_row_bytes_max = std::size_t{1280} << 10U, row_part_bytes = std::size_t{1} << 20U;

std::string row_part_key(std::string_view key, std::size_t number) {
  return fmt::format("{}{}/{:04}", parts_prefix, key, number);
}

}  // namespace

RowChanges RowParts::split(RowChanges rows) {
  RowChanges parts;
  for (auto& [key, value] : rows) {
    if (const auto stored = counts_.extract(key)) {
      for (std::size_t number = 0; number < stored.mapped(); ++number) parts[row_part_key(key, number)].reset();
    }
    if (!value || value->size() <= whole_row_bytes_max) continue;
    for (std::size_t at = 0; at < value->size(); at += row_part_bytes)
      parts[row_part_key(key, counts_[key]++)] = value->substr(at, row_part_bytes);
    value.reset();
  }
  rows.merge(parts);
  return rows;
}

std::vector<KeyValues::Row> RowParts::join(std::vector<KeyValues::Row> parts) {
  counts_.clear();
  std::vector<KeyValues::Row> rows;
  for (KeyValues::Row& part : parts) {
    const std::string name = part.key.substr(parts_prefix.size()), key = name.substr(0, name.rfind('/'));
    if (counts_[key]++ == 0) rows.push_back({.key = key, .value = {}});
    rows.back().value += std::exchange(part.value, {});
  }
  return rows;
}

}  // namespace varpulis::cluster
