#include "runtime/raw_rows.h"

#include <algorithm>
#include <utility>

namespace varpulis::runtime {

RawTypes::RawTypes(const plan::Plan& plan) : read_by_(plan.stages.size()), timing_(plan.stages.size()) {
  for (const plan::Stage& stage : plan.stages) {
    std::vector<std::uint32_t>& reads = read_by_[stage.rank];
    for (const plan::Input& input : stage.inputs) reads.push_back(number(input.type));
    std::ranges::sort(reads);
    reads.erase(std::ranges::unique(reads).begin(), reads.end());
    for (const std::string& type : stage.raw_types) timing_[stage.rank].push_back(number(type));
  }
}

std::uint32_t RawTypes::number(std::string_view type) {
  return numbers_.try_emplace(type, static_cast<std::uint32_t>(numbers_.size())).first->second;
}

RawTypes::Numbers RawTypes::numbers_of(const data::Epoch& epoch) {
  if (std::ranges::equal(epoch.types, names_, {}, &data::Rows::type)) return last_;
  if (known_.size() < epoch.types.size()) known_.resize(epoch.types.size());
  std::vector<std::uint32_t> numbers(epoch.types.size(), none);
  names_.clear();
  for (std::size_t t = 0; t < epoch.types.size(); ++t) {
    const std::shared_ptr<const std::string>& name = names_.emplace_back(epoch.types[t].type);
    if (!name) continue;
    if (known_[t].name != name) known_[t] = {.name = name, .number = find(*name)};
    numbers[t] = known_[t].number;
  }
  last_ = std::make_shared<const std::vector<std::uint32_t>>(std::move(numbers));
  return last_;
}

RawRows::RawRows(RawTypes& types, const data::Epoch& epoch) : types_(types), numbers_(types.numbers_of(epoch)) {
  for (std::size_t t = 0; t < epoch.types.size(); ++t) {
    if (!epoch.types[t].empty() && epoch.types[t].keys) add((*numbers_)[t], epoch.types[t]);
  }
  events_ = rows_.size();
}

void RawRows::add_ticks(data::Rows rows) {
  const std::uint32_t type = types_.find(*rows.type);
  add(type, ticks_.emplace_back(std::move(rows)));
}

void RawRows::add(std::uint32_t type, const data::Rows& rows) {
  constexpr std::size_t few = 8;
  if (type == RawTypes::none) return;  // no stream reads it
  rows_.push_back({.rows = &rows, .type = type});
  if (is_indexed()) rows_.back().next = std::exchange(first_[type], static_cast<std::uint32_t>(rows_.size() - 1));
  else if (rows_.size() > few) index();
}

void RawRows::index() {
  first_.resize(types_.size(), RawTypes::none);
  for (std::uint32_t place = 0; place < rows_.size(); ++place) rows_[place].next = std::exchange(first_[rows_[place].type], place);
}

RawRows::List RawRows::up_to(std::size_t end, std::span<const std::uint32_t> types) const {
  List rows;
  if (!is_indexed()) {
    for (std::size_t place = 0; place < end; ++place) {
      if (std::ranges::find(types, rows_[place].type) != types.end()) rows.push_back(rows_[place].rows);
    }
    return rows;
  }
  std::vector<std::uint32_t> places;
  for (const std::uint32_t type : types) {
    for (std::uint32_t place = first_[type]; place != RawTypes::none; place = rows_[place].next) {
      if (place < end) places.push_back(place);
    }
  }
  std::ranges::sort(places);
  for (const std::uint32_t place : places) rows.push_back(rows_[place].rows);
  return rows;
}

bool RawRows::any_of(std::span<const std::uint32_t> types) const {
  if (!is_indexed()) return std::ranges::any_of(rows_, [&](const OfType& each) { return std::ranges::find(types, each.type) != types.end(); });
  return std::ranges::any_of(types, [&](std::uint32_t type) { return first_[type] != RawTypes::none; });
}

}  // namespace varpulis::runtime
