#include "connect/retained_messages.h"

#include <algorithm>
#include <charconv>

#include "base/base64.h"
#include "data/xxh3.h"

namespace varpulis::connect {
namespace {

constexpr std::size_t retained_parts_max = 1'024;

std::string retained_part(std::size_t number) { return fmt::format("retained {}", number); }

void append_hash_bytes(std::string& bytes, std::uint64_t hash) {
  for (unsigned shift = 0; shift < 64; shift += 8) bytes += static_cast<char>(hash >> shift);
}

std::uint64_t hash_from_bytes(const char* bytes) {
  std::uint64_t hash = 0;
  for (unsigned i = 0; i < 8; ++i) hash |= std::uint64_t{static_cast<unsigned char>(bytes[i])} << (8 * i);
  return hash;
}

}  // namespace

void RetainedMessages::restore(const std::vector<catalog::SourcePlace>& places) {
  for (std::size_t part = 0;; ++part) {
    const auto stored = std::ranges::find(places, retained_part(part), &catalog::SourcePlace::part);
    if (stored == places.end()) return;
    const std::string_view text = stored->text;
    std::uint64_t generation = 0;
    std::from_chars(text.data(), text.data() + text.size(), generation);
    if (part > 0 && generation != generation_) return;
    generation_ = generation;
    const std::string bytes = from_base64(text.substr(text.find(' ') + 1)).value_or("");
    for (std::size_t at = 0; at + 16 <= bytes.size(); at += 16) {
      const std::uint64_t both = hash_from_bytes(&bytes[at + 8]);
      topics_[hash_from_bytes(&bytes[at])] = {.last = static_cast<std::uint32_t>(both),
                                              .retained = static_cast<std::uint32_t>(both >> 32U)};
    }
  }
}

bool RetainedMessages::admit(std::string_view topic, std::string_view payload, bool is_retained, bool may_be_missed) {
  const std::uint64_t name = XXH3_64bits(topic.data(), topic.size());
  if (topics_.size() >= (is_retained ? topics_max : topics_max / 2) && !topics_.contains(name)) return true;
  Hashes& known = topics_[name];
  const auto hash = static_cast<std::uint32_t>(XXH3_64bits(payload.data(), payload.size()));
  const bool is_copy = is_retained && (hash == known.last || (hash == known.retained && !may_be_missed));
  if (hash == known.last && (!is_retained || hash == known.retained)) return !is_copy;
  known.last = hash;
  if (is_retained) known.retained = hash;
  if (!std::exchange(known.is_changed, true)) changed_.push_back(name);
  return !is_copy;
}

catalog::SourcePlace RetainedMessages::take_changes() {
  if (changed_.empty()) return {};
  logged_topics_ += changed_.size();
  if (next_part_ == 0 || next_part_ == retained_parts_max || logged_topics_ >= topics_.size()) {
    ++generation_;
    next_part_ = logged_topics_ = 0;
    changed_.clear();
    for (const auto& [name, hashes] : topics_) changed_.push_back(name);
  }
  std::string bytes;
  for (const std::uint64_t name : changed_) {
    Hashes& known = topics_[name];
    known.is_changed = false;
    append_hash_bytes(bytes, name);
    append_hash_bytes(bytes, std::uint64_t{known.retained} << 32U | known.last);
  }
  changed_.clear();
  return {.part = retained_part(next_part_++), .text = fmt::format("{} {}", generation_, to_base64(bytes))};
}

}  // namespace varpulis::connect
