#include "connect/taken_objects.h"

#include <algorithm>
#include <charconv>

#include "data/xxh3.h"

namespace varpulis::connect {
namespace {

// Form 1 holds one partly read object. Form 2, which earlier releases reject, has a count and several of them.
constexpr std::string_view one_open_form = "1", several_open_form = "2";

std::uint64_t name_of(std::string_view key, std::string_view changed) { return XXH3_64bits_withSeed(key.data(), key.size(), XXH3_64bits(changed.data(), changed.size())); }

std::string_view next_word(std::string_view& text) {
  const std::string_view word = text.substr(0, text.find(' '));
  text.remove_prefix(std::min(text.size(), word.size() + 1));
  return word;
}

std::uint64_t number_in(std::string_view word, int base) {
  std::uint64_t number = 0;
  std::from_chars(word.data(), word.data() + word.size(), number, base);
  return number;
}

}  // namespace

bool TakenObjects::has(std::string_view key, std::string_view changed) const {
  const std::uint64_t name = name_of(key, changed);
  return !open_.contains(name) &&
         (changed < all_before_ || std::ranges::find(newest_, name, &Known::name) != newest_.end());
}

void TakenObjects::add(std::string_view key, std::string_view changed) {
  set_records(key, changed, 0);
  if (changed < all_before_) return;
  const auto place = std::ranges::upper_bound(newest_, changed, {}, &Known::changed);
  newest_.insert(place, {.changed = std::string(changed), .name = name_of(key, changed)});
  if (newest_.size() <= known_max) return;
  // Those of one time go together, and the last ones stay: more of that time may come.
  const std::string oldest = newest_.front().changed;
  if (oldest == newest_.back().changed) return;
  std::erase_if(newest_, [&](const Known& each) { return each.changed == oldest; });
  all_before_ = newest_.front().changed;
}

void TakenObjects::set_records(std::string_view key, std::string_view changed, std::uint64_t records) {
  if (records == 0) open_.erase(name_of(key, changed));
  else open_[name_of(key, changed)] = records;
}

std::uint64_t TakenObjects::records_of(std::string_view key, std::string_view changed) const {
  const auto open = open_.find(name_of(key, changed));
  return open == open_.end() ? 0 : open->second;
}

std::vector<std::uint64_t> TakenObjects::forget_open_except(
    const std::vector<std::pair<std::string_view, std::string_view>>& objects) {
  auto missing = std::exchange(open_, {});
  for (const auto& [key, changed] : objects) open_.insert(missing.extract(name_of(key, changed)));
  std::vector<std::uint64_t> counts;
  counts.reserve(missing.size());
  for (const auto& [name, records] : missing) counts.push_back(records);
  return counts;
}

std::string TakenObjects::text() const {
  std::string text = fmt::format("{} {}", open_.size() > 1 ? several_open_form : one_open_form,
                                 all_before_.empty() ? "-" : all_before_);
  if (open_.size() > 1) text += fmt::format(" {}", open_.size());
  if (open_.empty()) text += " 0 0";
  for (const auto& [name, records] : open_) text += fmt::format(" {:x} {}", name, records);
  for (std::size_t i = 0; i < newest_.size(); ++i) {
    if (i == 0 || newest_[i].changed != newest_[i - 1].changed) text += fmt::format(" @{}", newest_[i].changed);
    text += fmt::format(" {:x}", newest_[i].name);
  }
  return text;
}

bool TakenObjects::restore(std::string_view text) {
  const std::string_view form = next_word(text);
  if (form != one_open_form && form != several_open_form) return false;
  all_before_ = next_word(text);
  if (all_before_ == "-") all_before_.clear();
  for (auto left = form == one_open_form ? 1 : number_in(next_word(text), 10); left > 0 && !text.empty(); --left) {
    const std::uint64_t name = number_in(next_word(text), 16), records = number_in(next_word(text), 10);
    if (records > 0) open_[name] = records;
  }
  std::string changed;
  while (!text.empty()) {
    const std::string_view word = next_word(text);
    if (word.starts_with('@')) changed = word.substr(1);
    else newest_.push_back({.changed = changed, .name = number_in(word, 16)});
  }
  return true;
}

}  // namespace varpulis::connect
