// Tests of a value against a list of patterns. The planner relies on their semantics (plan/string_condition.cpp).
#include <re2/re2.h>

#include <algorithm>

#include "base/ip_network.h"
#include "data/text.h"
#include "functions/vocabulary.h"
#include "regex/named_groups.h"
#include "regex/wildcard.h"

namespace varpulis::functions {
namespace {

/// Whether `test` holds for the display form of a scalar in `value`.
template <typename Test>
bool any_scalar(const Value& value, const Test& test) {
  if (value.kind() == Kind::text) return test(value.as_text());
  if (value.kind() == Kind::array)
    return std::ranges::any_of(value.as_array(), [&](const Value& each) { return any_scalar(each, test); });
  if (value.kind() == Kind::map)
    return std::ranges::any_of(value.as_map().entries(),
                               [&](const auto& each) { return any_scalar(each.second, test); });
  return !value.is_absent() && test(data::display(value));
}

bool is_whole_of(std::string_view part, std::string_view text) { return text == part; }
bool is_prefix_of(std::string_view part, std::string_view text) { return text.starts_with(part); }
bool is_suffix_of(std::string_view part, std::string_view text) { return text.ends_with(part); }
bool is_substring_of(std::string_view part, std::string_view text) { return text.find(part) != std::string_view::npos; }

using LiteralTest = bool (*)(std::string_view, std::string_view);

bool has_any_literal(Arguments arguments, LiteralTest test) {
  return any_scalar(arguments[0], [&](std::string_view text) {
    return any_scalar(arguments[1], [&](std::string_view part) { return test(part, text); });
  });
}

template <LiteralTest Test>
Value call_any_literal(Arguments arguments, const CallContext&) {
  return Value::boolean(has_any_literal(arguments, Test));
}

Value call_contains_all(Arguments arguments, const CallContext&) {
  const auto is_lacking = [&](std::string_view part) {
    return !any_scalar(arguments[0], [&](std::string_view text) { return is_substring_of(part, text); });
  };
  return Value::boolean(!arguments[0].is_absent() && !arguments[1].is_absent() &&
                        !any_scalar(arguments[1], is_lacking));
}

// Compiled lists. add() returns the error of an invalid pattern.

struct WildcardList {
  std::vector<regex::Wildcard> patterns;

  std::optional<std::string> add(std::string_view pattern) {
    patterns.emplace_back(pattern);
    return std::nullopt;
  }
  bool operator()(std::string_view text) const {
    return std::ranges::any_of(patterns, [&](const regex::Wildcard& each) { return each.matches(text); });
  }
};

struct RegexList {
  std::vector<std::shared_ptr<const re2::RE2>> patterns;

  std::optional<std::string> add(std::string_view pattern) {
    patterns.push_back(regex::compile(pattern));
    if (patterns.back()->ok()) return std::nullopt;
    return "invalid regular expression: " + patterns.back()->error();
  }
  bool operator()(std::string_view text) const {
    const re2::StringPiece piece(text.data(), text.size());
    return std::ranges::any_of(patterns, [&](const auto& each) { return re2::RE2::PartialMatch(piece, *each); });
  }
};

struct NetworkList {
  std::vector<IpNetwork> networks;

  std::optional<std::string> add(std::string_view text) {
    const std::optional<IpNetwork> network = IpNetwork::parse(text);
    if (!network) return fmt::format("expected a network such as 10.0.0.0/8 or fe80::/10, found `{}`", text);
    networks.push_back(*network);
    return std::nullopt;
  }
  bool operator()(std::string_view text) const {
    const std::optional<IpAddress> address = IpAddress::parse(text);
    return address && std::ranges::any_of(networks, [&](const IpNetwork& each) { return each.contains(*address); });
  }
};

template <typename List>
struct CompiledList {
  explicit CompiledList(const Value& patterns) {
    any_scalar(patterns, [&](std::string_view pattern) {
      error = list.add(pattern);
      return error.has_value();
    });
  }
  [[nodiscard]] Value test(const Value& x) const { return error ? Value() : Value::boolean(any_scalar(x, list)); }

  static Value run(Arguments arguments, const CallContext& context) {
    if (context.prepared == nullptr) return CompiledList(arguments[1]).test(arguments[0]);
    return static_cast<const CompiledList*>(context.prepared)->test(arguments[0]);
  }
  static FunctionDescriptor implement(FunctionDescriptor function) {
    function.call = &run;
    function.prepare = [](Constants constants) -> std::shared_ptr<const void> {
      return constants[1] == nullptr ? nullptr : std::make_shared<const CompiledList>(*constants[1]);
    };
    function.check = [](Constants constants) -> std::optional<std::string> {
      if (constants[1] == nullptr) return std::nullopt;
      return CompiledList(*constants[1]).error;
    };
    return function;
  }

  List list;
  std::optional<std::string> error;
};

/// Adds what the whole family has in common.
FunctionDescriptor list_test(std::string_view list_name, FunctionDescriptor function) {
  function.parameters = {{.name = "x", .summary = "Any value, or a missing field."},
                         {.name = list_name, .summary = "An array of strings, or one string."}};
  function.result = "bool";
  function.example_result = "true";
  function.category = "text";
  function.sees_null = true;
  if (function.details.empty()) function.details = "Treats case, null and other types as contains_any does.";
  return function;
}

}  // namespace

FunctionDescriptor contains_any_function() {
  return list_test(
      "parts", {.name = "contains_any",
                .summary = "Whether a string contains at least one of several substrings.",
                .details = "Case matters; apply casefold to ignore it. False if either argument is null or missing. "
                           "Numbers and other scalars are compared in their display form. If x is an array or a "
                           "map, any value in it may match.",
                .example = R"(contains_any("net user /add", ["/add", "/delete"]))",
                .call = &call_any_literal<is_substring_of>});
}

FunctionDescriptor contains_all_function() {
  return list_test("parts", {.name = "contains_all",
                             .summary = "Whether a string contains all of several substrings, in any order.",
                             .details = "Treats case, null and other types as contains_any does. In an array or a map, "
                                        "each substring may occur in a different value.",
                             .example = R"(contains_all("net user /add", ["/add", "user"]))",
                             .call = &call_contains_all});
}

FunctionDescriptor equals_any_function() {
  return list_test("values", {.name = "equals_any",
                              .summary = "Whether a value, as a string, equals one of several strings.",
                              .example = R"(equals_any("4688", [1, 4688]))",
                              .call = &call_any_literal<is_whole_of>});
}

FunctionDescriptor starts_with_any_function() {
  return list_test("prefixes", {.name = "starts_with_any",
                                .summary = "Whether a string starts with one of several prefixes.",
                                .example = R"(starts_with_any("pump-7", ["fan-", "pump-"]))",
                                .call = &call_any_literal<is_prefix_of>});
}

FunctionDescriptor ends_with_any_function() {
  return list_test("suffixes", {.name = "ends_with_any",
                                .summary = "Whether a string ends with one of several suffixes.",
                                .example = R"(ends_with_any("cmd.exe", [".dll", ".exe"]))",
                                .call = &call_any_literal<is_suffix_of>});
}

FunctionDescriptor wildcard_match_function() {
  return CompiledList<WildcardList>::implement(list_test(
      "patterns",
      {.name = "wildcard_match",
       .summary = "Whether a whole string matches one of several wildcard patterns.",
       .details = "`*` matches any number of characters, and `?` exactly one. A backslash escapes `*`, `?` and itself, "
                  "and is literal elsewhere. Treats case, null and other types as contains_any does.",
       .example = R"(wildcard_match("report-07.pdf", "rep*-0?.pdf"))"}));
}

FunctionDescriptor regex_match_any_function() {
  return CompiledList<RegexList>::implement(list_test(
      "patterns",
      {.name = "regex_match_any",
       .summary = "Whether one of several regular expressions matches anywhere in a string.",
       .details = "Uses the syntax of regex_match. Literal patterns are compiled once, others for every "
                  "event. No value if a pattern is invalid. Treats null and other types as contains_any does.",
       .example = R"(regex_match_any("host-042", ["^db", "[0-9]+$"]))"}));
}

FunctionDescriptor in_cidr_function() {
  return CompiledList<NetworkList>::implement(list_test(
      "networks",
      {.name = "in_cidr",
       .summary = "Whether an IPv4 or IPv6 address is in one of several networks.",
       .details =
           "A network is an address with an optional prefix length. False if x is null, missing or not an "
           "address. If x is an array or a map, any value in it may match. IPv6 addresses, including IPv4-mapped "
           "ones, match only IPv6 networks, and their zone is ignored. No value if a network is invalid.",
       .example = R"(in_cidr("10.1.2.3", ["10.0.0.0/8", "fc00::/7"]))"}));
}

}  // namespace varpulis::functions
