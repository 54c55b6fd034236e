#pragma once
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace varpulis::regex {

/// A substring. Anchors make it a prefix, a suffix or the whole string.
struct Literal {
  std::string text;
  bool at_start = false, at_end = false;
  friend auto operator<=>(const Literal&, const Literal&) = default;
};
using Literals = std::vector<Literal>;

/// Finds many literals in one pass (Aho and Corasick, CACM 18(6), 1975). Immutable and thread-safe.
/// The states nearest to the root have a full transition table. The others follow failure links, at 14 bytes each.
class LiteralSearch {
 public:
  static constexpr std::uint32_t table_states_default = 16'000;

  /// The result of a search. Reusing it avoids allocations.
  struct Matches {
    std::vector<std::uint32_t> sets;  // indexes of the sets with a literal in the text; may repeat
    std::vector<std::uint32_t> outputs;
    std::vector<std::uint8_t> is_reported;  // by output
  };

  LiteralSearch(const std::vector<Literals>& sets, bool ignores_ascii_case,
                std::uint32_t table_states = table_states_default);

  void find(std::string_view text, Matches& matches) const;

 private:
  using Word = std::pair<std::u16string, std::uint32_t>;  // the symbols of a literal, and its set
  /// A distinct literal.
  struct Output {
    std::uint32_t begin = 0, end = 0;  // in sets_
    std::uint32_t suffix = 0;          // the longest other output that ends at the same place
  };

  [[nodiscard]] std::vector<Word> encode(const std::vector<Literals>& sets, bool ignores_ascii_case);
  void build_trie(const std::vector<Word>& words);
  void link_failures();
  [[nodiscard]] std::uint32_t step(std::uint32_t state, char16_t symbol) const;
  /// Continues from `state` through a text of at most one block, and returns the state at its end.
  template <bool IsAllInTable>
  [[nodiscard]] std::uint32_t search_block(std::uint32_t state, std::string_view text, Matches& matches) const;
  void report(std::uint32_t output, Matches& matches) const;

  std::array<char16_t, 256> symbol_of_{};  // 0: no literal contains the byte
  std::size_t symbols_ = 0;
  // By state, in breadth-first order, so that the children of a state are consecutive and sorted by label.
  std::vector<char16_t> label_;
  std::vector<std::uint32_t> first_child_, failure_, output_of_;
  std::size_t table_states_ = 0;
  std::vector<std::uint32_t> table_;       // by symbol, then state: frequent states share cache lines
  std::array<std::size_t, 256> row_of_{};  // by byte: where its symbol begins in table_
  std::vector<Output> outputs_;            // index 0 means none
  std::vector<std::uint32_t> sets_;
};

}  // namespace varpulis::regex
