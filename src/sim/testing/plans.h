#pragma once
#include "formats/register.h"
#include "functions/register.h"
#include "ops/register.h"
#include "sim/programs.h"

namespace varpulis::sim::testing {

[[nodiscard]] inline Plans& plans() {
  static Plans all([] {
    catalog::Catalog everything;
    formats::register_formats(everything);
    ops::register_operators(everything);
    functions::register_functions(everything);
    functions::register_aggregates(everything);
    return everything;
  }());
  return all;
}

}  // namespace varpulis::sim::testing
