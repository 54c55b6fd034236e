#include "connect/taken_objects.h"

#include <algorithm>
#include <charconv>

#include "data/xxh3.h"

namespace varpulis::connect {
namespace {

constexpr std::string_view version = "1 ";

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

bool TakenObjects::has(std::string_view key, std::string_view changed) const { return changed < all_before_ || std::ranges::find(newest_, name_of(key, changed), &Known::name) != newest_.end(); }

void TakenObjects::add(std::string_view key, std::string_view changed) {
  const auto place = std::ranges::upper_bound(newest_, changed, {}, &Known::changed);
  newest_.insert(place, {.changed = std::string(changed), .name = name_of(key, changed)});
  open_ = records_ = 0;
  if (newest_.size() <= known_max) return;
  // Those of one time go together, and the last ones stay: more of that time may come.
  const std::string oldest = newest_.front().changed;
  if (oldest == newest_.back().changed) return;
  std::erase_if(newest_, [&](const Known& each) { return each.changed == oldest; });
  all_before_ = newest_.front().changed;
}

void TakenObjects::begin(std::string_view key, std::string_view changed) {
  open_ = name_of(key, changed);
  records_ = 0;
}

std::uint64_t TakenObjects::records_of(std::string_view key, std::string_view changed) const { return open_ == name_of(key, changed) ? records_ : 0; }

std::string TakenObjects::text() const {
  std::string text = fmt::format("{}{} {:x} {}", version, all_before_.empty() ? "-" : all_before_, open_, records_);
  for (std::size_t i = 0; i < newest_.size(); ++i) {
    if (i == 0 || newest_[i].changed != newest_[i - 1].changed) text += fmt::format(" @{}", newest_[i].changed);
    text += fmt::format(" {:x}", newest_[i].name);
  }
  return text;
}

bool TakenObjects::restore(std::string_view text) {
  if (!text.starts_with(version)) return false;
  text.remove_prefix(version.size());
  all_before_ = next_word(text);
  if (all_before_ == "-") all_before_.clear();
  open_ = number_in(next_word(text), 16);
  records_ = number_in(next_word(text), 10);
  std::string changed;
  while (!text.empty()) {
    const std::string_view word = next_word(text);
    if (word.starts_with('@')) changed = word.substr(1);
    else newest_.push_back({.changed = changed, .name = number_in(word, 16)});
  }
  return true;
}

}  // namespace varpulis::connect
