#include "sema/declared_time.h"

#include "base/time_format.h"
#include "base/time_zone.h"

namespace varpulis::sema {
namespace {

/// `"Date,Time"`, `ts`, `payload.ts`; empty: something else.
std::string text_of(const vpl::Expression& expression) {
  if (const auto* text = std::get_if<vpl::TextLiteral>(&expression.node)) return text->value;
  if (const auto* name = std::get_if<vpl::NameExpression>(&expression.node)) return name->name;
  const auto* member = std::get_if<vpl::Member>(&expression.node);
  const std::string object = member == nullptr ? std::string() : text_of(*member->object);
  return object.empty() ? std::string() : object + "." + member->name.text;
}

}  // namespace

DeclaredTime declared_time(Analysis& analysis, const vpl::EventDeclaration& event) {
  DeclaredTime time;
  for (const vpl::Argument& argument : event.time) {
    const std::string name = argument.name ? argument.name->text : std::string();
    std::string* const part = name == "field" ? &time.field : name == "format" ? &time.format : name == "zone" ? &time.zone : nullptr;
    const std::string text = argument.value ? text_of(*argument.value) : std::string();
    const bool is_text = argument.value && std::holds_alternative<vpl::TextLiteral>(argument.value->node);
    if (part == nullptr || text.empty() || (part != &time.field && !is_text)) {
      analysis
          .error(code::declared_time, argument.at,
                 "invalid `@time` argument: expected `field:` with a name or string, or `format:` or "
                 "`zone:` with a string")
          .help =
          "write @time(field: ts, format: \"%d/%m/%Y %H:%M\", zone: \"Europe/Copenhagen\"); each argument is optional";
      continue;
    }
    if (!part->empty()) {
      analysis.error(code::given_twice, argument.at, fmt::format("argument `{}` is specified twice", name)).help =
          "delete one of them";
      continue;
    }
    const auto format = part == &time.format ? TimeFormat::compile(text) : Result<TimeFormat>(TimeFormat());
    const auto zone = part == &time.zone ? find_time_zone(text) : Result<const TimeZone*>(nullptr);
    if (!format || !zone) {
      analysis.error(code::declared_time, argument.value->at, !format ? format.error().message() : zone.error().message());
      continue;
    }
    *part = text;
  }
  return time;
}

}  // namespace varpulis::sema
