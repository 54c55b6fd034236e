#include "expr/limit_error.h"

#include <fmt/format.h>

#include "expr/arithmetic.h"

namespace varpulis::expr {
namespace {

std::string limit_text(data::ValueLimit limit) {
  switch (limit) {
    case data::ValueLimit::text_bytes:
      return fmt::format(
          "the string would exceed the limit of {} MB. Hint: shorten its parts, for example with `substring`",
          data::computed_text_bytes_max >> 20U);
    case data::ValueLimit::bytes:
      return fmt::format("the array or map would exceed the limit of {} MB. Hint: use fewer or smaller elements",
                         data::computed_bytes_max >> 20U);
    case data::ValueLimit::depth:
      return fmt::format("the array or map would exceed the limit of {} levels of nesting. Hint: use a flat array",
                         data::computed_depth_max);
    case data::ValueLimit::range_elements: break;
  }
  return fmt::format(
      "the range would exceed the limit of {} elements. Hint: loop over `a..b` in a function, which needs no array",
      range_elements_max);
}

}  // namespace

catalog::NoValue limit_error(data::ValueLimit limit) {
  return {catalog::NoValueCause::out_of_range, limit_text(limit)};
}

}  // namespace varpulis::expr
