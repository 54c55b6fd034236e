#include "compare/changes.h"

#include <algorithm>

namespace varpulis::compare {
namespace {

constexpr std::size_t alignment_cells_max = 1'000'000;  // beyond, a stream is one change

using Pairs = std::vector<std::pair<std::size_t, std::size_t>>;

/// Which pieces stand for each other: the longest common subsequence of their words, with as many equal ones as can be.
Pairs aligned(const std::vector<Piece>& a, const std::vector<Piece>& b) {
  if (a.size() * b.size() > alignment_cells_max) return {};
  const auto worth = [&](std::size_t i, std::size_t j) {
    return a[i].word != b[j].word ? 0U : a[i].meaning == b[j].meaning ? 3U : 1U;
  };
  std::vector<std::vector<unsigned>> best(a.size() + 1, std::vector<unsigned>(b.size() + 1));
  for (std::size_t i = a.size(); i-- > 0;) {
    for (std::size_t j = b.size(); j-- > 0;)
      best[i][j] = std::max({best[i + 1][j], best[i][j + 1], best[i + 1][j + 1] + worth(i, j)});
  }
  Pairs pairs;
  for (std::size_t i = 0, j = 0; i < a.size() && j < b.size();) {
    if (worth(i, j) > 0 && best[i][j] == best[i + 1][j + 1] + worth(i, j)) pairs.emplace_back(i++, j++);
    else if (best[i][j] == best[i + 1][j]) ++i;
    else ++j;
  }
  return pairs;
}

/// Of the pieces [begin, end); where there are none, the place at which they would stand.
SourceSpan span_of(const std::vector<Piece>& pieces, std::size_t begin, std::size_t end) {
  if (begin < end) return cover(pieces[begin].at, pieces[end - 1].at);
  const std::uint32_t place = begin == 0 ? pieces.front().at.begin : pieces[begin - 1].at.end;
  return {.file = pieces.front().at.file, .begin = place, .end = place};
}

class Differ {
 public:
  Differ(const engine::Compilation& before, const engine::Compilation& after) : before_(before), after_(after) {}

  std::vector<Change> changes() {
    const std::vector<Declaration> earlier = declarations_of(before_.program);
    std::multimap<std::string, const Declaration*> open;
    for (const Declaration& each : earlier) open.emplace(key_of(each), &each);
    std::set<const Declaration*> kept;
    for (const Declaration& later : declarations_of(after_.program)) {
      const auto found = open.lower_bound(key_of(later));
      if (found == open.end() || found->first != key_of(later)) {
        add(later, std::nullopt, later.at);
        continue;
      }
      add_within(*found->second, later);
      kept.insert(found->second);
      open.erase(found);
    }
    for (const Declaration& each : earlier) {
      if (!kept.contains(&each)) add(each, each.at, std::nullopt);
    }
    return std::move(changes_);
  }

 private:
  static std::string key_of(const Declaration& of) {
    return of.kind + " " + (of.name.empty() ? of.pieces.front().meaning : of.name);
  }

  void add_within(const Declaration& earlier, const Declaration& later) {
    const std::vector<Piece>&a = earlier.pieces, &b = later.pieces;
    if (std::ranges::equal(a, b, {}, &Piece::meaning, &Piece::meaning)) return;
    Pairs pairs = aligned(a, b);
    pairs.emplace_back(a.size(), b.size());
    std::size_t next_a = 0, next_b = 0;
    for (const auto& [i, j] : pairs) {
      if (next_a < i || next_b < j) add(later, span_of(a, next_a, i), span_of(b, next_b, j));
      if (i < a.size() && a[i].meaning != b[j].meaning) add(later, a[i].at, b[j].at);
      next_a = i + 1;
      next_b = j + 1;
    }
  }

  static Change::Side side(const engine::Compilation& program, std::optional<SourceSpan> at,
                           const engine::Compilation& other, std::optional<SourceSpan> other_at) {
    if (!at) return {};
    return {.text = shown_text(program, *at),
            .file = program.sources.name(at->file),
            .line = line_of(program, *at),
            .edit = whynot::Edit{.at = *at, .text = std::string(other_at ? other.sources.text(*other_at) : "")}};
  }

  void add(const Declaration& of, std::optional<SourceSpan> before, std::optional<SourceSpan> after) {
    changes_.push_back({.name = of.name,
                        .is_stream = of.is_stream,
                        .before = side(before_, before, after_, after),
                        .after = side(after_, after, before_, before)});
  }

  const engine::Compilation& before_;
  const engine::Compilation& after_;
  std::vector<Change> changes_;
};

}  // namespace

std::vector<Change> changes_between(const engine::Compilation& before, const engine::Compilation& after) {
  return Differ(before, after).changes();
}

}  // namespace varpulis::compare
