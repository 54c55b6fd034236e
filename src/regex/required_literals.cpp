#include "regex/required_literals.h"

#include <re2/filtered_re2.h>

#include <algorithm>
#include <numeric>

namespace varpulis::regex {

// RE2 derives a monotone formula over substrings, called atoms, and only lets callers evaluate it. If it is false for
// some atoms, then one of the others is required. Adding short atoms first leaves the most selective ones.
std::vector<Literals> required_literals(std::string_view pattern) {
  constexpr std::size_t atoms_max = 512, sets_max = 4;  // the search is quadratic in the atoms
  re2::RE2::Options options;
  options.set_log_errors(false);
  re2::FilteredRE2 filter(1);
  int id = 0;
  if (filter.Add(std::string(pattern), options, &id) != re2::RE2::NoError) return {};
  std::vector<std::string> atoms;
  filter.Compile(&atoms);
  if (atoms.size() > atoms_max) return {};
  const auto text_of = [&](int atom) -> const std::string& { return atoms[static_cast<std::size_t>(atom)]; };
  const auto may_match = [&](const std::vector<int>& present) {
    std::vector<int> candidates;
    filter.AllPotentials(present, &candidates);
    return !candidates.empty();
  };
  std::vector<int> by_length(atoms.size());
  std::iota(by_length.begin(), by_length.end(), 0);
  std::ranges::stable_sort(by_length, {}, [&](int atom) { return text_of(atom).size(); });
  std::vector<Literals> sets;
  std::vector<int> used;
  while (sets.size() < sets_max && !may_match(used)) {
    std::vector<int> present = used;
    Literals& required = sets.emplace_back();
    for (const int atom : by_length) {
      if (std::ranges::find(used, atom) != used.end()) continue;
      present.push_back(atom);
      if (!may_match(present)) continue;
      present.pop_back();
      used.push_back(atom);
      required.push_back({.text = text_of(atom)});
    }
  }
  return sets;
}

}  // namespace varpulis::regex
