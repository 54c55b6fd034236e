#include <set>

#include "base/assert.h"
#include "base/ip_network.h"
#include "regex/wildcard.h"

/// The first line is a network or a wildcard pattern, and the rest is the text to match.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(bytes), size);
  const std::string_view pattern = input.substr(0, input.find('\n'));
  const std::string_view text = input.substr(std::min(pattern.size() + 1, size));
  const auto network = varpulis::IpNetwork::parse(pattern);
  VARPULIS_ASSERT(!network || network->contains(network->address));

  const varpulis::regex::Wildcard wildcard(pattern);
  std::vector<varpulis::regex::Literals> sets;
  for (const varpulis::regex::Literal& literal : wildcard.literals()) sets.emplace_back().push_back(literal);
  varpulis::regex::LiteralSearch::Matches matches;
  varpulis::regex::LiteralSearch(sets, false, 4).find(text, matches);
  const bool has_all = std::set<std::uint32_t>(matches.sets.begin(), matches.sets.end()).size() == sets.size();
  VARPULIS_ASSERT(wildcard.matches(text) ? has_all : !has_all || !wildcard.is_literal());
  return 0;
}
