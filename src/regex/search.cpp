#include "regex/search.h"

#include <re2/re2.h>

#include "regex/named_groups.h"

namespace varpulis::regex {

bool search(std::string_view pattern, std::string_view text) {
  const auto expression = compile(pattern);
  return expression->ok() && re2::RE2::PartialMatch(re2::StringPiece(text.data(), text.size()), *expression);
}

std::string syntax_error(std::string_view pattern) { return compile(pattern)->error(); }

}  // namespace varpulis::regex
