#pragma once
// Translates Sigma rules, correlations and filters to VPL text. docs/reference/sigma.md defines the semantics.
#include <cstddef>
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

struct LogSource {
  std::string name;       // product/category/service, without the parts that the rule omits
  std::string condition;  // a VPL condition; empty if every event belongs to it
  bool operator==(const LogSource&) const = default;
};

/// A rule or correlation that raises alerts.
struct Rule {
  std::string file;
  Metadata metadata;
  std::vector<LogSource> log_sources;  // a correlation can have several
  std::string stream;                  // the only stream that emits: ASCII, and unique even if case is ignored
  std::string vpl;  // a program that ends with `stream`; those of one translation can be concatenated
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
};

/// Correlations and filters can refer to rules in any of the files. Fails only if a pipeline is invalid.
[[nodiscard]] Result<Translation> translate(std::span<const SourceFile> files, const Options& options = {});

/// Whether the name has the form of a Rule::stream. The input streams of a correlation do not.
[[nodiscard]] bool is_rule_stream(std::string_view name);

}  // namespace varpulis::sigma
