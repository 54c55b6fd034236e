#include "live/history_end.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "data/text.h"
#include "data/xxh3.h"

namespace varpulis::live {
namespace {

std::uint64_t tie_hash(std::string_view text, std::uint64_t seed = 0) {
  return XXH3_64bits_withSeed(text.data(), text.size(), seed);
}

/// Files and messages represent times and absent values differently.
bool is_comparable(const data::Value& value) {
  if (value.kind() == data::Kind::text) return !value.as_text().empty() && !parse_time(value.as_text());
  return !value.is_absent() && value.kind() != data::Kind::timestamp;
}

/// Ignores what an export may change: 1, 1.0 and "1" are equal, fractions have single precision, maps have no order.
std::uint64_t loose_hash(const data::Value& value, std::uint64_t seed) {
  if (!is_comparable(value)) return 0;
  std::uint64_t hash = seed;
  switch (value.kind()) {
    case data::Kind::array:
      for (const data::Value& element : value.as_array()) hash += loose_hash(element, hash);
      return hash;
    case data::Kind::map:
      for (const auto& [name, member] : value.as_map().entries()) hash += loose_hash(member, tie_hash(name, seed));
      return hash;
    case data::Kind::real:
      if (const double real = value.as_real(); real == std::trunc(real))
        return tie_hash(fmt::format("{:.0f}", real), seed);
      return tie_hash(fmt::format("{}", static_cast<float>(value.as_real())), seed);
    default: return tie_hash(data::display(value), seed);
  }
}

}  // namespace

HistoryEnd::Fields HistoryEnd::fields_of(const data::Rows& rows, std::size_t i) {
  Fields fields;
  rows.batch->for_each_field(rows.row(i), [&](std::size_t column) {
    const std::string& name = rows.batch->schema->name(column);
    const data::Value value = rows.batch->columns[column]->value(rows.row(i));
    if (name != "timestamp" && is_comparable(value))
      fields.emplace_back(tie_hash(name), loose_hash(value, tie_hash(name)));
  });
  std::ranges::sort(fields);
  return fields;
}

std::uint64_t HistoryEnd::digest(const Fields& fields, const Names& compared) {
  std::uint64_t sum = 0;
  for (const auto& [name, value] : fields) sum += std::ranges::binary_search(compared, name) ? value : 0;
  return sum;
}

void HistoryEnd::add(const data::Rows& history) {
  EventTime latest = time_;
  for (std::size_t i = 0; i < history.size(); ++i) latest = std::max(latest, history.time(i));
  if (latest > time_) *this = HistoryEnd();
  time_ = latest;
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history.time(i) == time_) add(Tie{.fields = fields_of(history, i)});
  }
}

void HistoryEnd::add(Tie tie) {
  for (const auto& field : tie.fields) names_.insert(field.first);
  bytes_ += sizeof tie + tie.fields.capacity() * sizeof(Fields::value_type);
  ties_.push_back(std::move(tie));
}

HistoryEnd::Index& HistoryEnd::index_by(const Names& compared) {
  constexpr std::size_t indexes_max = 16;
  if (const auto known = indexes_.find(compared); known != indexes_.end()) return known->second;
  if (indexes_.size() == indexes_max) indexes_.clear();
  Index& index = indexes_[compared];
  for (std::size_t i = ties_.size(); i-- > 0;) {
    if (!ties_[i].is_matched) index[digest(ties_[i].fields, compared)].push_back(i);
  }
  // Events with the fewest other fields match first: the rest may have an exact counterpart still to come.
  for (auto& entry : index)
    std::ranges::stable_sort(entry.second, std::greater(), [this](std::size_t i) { return ties_[i].fields.size(); });
  return index;
}

bool HistoryEnd::covers(const data::Rows& live, std::size_t i) {
  if (live.time(i) != time_) return live.time(i) < time_;
  const Fields fields = fields_of(live, i);
  Names compared;
  for (const auto& field : fields) {
    if (names_.contains(field.first)) compared.push_back(field.first);
  }
  Index& index = index_by(compared);
  const auto found = index.find(digest(fields, compared));
  if (found == index.end()) return false;
  for (std::vector<std::size_t>& candidates = found->second; !candidates.empty(); candidates.pop_back()) {
    if (!std::exchange(ties_[candidates.back()].is_matched, true)) return true;
  }
  return false;
}

void HistoryEnd::save(state::SnapshotWriter& to) const {
  to.put(time_);
  to.put(std::uint64_t{ties_.size()});
  for (const Tie& tie : ties_) {
    to.put(tie.is_matched);
    to.put(std::uint64_t{tie.fields.size()});
    for (const auto& [name, value] : tie.fields) {
      to.put(name);
      to.put(value);
    }
  }
}

Result<void> HistoryEnd::load(state::SnapshotReader& from) {
  std::uint64_t ties = 0;
  VARPULIS_CHECK(from.get(time_));
  VARPULIS_CHECK(from.get(ties));
  for (; ties > 0; --ties) {
    Tie tie;
    std::uint64_t fields = 0;
    VARPULIS_CHECK(from.get(tie.is_matched));
    VARPULIS_CHECK(from.get(fields));
    for (; fields > 0; --fields) {
      VARPULIS_CHECK(from.get(tie.fields.emplace_back().first));
      VARPULIS_CHECK(from.get(tie.fields.back().second));
    }
    add(std::move(tie));
  }
  return {};
}

}  // namespace varpulis::live
