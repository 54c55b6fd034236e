#include "state/increment_encoder.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include "data/xxh3.h"
#include "state/increment.h"

namespace varpulis::state {
namespace {

constexpr std::size_t sample_bytes = 64;
/// A match is long if it has this size, or contains a sample that occurs only once.
constexpr std::size_t long_match_bytes = 256;
/// A shorter copy saves no more than its edit costs.
constexpr std::size_t short_match_bytes = 6;
/// Lookups miss the CPU cache, so they are rationed, and the search skips ahead while the ration is used up. Bytes in
/// long matches count several times: where most keys have changed, searching is futile.
constexpr std::size_t matched_byte_weight = 8;
constexpr std::size_t bytes_per_lookup = 64, free_lookups = 65536, search_skip_bytes = 16384;

// An index entry has the number of a sample (from 1), a flag for repeated samples, and a tag from the hash.
constexpr std::uint32_t sample_repeats = 1U << 22U, sample_number_mask = sample_repeats - 1;
constexpr std::uint32_t sample_tag_mask = ~(sample_repeats | sample_number_mask);
constexpr std::size_t sample_probes = 8;

std::uint64_t sample_hash(std::string_view bytes, std::size_t at) { return XXH3_64bits(&bytes[at], sample_bytes); }
std::uint32_t sample_tag(std::uint64_t hash) { return static_cast<std::uint32_t>(hash) & sample_tag_mask; }

std::size_t equal_prefix_size(std::string_view one, std::string_view other) {
  constexpr std::size_t step = 16;
  const std::size_t size = std::min(one.size(), other.size());
  std::size_t at = 0;
  while (at + step <= size && std::memcmp(&one[at], &other[at], step) == 0) at += step;
  while (at < size && one[at] == other[at]) ++at;
  return at;
}

}  // namespace

IncrementEncoder::IncrementEncoder(const StoredBytes& base)
    : base_(base),
      stride_(std::max<std::size_t>(sample_bytes, std::bit_ceil(base.size / sample_number_mask + 1))),
      entries_(base.size / stride_ * 3 / 2 + sample_probes) {}

Result<IncrementEncoder> IncrementEncoder::open(const StoredBytes& base) {
  IncrementEncoder encoder(base);
  const auto visit = [&encoder](std::string_view block) { encoder.index(block); };
  VARPULIS_TRY(encoder.base_checksum_, verify_checksum(base, visit));
  return encoder;
}

std::size_t IncrementEncoder::home_of(std::uint64_t hash) const {
  return (hash >> 32U) * (entries_.size() - sample_probes) >> 32U;
}

std::uint32_t* IncrementEncoder::entry_for(std::uint64_t hash) {
  for (std::uint32_t& entry : std::span(entries_).subspan(home_of(hash), sample_probes)) {
    if (entry == 0 || (entry & sample_tag_mask) == sample_tag(hash)) return &entry;
  }
  return nullptr;
}

void IncrementEncoder::index(std::string_view block) {
  std::vector<std::uint64_t> hashes;
  hashes.reserve(block.size() / stride_);
  for (std::size_t at = 0; at + sample_bytes <= block.size(); at += stride_)
    __builtin_prefetch(&entries_[home_of(hashes.emplace_back(sample_hash(block, at)))]);
  for (const std::uint64_t hash : hashes) {
    ++samples_;
    if (std::uint32_t* const entry = entry_for(hash))
      *entry |= *entry == 0 ? sample_tag(hash) | samples_ : sample_repeats;
  }
}

std::size_t IncrementEncoder::common_prefix(std::string_view bytes, std::uint64_t source) {
  for (std::size_t size = 0;;) {
    const std::string_view page = base_.at(source + size);
    const std::size_t equal = equal_prefix_size(bytes.substr(size), page);
    size += equal;
    if (equal == 0 || equal < page.size()) return size;
  }
}

IncrementEncoder::Match IncrementEncoder::look_up(std::string_view bytes, std::size_t at) {
  ++lookups_;
  const std::uint32_t* const entry = entry_for(sample_hash(bytes, at));
  if (entry == nullptr || *entry == 0) return {};
  Match match{.begin = at, .source = std::uint64_t{(*entry & sample_number_mask) - 1} * stride_};
  match.size = common_prefix(bytes.substr(at), match.source);
  if (match.size < ((*entry & sample_repeats) != 0 ? long_match_bytes : sample_bytes)) return {};
  while (match.begin > 0 && match.source > 0 && base_.at(match.source - 1).starts_with(bytes[match.begin - 1]))
    match = {.begin = match.begin - 1, .size = match.size + 1, .source = match.source - 1};
  return match;
}

IncrementEncoder::Match IncrementEncoder::next_long_match(std::string_view bytes) {
  std::size_t compared = 0;
  for (std::size_t at = 0; at + sample_bytes <= bytes.size(); ++at) {
    if (at >= compared) {
      const std::size_t size = common_prefix(bytes.substr(at), cursor_ + at);
      if (size >= long_match_bytes) return {.begin = at, .size = size, .source = cursor_ + at};
      compared = at + size + 1;
    }
    if (lookups_ > free_lookups + (progress_ + at) / bytes_per_lookup) at += search_skip_bytes;
    else if (const Match match = look_up(bytes, at); match.size > 0) return match;
  }
  return {.begin = bytes.size(), .size = 0, .source = cursor_ + bytes.size()};
}

std::string_view IncrementEncoder::encode_gap(std::string_view gap, std::string& edits) {
  std::size_t literal = 0, run = 0;  // where the pending literal and the equal bytes after it begin
  const auto end_run = [&](std::size_t end) {
    if (end - run >= short_match_bytes) {
      append_edit(edits, gap.substr(literal, run - literal), end - run, 0);
      literal = end;
    }
    run = end + 1;
  };
  std::size_t at = 0;
  while (at < gap.size()) {
    const std::string_view page = base_.at(cursor_ + at).substr(0, gap.size() - at);
    if (page.empty()) break;
    for (const char byte : page) {
      if (byte != gap[at]) end_run(at);
      ++at;
    }
  }
  end_run(at);
  return gap.substr(literal);
}

Result<std::string> IncrementEncoder::encode(std::string_view block) {
  std::string edits;
  while (!block.empty()) {
    const Match match = next_long_match(block);
    const std::string_view literal = encode_gap(block.substr(0, match.begin), edits);
    append_edit(edits, literal, match.size, static_cast<std::int64_t>(match.source - (cursor_ + match.begin)));
    cursor_ = match.source + match.size;
    progress_ += match.begin + matched_byte_weight * match.size;
    block.remove_prefix(match.begin + match.size);
  }
  VARPULIS_CHECK(base_.status());
  return edits;
}

}  // namespace varpulis::state
