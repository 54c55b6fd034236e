#include "runtime/tasks/key_sample.h"

#include <algorithm>

#include "data/any_case.h"
#include "data/compare.h"
#include "data/text.h"

namespace varpulis::runtime {
namespace {

std::string sampled_key_text(const data::Rows& rows, std::size_t i, const plan::ShardKey& key) {
  std::string text;
  for (const std::string& field : key.fields) {
    const data::Value value = data::resolve_value(*rows.batch, field, rows.row(i));
    if (&field != key.fields.data()) text += ", ";
    text += value.is_absent() ? "null" : data::display(value);
  }
  if (text.size() <= KeySample::key_bytes_max) return text;
  std::size_t end = KeySample::key_bytes_max;
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xc0U) == 0x80) --end;  // not inside a character
  return text.substr(0, end) + "...";
}

}  // namespace

void KeySample::add(const data::Rows& rows, const plan::ShardKey& key) {
  constexpr std::uint64_t exact_samples = 1024, samples_per_gap = 4;
  while (skip_ < rows.size()) {
    // Irregular gaps, because keys often arrive in a fixed rotation.
    const std::uint64_t longest = ++samples_ < exact_samples ? 1 : 1 + (samples_ - exact_samples) / samples_per_gap;
    const std::uint64_t gap = 1 + (data::hash_integer(static_cast<std::int64_t>(samples_)) >> 32U) %
                                      std::min<std::uint64_t>(longest, gap_max);
    counts_[sampled_key_text(rows, skip_, key)] += gap;
    skip_ += gap;
    if (counts_.size() <= keys_max) continue;
    const Counts kept = top(keys_max / 4);
    counts_ = {kept.begin(), kept.end()};
  }
  skip_ -= rows.size();
}

KeySample::Counts KeySample::top(std::size_t count) const {
  Counts all(counts_.begin(), counts_.end());
  std::ranges::sort(
      all, [](const auto& a, const auto& b) { return std::tie(b.second, a.first) < std::tie(a.second, b.first); });
  all.resize(std::min(all.size(), count));
  return all;
}

}  // namespace varpulis::runtime
