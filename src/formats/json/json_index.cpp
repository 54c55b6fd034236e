// Strings are masked by a prefix XOR of the quotes, as in simdjson. The grammar is then checked on the masks too: an
// addition carries a bit from each token across white space to the next token. Only brackets, literals and escapes
// are visited one by one. Each step is a separate loop, so that compilers vectorize the mask arithmetic across blocks.
#include "formats/json/json_index.h"

#include <algorithm>
#include <array>

#include "formats/json/json_masks.h"

namespace varpulis::codec {
namespace {

/// The code unit of a `\uXXXX` escape.
std::optional<unsigned> escaped_code_unit(const char* at) {
  unsigned unit = 0;
  if (at[0] != '\\' || at[1] != 'u' || std::from_chars(at + 2, at + 6, unit, 16).ptr != at + 6) return std::nullopt;
  return unit;
}

/// The length of the escape or surrogate pair at a backslash; 0 if it is invalid.
[[gnu::noinline]] unsigned json_escape_length(const char* at) {
  for (const char simple : {'"', '\\', '/', 'n', 't', 'r', 'b', 'f'}) {
    if (at[1] == simple) return 2;
  }
  const std::optional<unsigned> unit = escaped_code_unit(at);
  if (!unit) return 0;
  if (*unit < 0xd800 || *unit > 0xdfff) return 6;
  return *unit < 0xdc00 && (escaped_code_unit(at + 6).value_or(0) & 0xfc00U) == 0xdc00 ? 12 : 0;
}

/// Returns false if there is no digit.
bool skip_json_digits(const char*& at) {
  const char* const begin = at;
#if VARPULIS_HAS_BLOCKS
  at += block::first(~block::places(block::is_between(block::load(at), '0', '9')));
#endif
  while (is_digit(*at)) ++at;
  return at != begin;
}

bool skip_json_number(const char*& at) {
  at += *at == '-' ? 1 : 0;
  const char* const digits = at;
  if (!skip_json_digits(at) || (*digits == '0' && at > digits + 1)) return false;
  if (*at == '.') {
    ++at;
    if (!skip_json_digits(at)) return false;
  }
  if ((*at | 0x20) != 'e') return true;
  at += at[1] == '+' || at[1] == '-' ? 2 : 1;
  return skip_json_digits(at);
}

/// Whether the token is a number, `true`, `false` or `null`.
bool is_json_literal(const char* at) {
  static constexpr std::array<bool, 256> delimiters = [] {
    std::array<bool, 256> table{};
    for (const char c : {',', '}', ']', ' ', '\t', '\r'}) table[static_cast<unsigned char>(c)] = true;
    return table;
  }();
  if (std::memcmp(at, "true", 4) == 0 || std::memcmp(at, "null", 4) == 0) at += 4;
  else if (std::memcmp(at, "false", 5) == 0) at += 5;
  else if (!skip_json_number(at)) return false;
  return delimiters[static_cast<unsigned char>(*at)];
}

/// Where a pass writes its bitmaps.
struct JsonIndexMarks {
  std::uint64_t* all;
  std::uint64_t* top;
};

/// Indexes a record in segments of JsonMasks::blocks_max blocks.
template <class Kernel>
class JsonIndexPass {
 public:
  explicit JsonIndexPass(std::string_view record) : text_(record), escape_end_(record.data()) {}

  /// The number of members, or nothing if the record is refused.
  std::optional<std::size_t> run(const EventLimits& limits, JsonIndexMarks marks) {
    for_each_row([](Row& row) { row[0] = 0; });
    for (;;) {
      blocks_ = std::min((text_.size() + 63) / 64, JsonMasks::blocks_max);
      classify();
      mask_strings();
      match_brackets();
      check_values();
      check_names();
      check_literals();
      if (errors_ != 0) return std::nullopt;
      write_marks(marks);
      if (is_last_segment()) break;
      text_.remove_prefix(64 * blocks_);
      marks = {.all = marks.all + blocks_, .top = marks.top + blocks_};
      for_each_row([](Row& row) { row[0] = row.back(); });
    }
    marks.top[blocks_ - 1] |= last_byte();
    const bool is_complete = stack_ == record_only && strings_[blocks_] >> 63U == 0;
    const bool is_shallow = stack_union_ >> std::min(limits.depth_max, depth_max) <= record_only;
    const bool is_small = members_ <= limits.fields_max && array_commas_ < limits.array_elements_max;
    return is_complete && is_shallow && is_small ? std::optional(members_) : std::nullopt;
  }

 private:
  using Row = JsonMasks::Row;
  static constexpr std::uint64_t record_only = 0b11;  // the stack at the top level
  static constexpr std::size_t depth_max = 60;        // that the stack can hold

  static unsigned lowest(std::uint64_t bits) { return static_cast<unsigned>(std::countr_zero(bits)); }
  static std::uint64_t top_bit_spread(std::uint64_t bits) { return 0 - (bits >> 63U); }
  /// The carry out of `run + starts`, where `starts` is a subset of `run`. A carry from an earlier block would matter
  /// only if it crossed this whole block, and such records are refused.
  static std::uint64_t carry(std::uint64_t run, std::uint64_t starts) {
    return (starts | (run & ~(run + starts))) >> 63U;
  }
  /// In block `i`, the first byte after each of `tokens(block)` that is not white space.
  template <class Tokens>
  [[nodiscard]] std::uint64_t successors(std::size_t i, Tokens tokens) const {
    const std::uint64_t carried = carry(tokens(i - 1) | masks_.spaces[i - 1], tokens(i - 1));
    return (2 * tokens(i) + masks_.spaces[i] + carried) & ~masks_.spaces[i];
  }

  [[nodiscard]] const char* block_text(std::size_t i) const { return text_.data() + 64 * (i - 1); }
  [[nodiscard]] bool is_last_segment() const { return text_.size() <= 64 * blocks_; }
  /// The bit of the record's last byte in the last block, or 0 if more segments follow.
  [[nodiscard]] std::uint64_t last_byte() const { return std::uint64_t{is_last_segment()} << (text_.size() - 1) % 64; }
  template <class Visit>
  void for_each_row(Visit visit) {
    [&](auto&... rows) { (visit(rows), ...); }(masks_.quotes, masks_.colons, masks_.commas, masks_.spaces, masks_.opens,
                                               masks_.closes, masks_.rare, strings_, literals_, in_object_, names_,
                                               name_ends_);
  }

  void classify() {
    static constexpr std::size_t prefetch_bytes = 2048;  // usually the next records
    std::uint64_t strings = strings_[0];
    for (std::size_t i = 1; i <= blocks_; ++i) {
      __builtin_prefetch(block_text(i) + prefetch_bytes);
      Kernel::classify(block_text(i), masks_, i);
      if (i == blocks_) blank_tail();
      const std::uint64_t controls = masks_.rare[i] != 0 || escape_end_ > block_text(i) ? check_escapes(i) : 0;
      strings_[i] = strings = Kernel::prefix_xor(masks_.quotes[i]) ^ top_bit_spread(strings);
      if ((controls & strings) != 0) errors_ = 1;
    }
  }

  /// Treats the bytes after the record as white space.
  void blank_tail() {
    const std::uint64_t tail = 0 - (last_byte() << 1U);
    for (Row* row : {&masks_.quotes, &masks_.colons, &masks_.commas, &masks_.opens, &masks_.closes, &masks_.rare}) {
      (*row)[blocks_] &= ~tail;
    }
    masks_.spaces[blocks_] |= tail;
  }

  /// Removes escaped quotes. Returns the tabs and carriage returns; other control characters are errors.
  std::uint64_t check_escapes(std::size_t i) {
    std::uint64_t controls = 0, escaped = escape_end_ > block_text(i) ? 1 : 0;
    for (std::uint64_t rest = masks_.rare[i]; rest != 0; rest &= rest - 1) {
      const char* const at = block_text(i) + lowest(rest);
      if (*at == '\t' || *at == '\r') {
        controls |= std::uint64_t{1} << lowest(rest);
      } else if (at >= escape_end_) {
        escape_end_ = at + (*at == '\\' ? json_escape_length(at) : 0);
        if (escape_end_ == at) errors_ = 1;
        escaped |= std::uint64_t{2} << lowest(rest);
      }
    }
    masks_.quotes[i] &= ~escaped;
    masks_.spaces[i] |= controls;
    return controls;
  }

  /// Removes the content of strings from the other masks. Whatever remains unclassified has to be a literal.
  void mask_strings() {
    for (std::size_t i = 1, last = blocks_; i <= last; ++i) {
      const std::uint64_t outside = ~strings_[i];
      masks_.spaces[i] &= outside;
      masks_.colons[i] &= outside;
      masks_.commas[i] &= outside;
      masks_.opens[i] &= outside;
      masks_.closes[i] &= outside;
      literals_[i] = outside & ~(masks_.spaces[i] | masks_.colons[i] | masks_.commas[i] | masks_.opens[i] |
                                 masks_.closes[i] | masks_.quotes[i]);
    }
  }

  void match_brackets() {
    std::uint64_t stack = stack_, stack_union = stack_union_, mismatches = 0;
    for (std::size_t i = 1; i <= blocks_; ++i) {
      const std::uint64_t closes = masks_.closes[i], curly = masks_.curly[i];
      std::uint64_t in_object = 0 - (stack & 1U), at_top = 0 - std::uint64_t{stack == record_only};
      // The record's closing brace stays open, so an empty stack is always an error.
      std::uint64_t rest = (masks_.opens[i] | closes) & ~(i == blocks_ ? last_byte() : 0);
      for (; rest != 0; rest &= rest - 1) {
        const std::uint64_t is_close = closes >> lowest(rest) & 1U, is_curly = curly >> lowest(rest) & 1U;
        const std::uint64_t from_here = rest | (0 - rest);
        mismatches |= is_close & (stack ^ is_curly);
        stack = (2 * stack + is_curly) >> (2 * is_close);
        if (stack < record_only) [[unlikely]]
          mismatches = 1;
        stack_union |= stack;
        in_object = (in_object & ~from_here) | (from_here * (stack & 1U));
        at_top = (at_top & ~from_here) | (from_here & top_bit_spread(stack - record_only - 1));
      }
      in_object_[i] = in_object;
      at_top_[i] = at_top;
    }
    stack_ = stack;
    stack_union_ = stack_union;
    errors_ |= mismatches;
  }

  [[nodiscard]] std::uint64_t literal_starts(std::size_t i) const {
    return literals_[i] & ~(literals_[i] << 1U | literals_[i - 1] >> 63U);
  }

  /// Values and separators alternate. Names count as values here.
  void check_values() {
    const auto ends = [this](std::size_t i) {
      return (masks_.quotes[i] & ~strings_[i]) | masks_.closes[i] | literals_[i];
    };
    const auto separators = [this](std::size_t i) { return masks_.colons[i] | masks_.commas[i]; };
    const auto before_names = [this](std::size_t i) { return (masks_.opens[i] | masks_.commas[i]) & in_object_[i]; };
    std::uint64_t errors = 0;
    for (std::size_t i = 1, last = blocks_; i <= last; ++i) {
      const std::uint64_t after_value = successors(i, ends);
      errors |= after_value & (strings_[i] | masks_.opens[i] | literal_starts(i));
      errors |= (separators(i) & ~after_value) | (successors(i, separators) & masks_.closes[i]);
      errors |= (masks_.spaces[i] & ~(masks_.spaces[i] + 1)) >> 63U;  // a block of white space
      names_[i] = successors(i, before_names) & ~masks_.closes[i];
    }
    errors_ |= errors;
  }

  /// Names are strings without escapes, and colons follow exactly the names.
  void check_names() {
    std::uint64_t errors = 0;
    for (std::size_t i = 1, last = blocks_; i <= last; ++i) {
      // The addition clears each name and sets the bit of its closing quote.
      const std::uint64_t own = strings_[i] + names_[i], sum = own + carry(strings_[i - 1], names_[i - 1]);
      errors |= (names_[i] & ~strings_[i]) | (masks_.rare[i] & strings_[i] & ~sum);
      errors |= (own & ~sum) >> 63U;  // a name covers the block
      name_ends_[i] = sum & ~strings_[i];
    }
    for (std::size_t i = 1, last = blocks_; i <= last; ++i) {
      errors |= successors(i, [this](std::size_t k) { return name_ends_[k]; }) ^ masks_.colons[i];
    }
    errors_ |= errors;
  }

  void check_literals() {
    std::uint64_t blocks = 0;  // that have literals; avoids an unpredictable branch per block
    for (std::size_t i = blocks_; i > 0; --i) blocks = 2 * blocks + (literals_[i] != 0 ? 1 : 0);
    for (; blocks != 0; blocks &= blocks - 1) {
      const std::size_t i = lowest(blocks) + 1;
      for (std::uint64_t rest = literal_starts(i); rest != 0; rest &= rest - 1) {
        if (!is_json_literal(block_text(i) + lowest(rest))) errors_ = 1;
      }
    }
  }

  void write_marks(JsonIndexMarks marks) {
    for (std::size_t i = 1; i <= blocks_; ++i) {
      marks.all[i - 1] = names_[i] | ((masks_.opens[i] | masks_.closes[i]) & masks_.curly[i]);
      marks.top[i - 1] = names_[i] & at_top_[i];
      members_ += static_cast<std::size_t>(std::popcount(names_[i]));
      array_commas_ += static_cast<std::size_t>(std::popcount(masks_.commas[i] & ~in_object_[i]));
    }
  }

  std::string_view text_;   // from the current segment to the end of the record
  const char* escape_end_;  // of the latest escape
  std::size_t blocks_ = 0;  // of the current segment
  std::size_t members_ = 0, array_commas_ = 0;
  std::uint64_t errors_ = 0;
  std::uint64_t stack_ = 1;        // a leading 1, then one bit per open container: 1 for an object
  std::uint64_t stack_union_ = 0;  // its highest bit is the deepest nesting so far
  JsonMasks masks_;
  Row strings_;  // includes opening quotes, but not closing ones
  Row literals_;
  Row in_object_, at_top_;  // after this byte, the innermost container is an object, or the record
  Row names_, name_ends_;   // their opening and closing quotes
};

#ifdef VARPULIS_JSON_AVX2
[[VARPULIS_JSON_AVX2, gnu::flatten]] std::optional<std::size_t> index_json_with_avx2(std::string_view record,
                                                                                     const EventLimits& limits,
                                                                                     JsonIndexMarks marks) {
  return JsonIndexPass<Avx2JsonKernel>(record).run(limits, marks);
}
#endif

std::optional<std::size_t> index_json(std::string_view record, const EventLimits& limits, JsonIndexMarks marks,
                                      [[maybe_unused]] JsonIndex::Kernel kernel) {
#ifdef VARPULIS_JSON_AVX2
  if (kernel == JsonIndex::Kernel::native && Avx2JsonKernel::is_supported())
    return index_json_with_avx2(record, limits, marks);
#elif defined(__ARM_NEON)
  if (kernel == JsonIndex::Kernel::native) return JsonIndexPass<NeonJsonKernel>(record).run(limits, marks);
#endif
  return JsonIndexPass<PortableJsonKernel>(record).run(limits, marks);
}

}  // namespace

bool JsonIndex::build(std::string_view record, const EventLimits& limits, Kernel kernel) {
  count_ = 0;
  if (!record.starts_with('{') || !record.ends_with('}') || record.size() > limits.text_bytes_max) return false;
  if (const std::size_t blocks = record.size() / 64 + 1; marks_.size() < blocks) {
    marks_.resize(blocks);
    top_marks_.resize(blocks);
  }
  const std::optional<std::size_t> count =
      index_json(record, limits, {.all = marks_.data(), .top = top_marks_.data()}, kernel);
  text_ = record.data();
  count_ = count.value_or(0);
  return count.has_value();
}

const char* JsonIndex::find_member(const char* object, std::string_view wanted) const {
  if (*object != '{') return nullptr;
  const char* found = nullptr;
  for_each_name(object, [&](std::string_view name) {
    if (name == wanted) found = value_after(name);
    return true;  // the last duplicate wins
  });
  return found;
}

const char* JsonIndex::find(const char* object, std::string_view path) const {
  const char* value = find_member(object, path);
  for (std::size_t dot = path.find('.'); value == nullptr && dot != std::string_view::npos;
       dot = path.find('.', dot + 1)) {
    if (const char* const inner = find_member(object, path.substr(0, dot))) value = find(inner, path.substr(dot + 1));
  }
  return value;
}

}  // namespace varpulis::codec
