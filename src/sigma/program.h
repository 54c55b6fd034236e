#pragma once
// Writes the VPL program of one rule. Each function returns a stream definition to which operators can be appended.
#include <string>
#include <string_view>
#include <vector>

#include "sigma/pipeline.h"

namespace varpulis::sigma {

/// The program in progress.
struct ProgramText {
  const Pipeline& pipeline;
  const Options& options;
  Rule rule;  // `vpl` has the streams that the final one reads
  std::size_t streams = 0;
  Strings authors;  // of the referenced rules
  Budget budget;
};

struct ShownField {
  std::string name, expression;
};

struct StreamText {
  std::string definition;         // what follows `stream Name = `
  Strings fields;                 // the expressions for the requested fields, which are null if missing
  std::vector<ShownField> shown;  // what an alert should carry
};

/// The events that match a detection rule, after filters and pipelines.
[[nodiscard]] Result<StreamText> detection_stream(const Document& document, const Strings& fields,
                                                  ProgramText& program);
/// The matches of a correlation. `depth` is the number of correlations that lead to it.
[[nodiscard]] Result<StreamText> correlation_stream(const Document& document, const Strings& fields,
                                                    ProgramText& program, std::size_t depth);

}  // namespace varpulis::sigma
