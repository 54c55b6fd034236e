#include "sema/parser_options.h"

#include <algorithm>

namespace varpulis::sema {

vpl::ParserOptions parser_options(const catalog::Catalog& catalog) {
  return {.is_operator = [&catalog](std::string_view name) { return catalog.find_operator(name) != nullptr; },
          .takes_condition =
              [&catalog](std::string_view name) {
                const catalog::OperatorDescriptor* found = catalog.find_operator(name);
                return found != nullptr && !found->parameters.empty() && found->parameters.front().kind == catalog::ParameterKind::condition;
              },
          .takes_months =
              [&catalog](std::string_view name) {
                const catalog::OperatorDescriptor* found = catalog.find_operator(name);
                return found != nullptr && std::ranges::any_of(found->parameters, &catalog::Parameter::takes_months);
              },
          .warns_of_escapes = true};
}

}  // namespace varpulis::sema
