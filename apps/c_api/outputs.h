#pragma once
#include "apps/c_api/arrow_output.h"
#include "apps/c_api/output_tables.h"
#include "report/match_drawing.h"

namespace varpulis::c_api {

/// The implementation of varpulis_outputs; varpulis_c.h describes the results.
struct Outputs {
  [[nodiscard]] std::string types_json() const;
  /// A null `type` selects all outputs.
  [[nodiscard]] Result<std::string> json_lines(const char* type, bool is_typed, std::uint64_t& non_finite) const;
  [[nodiscard]] Result<ArrowArrayStream> arrow(std::string_view type, std::uint64_t& non_finite) const;
  [[nodiscard]] std::string matches_json() const;

  OutputTables collected;
  report::MatchDrawings drawings;
  std::shared_ptr<const OutputFields> declared;
  InputTypes input_types;
};

}  // namespace varpulis::c_api
