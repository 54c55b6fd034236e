#pragma once
// The structural index of a JSON record. See docs/adr/0003.
#include <bit>
#include <cstdint>
#include <string_view>
#include <vector>

#include "codec/json_scanner.h"

namespace varpulis::codec {

/// Validates one JSON object, 64 bytes at a time, and locates its members, so that unread values are never parsed.
class JsonIndex {
 public:
  /// `native` is AVX2 or NEON if the processor has it.
  enum class Kernel : std::uint8_t { native, portable };

  /// Indexes `record`, which must be followed by a line end and Input::padding, and stay valid. Does not check UTF-8.
  /// Returns false if the record needs JsonScanner: it is malformed, may exceed a limit, has an escape in a name,
  /// or has a name or white space that covers a whole block.
  [[nodiscard]] bool build(std::string_view record, const EventLimits& limits, Kernel kernel = Kernel::native);

  /// At all depths.
  [[nodiscard]] std::size_t member_count() const { return count_; }
  /// Calls `visit(name)` for each member of the object that begins at `object`. Returns false as soon as `visit` does.
  template <class Visit>
  bool for_each_name(const char* object, Visit visit) const {
    const auto offset = static_cast<std::size_t>(object - text_);
    const std::uint64_t* word = (offset == 0 ? top_marks_ : marks_).data() + offset / 64;
    const char* base = object - offset % 64;
    int depth = 0;
    for (std::uint64_t bits = *word & (~std::uint64_t{1} << offset % 64);; bits &= bits - 1) {
      for (; bits == 0; base += 64) bits = *++word;
      const char* const at = base + std::countr_zero(bits);
      if (*at != '"') {
        depth += *at == '{' ? 1 : -1;
        if (depth < 0) return true;
      } else if (depth == 0 && !visit(std::string_view(at + 1, find_text_end(at + 1)))) {
        return false;
      }
    }
  }
  /// The first byte of the value that follows such a name.
  [[nodiscard]] static const char* value_after(std::string_view name) {
    return skip_space(skip_space(name.data() + name.size() + 1) + 1);
  }
  /// Equivalent to JsonMembers::find().
  [[nodiscard]] const char* find(const char* object, std::string_view path) const;
  /// The same for a name that is not a path.
  [[nodiscard]] const char* find_member(const char* object, std::string_view wanted) const;

 private:
  [[nodiscard]] static const char* skip_space(const char* at) {
    while (static_cast<unsigned char>(*at) <= ' ') ++at;
    return at;
  }

  const char* text_ = nullptr;
  std::vector<std::uint64_t> marks_;      // one bit per byte: braces, and the opening quotes of names
  std::vector<std::uint64_t> top_marks_;  // the record's own names and its closing brace
  std::size_t count_ = 0;
};

}  // namespace varpulis::codec
