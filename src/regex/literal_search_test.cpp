#include "regex/literal_search.h"

#include <gtest/gtest.h>
#include <re2/re2.h>

#include <algorithm>
#include <random>
#include <set>

#include "regex/required_literals.h"
#include "regex/wildcard.h"

namespace varpulis::regex {
namespace {

std::string random_word(std::mt19937& random, const std::vector<std::string_view>& pieces, std::size_t length_max) {
  std::string word;
  for (std::size_t left = random() % (length_max + 1); left > 0; --left) word += pieces[random() % pieces.size()];
  return word;
}

bool occurs_in(std::string_view text, const Literal& literal) {
  if (literal.at_start) return literal.at_end ? text == literal.text : text.starts_with(literal.text);
  return literal.at_end ? text.ends_with(literal.text) : text.find(literal.text) != std::string_view::npos;
}

std::set<std::uint32_t> sets_found(const LiteralSearch& search, std::string_view text,
                                   LiteralSearch::Matches& matches) {
  search.find(text, matches);
  return {matches.sets.begin(), matches.sets.end()};
}

TEST(LiteralSearch, agrees_with_a_search_for_each_literal) {
  std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed): tests are reproducible
  LiteralSearch::Matches matches;
  for (std::uint32_t round = 0; round < 300; ++round) {
    std::vector<Literals> sets(random() % 30);
    for (std::size_t i = 0; i < sets.size() * 2; ++i) {
      const Literal literal{random_word(random, {"a", "b", "a", "\xff", {"\0", 1}}, 6), random() % 4 == 0,
                            random() % 4 == 0};
      sets[random() % sets.size()].push_back(literal);
    }
    const LiteralSearch search(sets, false, round % 100);
    for (int i = 0; i < 30; ++i) {
      const std::string text = random_word(random, {"a", "b", "a", "A", "\xff", {"\0", 1}}, 20);
      std::set<std::uint32_t> expected;
      for (std::uint32_t set = 0; set < sets.size(); ++set) {
        if (std::ranges::any_of(sets[set], [&](const Literal& each) { return occurs_in(text, each); }))
          expected.insert(set);
      }
      ASSERT_EQ(sets_found(search, text, matches), expected) << "round " << round;
    }
  }
}

TEST(LiteralSearch, finds_literals_of_any_length_anywhere_in_long_texts) {
  std::mt19937 random(4);  // NOLINT(bugprone-random-generator-seed): tests are reproducible
  LiteralSearch::Matches matches;
  for (std::uint32_t round = 0; round < 1000; ++round) {
    const std::string text = "a" + random_word(random, {"a", "b", "aaaa", "c"}, round % 4 == 0 ? 5000 : 200);
    std::vector<Literals> sets(1 + random() % 12);
    std::set<std::uint32_t> expected;
    for (std::uint32_t set = 0; set < sets.size(); ++set) {
      const std::size_t begin = random() % 8 == 0 ? 0 : random() % text.size();
      Literal literal{text.substr(begin, 1 + random() % (set % 2 == 0 ? 12 : 300)), random() % 4 == 0,
                      random() % 4 == 0};
      if (random() % 4 == 0) literal.text.back() = 'b';
      if (occurs_in(text, literal)) expected.insert(set);
      sets[set].push_back(std::move(literal));
    }
    ASSERT_EQ(sets_found(LiteralSearch(sets, false, round), text, matches), expected) << "round " << round;
  }
}

TEST(Wildcard, agrees_with_the_equivalent_regular_expression) {
  const std::vector<std::pair<std::string_view, std::string_view>> tokens = {
      {"*", ".*"}, {"*", ".*"}, {"?", "."}, {"a", "a"}, {"€", "€"}, {"\\*", "\\*"}, {"\\\\", "\\\\"}, {"\\a", "\\\\a"}};
  std::mt19937 random(2);  // NOLINT(bugprone-random-generator-seed): tests are reproducible
  for (int round = 0; round < 500; ++round) {
    std::string pattern, equivalent = "(?s)";
    for (std::size_t left = random() % 6; left > 0; --left) {
      const auto& token = tokens[random() % tokens.size()];
      pattern += token.first;
      equivalent += token.second;
    }
    const Wildcard wildcard(pattern);
    const re2::RE2 oracle(equivalent);
    for (int i = 0; i < 40; ++i) {
      const std::string text = random_word(random, {"a", "a", "€", "*", "\\", "\n"}, 5);
      const bool expected = re2::RE2::FullMatch(text, oracle);
      ASSERT_EQ(wildcard.matches(text), expected) << pattern << " on " << text;
      if (!expected && !wildcard.is_literal()) continue;
      const auto occurs = [&](const Literal& each) { return occurs_in(text, each); };
      ASSERT_EQ(std::ranges::all_of(wildcard.literals(), occurs), expected) << pattern << " on " << text;
    }
  }
}

TEST(RequiredLiterals, are_the_longest_first) {
  const std::vector<Literals> sets = required_literals(R"(-e\s+Download\w*)");
  ASSERT_GE(sets.size(), 2U);
  EXPECT_EQ(sets[0], Literals(1, {.text = "download"}));
  EXPECT_EQ(sets[1], Literals(1, {.text = "-e"}));
  EXPECT_TRUE(required_literals("abc|.").empty());
  EXPECT_TRUE(required_literals("abc(").empty());
}

TEST(RequiredLiterals, occur_in_every_match) {
  std::mt19937 random(3);  // NOLINT(bugprone-random-generator-seed): tests are reproducible
  LiteralSearch::Matches matches;
  for (int round = 0; round < 1500; ++round) {
    const std::string pattern =
        random_word(random, {"a",    "S",    "k",    "ſ",         "\\x{212a}", "(?i)",   "|",   "a?", "s+", ".",
                             "[aK]", "[^a]", "(a|)", "(ak|a|sa)", "(as)*",     "k{2,3}", "\\b", "^",  "$",  "\\s"},
                    5);
    const std::vector<Literals> sets = required_literals(pattern);
    const LiteralSearch search(sets, true);
    const re2::RE2 oracle(pattern);
    for (int i = 0; i < 30; ++i) {
      const std::string text = random_word(random, {"a", "A", "s", "S", "k", "K", " "}, 8);
      if (!re2::RE2::PartialMatch(text, oracle)) continue;
      ASSERT_EQ(sets_found(search, text, matches).size(), sets.size()) << pattern << " on " << text;
    }
  }
}

}  // namespace
}  // namespace varpulis::regex
