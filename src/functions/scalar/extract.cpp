// extract(text, pattern): what the named groups of a regular expression match, as a map.
#include "data/text.h"
#include "data/value_limits.h"
#include "functions/vocabulary.h"
#include "regex/named_groups.h"

namespace varpulis::functions {
namespace {

using regex::NamedGroups;

Value call(Arguments arguments, const CallContext& context) {
  if (arguments[0].is_null()) return Value::null();
  if (arguments[0].kind() != Kind::text || arguments[1].kind() != Kind::text) return {};
  std::shared_ptr<const NamedGroups> compiled;
  const auto* groups = static_cast<const NamedGroups*>(context.prepared);
  if (groups == nullptr) {
    compiled = std::make_shared<const NamedGroups>(arguments[1].as_text());
    groups = compiled.get();
  }
  if (!groups->error().empty()) return {};
  std::vector<std::string_view> found(groups->names().size());
  if (!groups->match(arguments[0].as_text(), found)) return Value::null();
  data::ValueSize size = data::ValueSize::of_empty_container();  // nested groups repeat the text
  for (std::size_t i = 0; i < found.size(); ++i)
    size.add_entry(groups->names()[i], data::ValueSize::of_text(found[i].size()));
  if (!data::is_within_limits(size)) return data::exceeding(size);
  Map map;
  for (std::size_t i = 0; i < found.size(); ++i)
    map.set(groups->names()[i], found[i].data() == nullptr ? Value::null() : Value::text(found[i]));
  return data::if_within_limits(Value::map(std::move(map)));  // stores the size, by which a batch is charged
}

std::shared_ptr<const void> prepare(Constants constants) {
  const Value* pattern = constants[1];
  if (pattern == nullptr || pattern->kind() != Kind::text) return nullptr;
  return std::make_shared<const NamedGroups>(pattern->as_text());
}

std::optional<std::string> check(Constants constants) {
  const Value* pattern = constants[1];
  if (pattern == nullptr) return std::nullopt;
  if (pattern->kind() != Kind::text) return "the pattern must be a string, found " + data::display(*pattern);
  const NamedGroups groups(pattern->as_text());
  return groups.error().empty() ? std::nullopt : std::optional(groups.error());
}

}  // namespace

FunctionDescriptor extract_function() {
  return {
      .name = "extract",
      .parameters = {{.name = "text", .summary = "The string to search."},
                     {.name = "pattern",
                      .summary = "A regular expression with named groups, (?<name>...) or (?P<name>...)."}},
      .result = "map",
      .summary = "The named groups that a regular expression captures in a string, or null if there is no match.",
      .details =
          "Uses the first match anywhere in the string. A group that does not participate in the match is null. Values "
          "are strings. The "
          "syntax is that of regex_match. The operator .extract adds the groups to the event as fields.",
      .example = "extract(\"Failed password for root from 1.2.3.4\", \"for (?<user>\\\\S+) from (?<ip>\\\\S+)\").user",
      .example_result = "root",
      .category = "text",
      .call = &call,
      .prepare = &prepare,
      .check = &check,
  };
}

}  // namespace varpulis::functions
