// Chooses the filters of a source from the parameters of its subscriptions.
#include "connect/http_settings.h"
#include "connect/loaded_lookup.h"
#include "connect/schemas/registry.h"
#include "connect/schemas/schema_file.h"
#include "connect/schemas/schema_formats.h"
#include "connect/schemas/source_filter.h"
#include "formats/core_formats.h"
#include "formats/shared/schema/framing.h"

namespace varpulis::connect {
namespace {

TopicTest topics_of(const catalog::SourceSupport& support, std::vector<catalog::ConnectorSettings> subscriptions) {
  return [matches = support.matches, all = std::move(subscriptions)](std::string_view topic) {
    return matches == nullptr || std::ranges::any_of(all, [&](const auto& each) { return matches(each, topic); });
  };
}

TopicSubject subjects_of(const catalog::SourceSupport& support, std::vector<catalog::ConnectorSettings> subscriptions) {
  return [matches = support.matches, all = std::move(subscriptions)](std::string_view topic) {
    std::optional<std::string> subject;
    for (const catalog::ConnectorSettings& each : all) {
      if (matches != nullptr && !matches(each, topic)) continue;
      if (const std::string_view given = text_of(each, "schema_subject"); !given.empty())
        return std::optional<std::string>(given);
      // A wildcard can match a topic per device, and each subject costs a request.
      if (!topic.empty() && text_of(each, "topic") == topic) subject = fmt::format("{}-value", topic);
      else if (!subject) subject.emplace();
    }
    return subject;
  };
}

struct SchemaNeeds {
  Result<void> add(const catalog::ConnectorSettings& subscription, const catalog::SourceHost& host) {
    const std::string_view name = text_of(subscription, "format");
    const codec::FormatDescriptor* const format =
        codec::or_core_formats(subscription.formats).find(name, codec::FormatUse::source);
    const bool has_schemas = format != nullptr && format->schemas != nullptr;
    if (name == "sparkplug") sparkplug.push_back(subscription);
    if (subscription.find("schema_registry") != nullptr && (has_schemas || name.empty() || name == "json")) {
      framed.push_back(subscription);
      if (text_of(subscription, "schema_registry") != text_of(framed.front(), "schema_registry"))
        return wrong_http_setting(subscription, "cannot read with two registries. Hint: declare a connector for each");
    }
    if (!has_schemas || subscription.find("schema") == nullptr) return {};
    VARPULIS_TRY(const auto definition, read_schema_file(subscription, *format->schemas, host.permissions == nullptr));
    files.push_back({.part = schema::file_part(text_of(subscription, "event_type"), text_of(subscription, "topic")),
                     .text = fmt::format("{}\n{}", format->name, definition.text)});
    if (std::ranges::find(files, files.back().part, &catalog::SourcePlace::part)->text == files.back().text) return {};
    return wrong_http_setting(subscription,
                              fmt::format("{} is read from one topic with two schemas. Hint: use one `schema`",
                                          text_of(subscription, "event_type")));
  }

  std::vector<catalog::ConnectorSettings> framed, sparkplug;
  std::vector<catalog::SourcePlace> files;
};

}  // namespace

Result<std::unique_ptr<catalog::Source>> open_schema_source(
    const catalog::SourceSupport& inner, const std::vector<catalog::ConnectorSettings>& subscriptions,
    const catalog::SourceHost& host) {
  SchemaNeeds needs;
  std::vector<catalog::ConnectorSettings> own;
  for (const catalog::ConnectorSettings& each : subscriptions) {
    VARPULIS_CHECK(needs.add(each, host));
    own.push_back(without_schema_parameters(each));
  }
  VARPULIS_TRY(std::unique_ptr<catalog::Source> source, inner.open(own, host));
  // Also without files: it hides the schemas that an earlier version of the program has stored.
  source = std::make_unique<SourceFilter>(std::move(source), std::move(needs.files));
  if (!needs.framed.empty()) {
    VARPULIS_TRY(auto registry, SchemaRegistry::open(needs.framed.front(), host.permissions));
    source = with_registry(std::move(source), subjects_of(inner, needs.framed), std::move(registry),
                           codec::or_core_formats(needs.framed.front().formats));
  }
  if (!needs.sparkplug.empty()) source = with_sparkplug(std::move(source), topics_of(inner, needs.sparkplug));
  return source;
}

}  // namespace varpulis::connect
