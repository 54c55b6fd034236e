#pragma once
// Translates Sigma rules, correlations and filters to VPL text. docs/reference/sigma.md defines the semantics.
#include <cstddef>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "base/parallel_for.h"
#include "base/result.h"

namespace varpulis::sigma {

inline constexpr std::size_t file_bytes_max = 4U << 20U;

/// A file of one or more YAML documents. The name is used only in results and messages.
struct SourceFile {
  std::string name;
  std::string text;
};

struct Options {
  std::vector<SourceFile> pipelines;          // pySigma processing pipelines
  std::string event_type = "SigmaEvent";      // the type that every rule reads
  ParallelFor parallel_for = sequential_for;  // the result does not depend on it
  bool uses_mappings = true;                  // the built-in ones, after `pipelines`
  bool alerts_once = false;                   // a correlation raises one alert per burst
};

struct Metadata {
  std::string id, title, author, status, description;
  std::string severity;  // critical, high, medium, low or info
  std::vector<std::string> tags;
};

/// What must occur in the input for a rule to apply.
struct Requirement {
  std::string log_source;                     // product/category/service, without the parts that the rule omits
  std::string condition;                      // VPL that selects the events; empty for all
  std::map<std::string, std::string> fields;  // VPL expressions, by name
  std::string needed;                         // their names, as `.coverage` takes them
  std::size_t input = 1;                      // of a correlation
  bool is_grouping = false;
};

/// A rule or correlation that raises alerts.
struct Rule {
  std::string file;
  Metadata metadata;
  std::vector<Requirement> requirements;
  std::size_t inputs_needed = 1;
  std::string stream;  // the only stream that emits: ASCII, and unique even if case is ignored
  std::string vpl;     // a program that ends with `stream`; those of one translation can be concatenated
};

/// A file or document that was not translated.
struct Rejection {
  std::string file;
  std::string id, title;  // empty if unknown
  std::string reason;
};

struct Translation {
  std::vector<Rule> rules;  // in input order
  std::vector<Rejection> rejections;
  bool omits_mappings = false;  // against the options, because the program would be too large
  std::string mapping_probes;   // VPL streams that detect the layouts of the mappings, if those are switched off
};

/// Correlations and filters can refer to rules in any of the files. Fails only if a pipeline is invalid.
[[nodiscard]] Result<Translation> translate(std::span<const SourceFile> files, const Options& options = {});

/// Streams without output that tell which of the rules could apply. They belong in the program of the rules.
[[nodiscard]] std::string coverage_streams(const Translation& translation, std::string_view event_type);

/// Whether the name has the form of a Rule::stream. The input streams of a correlation do not.
[[nodiscard]] bool is_rule_stream(std::string_view name);

}  // namespace varpulis::sigma
