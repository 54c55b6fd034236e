#include "sigma/pipeline.h"

#include <fmt/format.h>

#include <charconv>

#include "base/split.h"

namespace varpulis::sigma {
namespace {

using PipelinesByPriority = std::multimap<int, Yaml>;  // Yaml::key is the file name

Error in_pipeline(const std::string& file, const Error& error) {
  return {error.code(), fmt::format("pipeline {}: {}", file, error.message())};
}

Result<void> read_pipeline_file(const SourceFile& file, PipelinesByPriority& pipelines) {
  VARPULIS_TRY(std::vector<Yaml> documents, parse_yaml(file.text));
  if (documents.empty()) return refusal("the file is empty", "", "add `transformations`");
  for (Yaml& document : documents) {
    VARPULIS_CHECK(document.allow_keys("name priority vars transformations allowed_backends"));
    const std::string& text = document["priority"].text;
    int priority = 0;
    const auto parsed = std::from_chars(text.data(), text.data() + text.size(), priority);
    if (!text.empty() && (parsed.ec != std::errc() || *parsed.ptr != '\0'))
      return refusal("`{}` is not a priority", text, "write an integer");
    document.key = file.name;
    pipelines.emplace(priority, std::move(document));
  }
  return {};
}

}  // namespace

Result<Pipeline> Pipeline::read(std::span<const SourceFile> files) {
  PipelinesByPriority sorted;
  for (const SourceFile& file : files)
    if (const auto done = read_pipeline_file(file, sorted); !done) return in_pipeline(file.name, done.error());
  Variables variables;
  for (const auto& [priority, document] : sorted)
    for (const Yaml& variable : document["vars"].items) variables[variable.key] = variable;
  Pipeline pipeline;
  for (const auto& [priority, document] : sorted)
    if (const auto done = pipeline.append(document["transformations"], variables, false); !done)
      return in_pipeline(document.key, done.error());
  return pipeline;
}

Result<void> Pipeline::append(const Yaml& transformations, const Variables& variables, bool names_source) {
  if (!transformations.is_list() && !transformations.is_null())
    return refusal("`{}` is not a list", transformations.key, "start each transformation with `- `");
  for (Yaml step : transformations.items) {
    VARPULIS_TRY(Scope scope, take_scope(step));
    scope.names_source |= names_source;
    if (step["type"].text == "nest") {
      VARPULIS_CHECK(check_parameters(step, "items", ""));
      Pipeline nested;
      VARPULIS_CHECK(nested.append(step["items"], variables, scope.names_source));
      steps_.emplace_back(std::move(scope), [nested](Draft& rule, const Scope&) { return nested.apply(rule); });
    } else {
      VARPULIS_TRY(Transformation transformation, read_transformation(step, variables));
      steps_.emplace_back(std::move(scope), std::move(transformation));
    }
  }
  return {};
}

Result<void> Pipeline::apply(Draft& rule) const {
  for (const auto& [scope, transformation] : steps_) {
    if (!scope.rule({.rule = rule})) continue;
    VARPULIS_CHECK(transformation(rule, scope));
    rule.applied.insert(scope.id);
  }
  return {};
}

bool Pipeline::applies_to(const Draft& rule) const {
  return std::ranges::any_of(steps_, [&](const auto& step) { return step.first.rule({.rule = rule}); });
}

Result<void> check_parameters(const Yaml& map, std::string_view required, std::string_view optional) {
  std::string names = "type";
  for (const std::string_view more : {required, optional})
    if (!more.empty()) names.append(" ").append(more);
  VARPULIS_CHECK(map.allow_keys(names));
  for (const std::string_view key : split_at(required, ' '))
    if (map[key].key.empty()) return refusal("`{}` lacks a parameter", map["type"].text, fmt::format("add `{}`", key));
  for (const Yaml& entry : map.items) {
    const std::string_view key = entry.key;
    const bool is_map = key == "mapping" || key == "conditions";
    const bool may_be_list =
        key == "items" || key == "fields" || key == "field" || key == "include" || key == "exclude";
    if (entry.is_map() != is_map || (entry.is_list() && !may_be_list))
      return refusal("`{}` has the wrong type", key,
                     is_map        ? "write a map"
                     : may_be_list ? "write a list"
                                   : "write a single value");
  }
  return {};
}

}  // namespace varpulis::sigma
