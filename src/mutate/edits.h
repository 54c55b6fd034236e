#pragma once
#include <set>

#include "mutate/mutation.h"

namespace varpulis::mutate {

/// Collects the mutations of one text.
class Edits {
 public:
  /// `text` and `found` outlive it.
  Edits(std::string_view text, std::set<Mutation>& found) : text_(text), found_(found) {}

  /// `shown` is widened to hold `at`.
  void replace(Mistake mistake, SourceSpan at, std::string replacement, SourceSpan shown);
  void remove(Mistake mistake, SourceSpan at) { replace(mistake, at, {}, at); }
  /// One of several, with what stands between it and its neighbour. Requires at least two.
  void remove_item(Mistake mistake, const std::vector<SourceSpan>& items, std::size_t item, SourceSpan shown);

  [[nodiscard]] std::string_view text(SourceSpan at) const { return text_.substr(at.begin, at.size()); }
  /// With the brackets that the author wrote around it.
  [[nodiscard]] SourceSpan whole(const vpl::Expression& expression) const;
  /// From the `word` before a place, if only blanks are between them; else the place.
  [[nodiscard]] SourceSpan from_word(std::string_view word, SourceSpan at) const;

 private:
  std::string_view text_;
  std::set<Mutation>& found_;
};

}  // namespace varpulis::mutate
