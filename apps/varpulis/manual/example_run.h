#pragma once
// Runs the examples of the reference, so that its pages show what really comes out.
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "catalog/catalog.h"
#include "scenario/output_line.h"

namespace varpulis::app {

/// An event of an example, as it is written, and what came out before the next one.
struct ExampleStep {
  std::string event;  // empty: the end of the input
  std::vector<scenario::OutputLine> outputs;
};

/// `input` holds an event a line, as `.evt` files do. Errors: the program is refused, a line is no event.
[[nodiscard]] Result<std::vector<ExampleStep>> run_example(std::string_view program, std::string_view input,
                                                           const catalog::Catalog& catalog);

}  // namespace varpulis::app
