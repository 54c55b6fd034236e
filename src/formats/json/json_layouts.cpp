#include "formats/json/json_layouts.h"

#include <bit>

#include "data/compare.h"

namespace varpulis::codec {
namespace {

/// Adds the last bytes, up to eight, of the name that ends at `quote`.
std::uint64_t with_name(std::uint64_t hash, std::string_view line, const char* quote) {
  constexpr std::uint64_t ones = 0x0101010101010101U, low_bits = 0x7f * ones;
  const auto available = static_cast<std::size_t>(quote - line.data());
  if (available < sizeof hash) return hash + available;
  std::uint64_t bytes = detail::load8(quote - sizeof hash);
  // The opening quote and the value before it are shifted out.
  const std::uint64_t others = bytes ^ ('"' * ones);
  const std::uint64_t quotes = ~(((others & low_bits) + low_bits) | others | low_bits);
  if (quotes != 0) bytes >>= static_cast<unsigned>(63 - std::countl_zero(quotes));
  return std::rotl(hash, 7) + bytes * 0x9e3779b97f4a7c15U;
}

std::uint64_t type_hash(const KnownJsonLayout& known, const LineValues& values) {
  const std::size_t member = known.layout.type_member;
  return known.frame + (member == JsonLayout::no_member ? 0 : data::hash_text(values.spans[member].view()));
}

}  // namespace

KnownJsonLayout* JsonLayouts::find_frame(std::string_view text, std::uint64_t offset) {
  std::uint64_t hash = 0;
  const auto hash_names = [&](std::size_t wanted) {
    hash = 0;
    const std::uint32_t* mark = marks_.from(offset, text, wanted);
    std::size_t count = 0;
    for (; mark != nullptr && mark != marks_.end(); ++mark, ++count) {
      if (marks_.base()[*mark] == '\n') return std::size_t{0};
      hash = with_name(hash, text, marks_.base() + *mark);
    }
    return count + 1;
  };
  // The line may end beyond the marks that are known.
  if (const std::size_t wanted = hash_names(1); wanted > 0 && hash_names(wanted) > 0) return nullptr;
  for (auto [each, end] = by_names_.equal_range(hash); each != end; ++each) {
    if (!take_apart(*each->second, text, offset)) continue;
    frame_changes_ = each->second->frame == latest_->frame ? 0 : std::min(frame_changes_ + 1, changes_to_hash);
    return each->second;
  }
  return nullptr;
}

KnownJsonLayout* JsonLayouts::find_type(const KnownJsonLayout& of_frame) {
  const auto found = by_type_.find(type_hash(of_frame, values_));
  if (found == by_type_.end()) return nullptr;
  KnownJsonLayout& known = *found->second;
  return known.frame == of_frame.frame && known.layout.has_type_of(values_) ? &known : nullptr;
}

void JsonLayouts::add(KnownJsonLayout known, std::string_view line, const LineValues& values) {
  if (layouts_.size() == layouts_max) {
    layouts_.clear();
    by_names_.clear();
    by_type_.clear();
    latest_ = nullptr;
  }
  std::uint64_t hash = 0;
  for (std::size_t at = line.find("\":"); at != std::string_view::npos; at = line.find("\":", at + 1))
    hash = with_name(hash, line, line.data() + at);
  const auto has_frame = [&known](const auto& each) {
    const JsonLayout& other = each.second->layout;
    return other.frame == known.layout.frame && other.type_member == known.layout.type_member;
  };
  const auto [begin, end] = by_names_.equal_range(hash);
  const auto same = std::find_if(begin, end, has_frame);
  const bool is_new_frame = same == end;
  known.frame = is_new_frame ? static_cast<std::uint32_t>(layouts_.size()) : same->second->frame;
  KnownJsonLayout*& of_type = by_type_[type_hash(known, values)];
  if (of_type != nullptr && of_type->frame == known.frame && of_type->layout.type == known.layout.type) return;
  latest_ = of_type = &layouts_.emplace_back(std::move(known));
  if (is_new_frame) by_names_.emplace(hash, latest_);
}

}  // namespace varpulis::codec
