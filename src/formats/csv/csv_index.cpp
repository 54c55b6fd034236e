#include "formats/csv/csv_index.h"

#include <algorithm>
#include <bit>

#include "codec/utf8_validator.h"
#include "formats/csv/csv_record.h"

namespace varpulis::codec {
namespace {

constexpr std::size_t csv_block_bytes = 64;

/// One bit for each byte of a block.
struct CsvBlockBits {
  std::uint64_t quotes = 0, delimiters = 0, line_feeds = 0;
};

struct PortableCsvKernel {
  CsvBlockBits classify(const char* at, char delimiter) {
    CsvBlockBits bits;
    for (std::size_t i = 0; i < csv_block_bytes; i += 8) {
      std::uint64_t word = 0;
      for (std::size_t k = 0; k < 8; ++k) word |= std::uint64_t{static_cast<unsigned char>(at[i + k])} << (8 * k);
      bits.quotes |= equal_bits(word, '"') << i;
      bits.delimiters |= equal_bits(word, delimiter) << i;
      bits.line_feeds |= equal_bits(word, '\n') << i;
      seen |= word;
    }
    return bits;
  }
  [[nodiscard]] CsvIndex::Encoding encoding() const {
    return (seen & ~low_bits) == 0 ? CsvIndex::Encoding::ascii : CsvIndex::Encoding::unknown;
  }
  static std::uint64_t equal_bits(std::uint64_t word, char c) {
    word ^= std::uint64_t{0x0101010101010101} * static_cast<unsigned char>(c);
    const std::uint64_t zeros = ~(((word & low_bits) + low_bits) | word | low_bits);
    return (zeros >> 7U) * 0x0102040810204080U >> 56U;
  }

  static constexpr std::uint64_t low_bits = 0x7f7f7f7f7f7f7f7f;
  std::uint64_t seen = 0;
};

#ifdef VARPULIS_WIDE
struct VectorCsvKernel {
  [[VARPULIS_WIDE]] CsvBlockBits classify(const char* at, char delimiter) {
    for (std::size_t i = 0; is_ascii && i < csv_block_bytes; i += sizeof(wide::Bytes))
      is_ascii = wide::is_ascii(wide::load(at + i));
    if (!is_ascii) validator.add_branchless(at);
    return {wide::equal_bits(at, '"'), wide::equal_bits(at, delimiter), wide::equal_bits(at, '\n')};
  }
  [[nodiscard, VARPULIS_WIDE]] CsvIndex::Encoding encoding() const {
    if (is_ascii) return CsvIndex::Encoding::ascii;
    return validator.is_valid() ? CsvIndex::Encoding::utf8 : CsvIndex::Encoding::unknown;
  }

  wide::Utf8Validator validator;
  bool is_ascii = true;
};
#endif

/// Tracks which bytes are inside quotes, by the rules of csv_record_end(). Quotes next to separators need only bit
/// operations; the others are examined one by one.
class CsvQuoteTracker {
 public:
  CsvQuoteTracker(std::string_view text, char delimiter) : text_(text), delimiter_(delimiter) {}

  /// The bytes of the block at `at` that are inside quotes, or follow an error.
  [[gnu::always_inline]] std::uint64_t quoted_bits(std::size_t at, std::uint64_t quotes, std::uint64_t separators) {
    // Skipping single blocks without quotes would cost more in mispredicted branches than it saves.
    quotes_seen_ |= quotes;
    if (quotes_seen_ == 0) return 0;
    std::uint64_t inside = parity(quotes) ^ inside_;
    for (std::uint64_t accepted = may_open_;;) {
      const std::uint64_t doubtful = quotes & inside & ~((separators | quotes) << 1U | accepted);
      if (doubtful == 0) [[likely]]
        break;
      const std::uint64_t bit = doubtful & -doubtful;
      accepted |= bit;
      if (starts_cell(at + static_cast<std::size_t>(std::countr_zero(bit)))) continue;
      quotes ^= bit;  // an ordinary character, as in 5" pipe
      inside ^= -bit;
    }
    const std::uint64_t closing = quotes & ~inside;
    std::uint64_t trailing = (closing << 1U | has_closed_) & ~(separators | quotes);
    inside_ = -(inside >> 63U);
    may_open_ = (separators | quotes) >> 63U;
    has_closed_ = closing >> 63U;
    for (; trailing != 0; trailing &= trailing - 1) {
      has_failed_ = !ends_cell(at + static_cast<std::size_t>(std::countr_zero(trailing)));
      if (has_failed_) return inside | trailing | -trailing;
    }
    return inside;
  }
  [[nodiscard]] bool has_failed() const { return has_failed_; }

 private:
  /// Bit n is the parity of bits 0 to n.
  static std::uint64_t parity(std::uint64_t bits) {
    for (const unsigned shift : {1U, 2U, 4U, 8U, 16U, 32U}) bits ^= bits << shift;
    return bits;
  }
  [[nodiscard]] bool is_separator(char c) const { return c == delimiter_ || c == '\n'; }
  [[nodiscard]] bool starts_cell(std::size_t at) const {
    for (; at > 0 && !is_separator(text_[at - 1]); --at) {
      if (!is_csv_blank(text_[at - 1])) return false;
    }
    return true;
  }
  [[nodiscard]] bool ends_cell(std::size_t at) const {
    for (; at < text_.size() && !is_separator(text_[at]); ++at) {
      if (!is_csv_blank(text_[at])) return false;
    }
    return true;
  }

  std::string_view text_;
  char delimiter_;
  std::uint64_t quotes_seen_ = 0;
  bool has_failed_ = false;
  std::uint64_t inside_ = 0, may_open_ = 0, has_closed_ = 0;  // carried over from the previous block
};

/// Writes in fixed groups, and thus some excess entries, because an exact loop would be mispredicted.
[[gnu::always_inline]] inline void write_cell_starts(std::size_t at, std::uint64_t separators, std::uint16_t* out) {
  constexpr int group = 12;
  constexpr std::uint64_t sentinel = std::uint64_t{1} << 63U;  // keeps the compiler from branching on zero
  do {
    for (int i = 0; i < group; ++i, separators &= separators - 1)
      *out++ = static_cast<std::uint16_t>(at + 1 + static_cast<std::size_t>(std::countr_zero(separators | sentinel)));
  } while (separators != 0);
}

}  // namespace

struct CsvIndex::Builder {
  /// The pass stops at the first record end beyond this, so that the text is still cached when cells are converted.
  static constexpr std::size_t bytes_wanted = 8U << 10U;
  static constexpr std::size_t records_max = 256, prefetch_bytes = 1024;

  template <class Classifier>
  [[gnu::always_inline]] static void run(CsvIndex& index, std::string_view text, Classifier& kernel) {
    const char delimiter = index.delimiter_;
    CsvQuoteTracker quotes(text, delimiter);
    std::uint16_t* const starts = index.starts_.data();
    Boundary found[records_max + csv_block_bytes];
    found[0] = {0, 0};
    std::size_t count = 1;
    int cells = 0, lines = 0;
    for (std::size_t at = 0; at < text.size() && !quotes.has_failed(); at += csv_block_bytes) {
      __builtin_prefetch(text.data() + at + prefetch_bytes);
      const CsvBlockBits bits = kernel.classify(text.data() + at, delimiter);
      const std::size_t left = text.size() - at;
      const std::uint64_t in_text = left < csv_block_bytes ? (std::uint64_t{1} << left) - 1 : UINT64_MAX;
      std::uint64_t separators = (bits.delimiters | bits.line_feeds) & in_text;
      separators &= ~quotes.quoted_bits(at, bits.quotes & in_text, separators);
      write_cell_starts(at, separators, starts + cells + 1);
      const std::uint64_t record_ends = separators & bits.line_feeds;
      std::uint64_t ends = record_ends;
      Boundary* next = found + count;
      count += static_cast<std::size_t>(std::popcount(ends));
      do {  // the first entry is written even if no record ends here, which saves a branch
        const std::uint64_t through_end = ends ^ (ends - 1);
        *next++ = {static_cast<std::uint16_t>(cells + std::popcount(separators & through_end)),
                   static_cast<std::uint16_t>(lines + std::popcount(bits.line_feeds & through_end))};
        ends &= ends - 1;
      } while (ends != 0);
      cells += std::popcount(separators);
      lines += std::popcount(bits.line_feeds);
      if (count >= records_max || (at >= bytes_wanted && record_ends != 0)) break;
    }
    index.encoding_ = kernel.encoding();
    index.boundaries_.assign(found, found + count);
  }

#ifdef VARPULIS_WIDE
  [[gnu::flatten, VARPULIS_WIDE]] static void run_vectorized(CsvIndex& index, std::string_view text) {
    VectorCsvKernel kernel{};
    run(index, text, kernel);
  }
#endif

  static void build(CsvIndex& index, std::string_view text) {
    index.starts_.resize(std::max(index.starts_.size(), text.size() + csv_block_bytes));
#ifdef VARPULIS_WIDE
    if (index.kernel_ == Kernel::best && wide::is_supported()) return run_vectorized(index, text);
#endif
    PortableCsvKernel kernel;
    run(index, text, kernel);
  }
};

bool CsvIndex::seek(std::string_view text, std::uint64_t offset) {
  if (delimiter_ == '"' || delimiter_ == '\n') return false;
  // The caller may have skipped records, such as empty lines.
  for (; next_ + 1 < boundaries_.size(); ++next_) {
    if (offset == offset_ + starts_[boundaries_[next_].cell]) return true;
  }
  offset_ = offset;
  next_ = 0;
  Builder::build(*this, text.substr(0, bytes_max));
  return boundaries_.size() > 1;
}

}  // namespace varpulis::codec
