#include "regex/literal_search.h"

#include <algorithm>

namespace varpulis::regex {
namespace {

// Anchors are symbols that surround every text.
constexpr char16_t start_symbol = 1, end_symbol = 2;

// Each transition waits for the previous one, so a long text is searched in several lanes at once.
constexpr std::size_t search_lanes = 4, lane_bytes_min = 16;
constexpr std::size_t search_block_bytes = 2048;

}  // namespace

LiteralSearch::LiteralSearch(const std::vector<Literals>& sets, bool ignores_ascii_case, std::uint32_t table_states) {
  std::vector<Word> words = encode(sets, ignores_ascii_case);
  std::sort(words.begin(), words.end());
  build_trie(words);
  table_states_ = std::clamp<std::size_t>(table_states, 1, label_.size());
  link_failures();
  for (std::size_t byte = 0; byte < row_of_.size(); ++byte) row_of_[byte] = symbol_of_[byte] * table_states_;
}

std::vector<LiteralSearch::Word> LiteralSearch::encode(const std::vector<Literals>& sets, bool ignores_ascii_case) {
  symbols_ = end_symbol + 1;
  const auto symbol_for = [&](std::size_t byte) {
    if (symbol_of_[byte] == 0) symbol_of_[byte] = static_cast<char16_t>(symbols_++);
    const bool is_letter = (byte | 0x20U) >= 'a' && (byte | 0x20U) <= 'z';
    if (ignores_ascii_case && is_letter) symbol_of_[byte ^ 0x20U] = symbol_of_[byte];
    return symbol_of_[byte];
  };
  std::vector<Word> words;
  for (std::uint32_t set = 0; set < sets.size(); ++set) {
    for (const Literal& literal : sets[set]) {
      std::u16string word;
      word.reserve(literal.text.size() + 2);
      if (literal.at_start) word += start_symbol;
      for (const char c : literal.text) word += symbol_for(static_cast<unsigned char>(c));
      if (literal.at_end || word.empty()) word += end_symbol;
      words.emplace_back(std::move(word), set);
    }
  }
  return words;
}

void LiteralSearch::build_trie(const std::vector<Word>& words) {
  struct Prefix {
    std::uint32_t begin, end, length;  // the words that share it
  };
  std::vector<Prefix> prefixes = {{0, static_cast<std::uint32_t>(words.size()), 0}};
  for (const Word& word : words) sets_.push_back(word.second);
  label_.push_back(0);
  outputs_.emplace_back();
  while (first_child_.size() < prefixes.size()) {
    const Prefix prefix = prefixes[first_child_.size()];
    first_child_.push_back(static_cast<std::uint32_t>(prefixes.size()));
    std::uint32_t at = prefix.begin;
    while (at < prefix.end && words[at].first.size() == prefix.length) ++at;
    output_of_.push_back(at > prefix.begin ? static_cast<std::uint32_t>(outputs_.size()) : 0);
    if (at > prefix.begin) outputs_.push_back({.begin = prefix.begin, .end = at});
    while (at < prefix.end) {
      const std::uint32_t begin = at;
      label_.push_back(words[at].first[prefix.length]);
      while (at < prefix.end && words[at].first[prefix.length] == label_.back()) ++at;
      prefixes.push_back({begin, at, prefix.length + 1});
    }
  }
  first_child_.push_back(static_cast<std::uint32_t>(prefixes.size()));
}

void LiteralSearch::link_failures() {
  failure_.assign(label_.size(), 0);
  table_.assign(symbols_ * table_states_, 0);
  for (std::uint32_t state = 0; state < label_.size(); ++state) {
    const bool in_table = state < table_states_;
    for (std::size_t row = 0; in_table && row < table_.size(); row += table_states_)
      table_[row + state] = table_[row + failure_[state]];
    for (std::uint32_t child = first_child_[state]; child < first_child_[state + 1]; ++child) {
      if (state != 0) failure_[child] = step(failure_[state], label_[child]);
      if (in_table) table_[label_[child] * table_states_ + state] = child;
      const std::uint32_t inherited = output_of_[failure_[child]];
      if (output_of_[child] == 0) output_of_[child] = inherited;
      else outputs_[output_of_[child]].suffix = inherited;
    }
  }
}

std::uint32_t LiteralSearch::step(std::uint32_t state, char16_t symbol) const {
  for (; state >= table_states_; state = failure_[state]) {
    for (std::uint32_t child = first_child_[state]; child < first_child_[state + 1]; ++child) {
      if (label_[child] == symbol) return child;
    }
  }
  return table_[symbol * table_states_ + state];
}

inline void LiteralSearch::report(std::uint32_t output, Matches& matches) const {
  for (; output != 0 && matches.is_reported[output] == 0; output = outputs_[output].suffix) {
    matches.is_reported[output] = 1;
    matches.outputs.push_back(output);
    for (std::uint32_t i = outputs_[output].begin; i < outputs_[output].end; ++i) matches.sets.push_back(sets_[i]);
  }
}

template <bool IsAllInTable>
std::uint32_t LiteralSearch::search_block(std::uint32_t state, std::string_view text, Matches& matches) const {
  // Where short literals end is unpredictable, so they are collected without a branch. A byte adds at most two.
  std::array<std::uint32_t, 2 * search_block_bytes> found;
  std::size_t count = 0;
  const std::uint32_t* const table = table_.data();
  const std::uint32_t* const output_of = output_of_.data();
  const std::size_t table_states = table_states_;
  const auto next = [&](std::uint32_t at, char c) {
    const auto byte = static_cast<unsigned char>(c);
    return IsAllInTable || at < table_states ? table[row_of_[byte] + at] : step(at, symbol_of_[byte]);
  };
  const auto advance = [&](std::uint32_t& at, char c) {
    at = next(at, c);
    const std::uint32_t output = output_of[at];
    found[count] = output;
    count += output != 0 ? 1U : 0U;
  };
  if (const std::size_t length = text.size() / search_lanes; length >= lane_bytes_min) {
    std::array<std::uint32_t, search_lanes> ends{state};
    for (std::size_t i = 0; i < length; ++i) {
#pragma GCC unroll 4
      for (std::size_t lane = 0; lane < search_lanes; ++lane) advance(ends[lane], text[lane * length + i]);
    }
    // Later lanes began at the root. Literals that cross into one end before its state agrees with the true state.
    state = ends[0];
    for (std::size_t lane = 1; lane < search_lanes; ++lane) {
      std::uint32_t from_root = 0;
      for (std::size_t i = 0; i < length && state != from_root; ++i) {
        advance(state, text[lane * length + i]);
        from_root = next(from_root, text[lane * length + i]);
      }
      if (state == from_root) state = ends[lane];
    }
    text.remove_prefix(search_lanes * length);
  }
  for (const char c : text) advance(state, c);
  for (std::size_t i = 0; i < count; ++i) report(found[i], matches);
  return state;
}

void LiteralSearch::find(std::string_view text, Matches& matches) const {
  for (const std::uint32_t output : matches.outputs) matches.is_reported[output] = 0;
  matches.is_reported.resize(outputs_.size());
  matches.outputs.clear();
  matches.sets.clear();
  std::uint32_t state = step(0, start_symbol);
  report(output_of_[state], matches);
  for (std::size_t at = 0; at < text.size(); at += search_block_bytes) {
    const std::string_view block = text.substr(at, search_block_bytes);
    state = table_states_ == label_.size() ? search_block<true>(state, block, matches)
                                           : search_block<false>(state, block, matches);
  }
  report(output_of_[step(state, end_symbol)], matches);
}

}  // namespace varpulis::regex
