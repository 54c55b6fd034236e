#pragma once
// What a program and its installation say of a connector, where the program uses it.
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sema/analysis.h"

namespace varpulis::sema {

/// The value of a parameter: literals, names (which stand for themselves), lists, and concatenations of these.
[[nodiscard]] std::optional<data::Value> constant_of(const vpl::Expression& expression);
/// "an int", "a duration".
[[nodiscard]] std::string_view described(catalog::ParameterKind kind);

/// The settings of a connector where it is used: those of its declaration, over them those of its profile, over them those of the call.
class GivenSettings {
 public:
  using Parameters = std::vector<std::pair<std::string, data::Value>>;

  /// `is_opened`: before a run. Else references stay as they are, and what a profile would say is missing.
  GivenSettings(Analysis& analysis, const catalog::ConnectorDescriptor* type, SourceSpan at, bool is_opened)
      : analysis_(analysis), outside_(analysis.options.outside), type_(type), at_(at), is_opened_(is_opened) {}

  void add(const vpl::Argument& argument);
  void set(const std::string& name, data::Value value, SourceSpan at);
  /// After the parameters of the declaration.
  void add_profile();
  /// After all others: puts in what `${env:NAME}` and `${file:PATH}` stand for, and where files are.
  void resolve();

  /// Of a `file` connector, in place of resolve(): notes its file, and returns the content if that came with the program.
  [[nodiscard]] std::shared_ptr<const std::string> resolve_lookup();

  /// Whether there would be more if it were opened.
  [[nodiscard]] bool lacks_profile() const { return lacks_profile_; }
  /// Whether the values are those with which it would be opened.
  [[nodiscard]] bool is_complete() const { return !lacks_profile_ && !has_references_; }
  [[nodiscard]] bool has(std::string_view name) const;
  [[nodiscard]] Parameters take() { return std::move(parameters_); }

 private:
  void place_files();
  void refuse_file(std::string_view parameter, SourceSpan at, const Error& why);
  void add_property(const std::string& profile, const std::string& name, const std::string& text, SourceSpan at);
  [[nodiscard]] std::string resolved(const std::string& name, std::string text);

  Analysis& analysis_;
  const Outside& outside_;
  const catalog::ConnectorDescriptor* type_;
  SourceSpan at_;
  bool is_opened_;
  bool lacks_profile_ = false, has_references_ = false;
  Parameters parameters_;
  std::map<std::string, SourceSpan, std::less<>> places_;  // of their values
};

}  // namespace varpulis::sema
