// to_string(x): the display text of any value.
#include "data/column_builder.h"
#include "data/text.h"
#include "data/value_limits.h"
#include "functions/kernel.h"

namespace varpulis::functions {
namespace {

Value call(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() == Kind::text) return arguments[0];
  data::LimitedText result;
  result.append_display(arguments[0]);
  return result.finish();
}

ColumnPtr columns(ColumnArguments arguments, std::size_t rows) {
  const Column& x = *arguments[0];
  if (x.kind == ColumnKind::text) return x.no_nulls() ? arguments[0] : nullptr;
  if (x.kind == ColumnKind::dynamic) return nullptr;  // its values may be large
  data::ColumnBuilder builder;
  std::string display;
  for (std::size_t row = 0; row < rows; ++row) {
    if (x.is_missing(row)) continue;
    display.clear();
    data::append_display(display, x.value(row));
    builder.text(row, display);
  }
  return builder.finish(rows);
}

}  // namespace

FunctionDescriptor to_string_function() {
  return {
      .name = "to_string",
      .aliases = {"str"},
      .parameters = {{.name = "x", .summary = "Any value."}},
      .result = "string",
      .summary = "Converts a value to its display form, as .print shows it.",
      .details =
          "A string is unchanged; strings inside arrays and maps are quoted. An integral float has no decimal point. "
          "Null becomes null.",
      .example = "to_string(2.0)",
      .example_result = "2",
      .category = "conversion",
      .call = &call,
      .columns = &columns,
  };
}

}  // namespace varpulis::functions
