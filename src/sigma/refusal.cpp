#include "sigma/refusal.h"

#include <algorithm>

#include "codec/utf8.h"

namespace varpulis::sigma {

Error refusal(std::string_view fault, std::string_view value, std::string_view hint) {
  constexpr std::size_t shown_bytes_max = 200;
  std::string text(fault);
  if (const std::size_t at = text.find("{}"); at != std::string::npos) {
    const std::string_view shown = codec::utf8_prefix(value, shown_bytes_max);
    text.replace(at, 2, std::string(shown).append(shown.size() < value.size() ? "..." : ""));
  }
  return {ErrorCode::invalid_data, single_line(text.append(". Hint: ").append(hint))};
}

std::string single_line(std::string_view text) {
  std::string line(text);
  std::ranges::replace_if(line, [](char c) { return static_cast<unsigned char>(c) < ' '; }, ' ');
  return line;
}

Result<void> Budget::charge(std::size_t bytes) {
  used_ += bytes + object_bytes;
  if (used_ <= bytes_max) return {};
  return refusal("the input expands to more than {} MiB", std::to_string(bytes_max >> 20U),
                 "split it, or use fewer aliases, references and variants");
}

}  // namespace varpulis::sigma
