#pragma once
// A Sigma document: a detection rule, a correlation or a filter.
#include <optional>
#include <string>
#include <vector>

#include "sigma/detection.h"
#include "sigma/translate.h"

namespace varpulis::sigma {

struct SourceName {
  std::string product, category, service;

  [[nodiscard]] static SourceName of(const Yaml& map);
  /// Whether `other` has all the parts that this one sets.
  [[nodiscard]] bool covers(const SourceName& other) const;
  [[nodiscard]] std::string text() const;
};

struct Document {
  enum class Kind { rule, correlation, filter };
  Kind kind = Kind::rule;
  std::string file;
  Yaml yaml;  // without `detection`
  Metadata metadata;
  SourceName source;
  Detection detection;                   // of a rule or filter
  Strings references;                    // the ids or names in `rules`
  bool generates = false;                // the rules of this correlation also raise their own alerts
  std::vector<const Document*> inputs;   // of a correlation: one for each reference
  std::vector<const Document*> filters;  // of a rule
  std::optional<Error> fault;
};

/// Reads all documents and resolves their references, which point into the result. An unreadable file is one document with a fault.
[[nodiscard]] std::vector<Document> read_documents(std::span<const SourceFile> files, const ParallelFor& parallel_for);

}  // namespace varpulis::sigma
