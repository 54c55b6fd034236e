// regex_match(text, pattern): RE2 regular expressions, which need linear time on hostile input.
#include <re2/re2.h>

#include "data/text.h"
#include "functions/vocabulary.h"
#include "regex/named_groups.h"

namespace varpulis::functions {
namespace {

using regex::compile;

Value call(Arguments arguments, const CallContext& context) {
  if (arguments[0].kind() != Kind::text || arguments[1].kind() != Kind::text) return {};
  std::shared_ptr<const re2::RE2> compiled;
  const auto* expression = static_cast<const re2::RE2*>(context.prepared);
  if (expression == nullptr) {
    compiled = compile(arguments[1].as_text());
    expression = compiled.get();
  }
  if (!expression->ok()) return {};
  const std::string_view text = arguments[0].as_text();
  return Value::boolean(re2::RE2::PartialMatch(re2::StringPiece(text.data(), text.size()), *expression));
}

std::shared_ptr<const void> prepare(Constants constants) {
  const Value* pattern = constants[1];
  return pattern != nullptr && pattern->kind() == Kind::text ? compile(pattern->as_text()) : nullptr;
}

std::optional<std::string> check(Constants constants) {
  const Value* pattern = constants[1];
  if (pattern == nullptr) return std::nullopt;
  if (pattern->kind() != Kind::text) return "the pattern must be a string, found " + data::display(*pattern);
  const auto expression = compile(pattern->as_text());
  if (expression->ok()) return std::nullopt;
  return "invalid regular expression: " + expression->error();
}

}  // namespace

FunctionDescriptor regex_match_function() {
  return {
      .name = "regex_match",
      .parameters = {{.name = "text", .summary = "The string to search."},
                     {.name = "pattern", .summary = "A regular expression."}},
      .result = "bool",
      .summary = "Whether a regular expression matches anywhere in a string.",
      .details =
          "Uses RE2 syntax, which is Perl's without lookaround and backreferences. ^ and $ anchor the match, and (?i) "
          "ignores case. Runs "
          "in time linear in the string's length. A constant pattern is compiled once; other patterns are compiled for "
          "every event. No "
          "value for an invalid pattern or for anything but strings.",
      .example = "regex_match(\"host-042\", \"^host-[0-9]+$\")",
      .example_result = "true",
      .category = "text",
      .call = &call,
      .prepare = &prepare,
      .check = &check,
  };
}

}  // namespace varpulis::functions
