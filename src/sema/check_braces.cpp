#include "sema/check_braces.h"

#include "base/name.h"

namespace varpulis::sema {

void check_braces(Analysis& analysis, const Scope& scope, const vpl::Expression& value) {
  const std::string* const text = text_literal(value);
  if (text == nullptr || scope.shape == nullptr) return;
  for (std::size_t open = text->find('{'); open != std::string::npos; open = text->find('{', open + 1)) {
    // `${NAME}` and `{{name}}` are for other programs.
    if (open > 0 && ((*text)[open - 1] == '$' || (*text)[open - 1] == '{')) continue;
    const std::string_view rest = std::string_view(*text).substr(open + 1);
    const std::string_view name = rest.substr(0, plain_name_length(rest));
    std::size_t end = name.size();
    if (rest.substr(end).starts_with('.') && scope.aliases.contains(name))
      end += 1 + plain_name_length(rest.substr(end + 1));
    const bool is_known = end > name.size() || scope.shape->may_have(name) || analysis.global_slot(name);
    if (name.empty() || !is_known || !rest.substr(end).starts_with('}')) continue;
    analysis
        .warning(code::braces_in_text, value.at,
                 fmt::format("`{{{}}}` is not interpolated in a plain string", rest.substr(0, end)))
        .help = "add `f` before the opening quote; in an f-string, write `{{` and `}}` for literal braces";
    return;
  }
}

}  // namespace varpulis::sema
