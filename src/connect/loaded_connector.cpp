#include "connect/loaded_connector.h"

#include "base/hinted_message.h"
#include "client/loadable_part.h"
#include "connect/loaded_lookup.h"
#include "connect/lookup_egress.h"
#include "data/text.h"
#include "regex/search.h"

namespace varpulis::connect {

Result<const varpulis_connector*> load_connector(std::string_view part, std::string_view type) {
  const Result<void*> loaded = client::load_part(part, client::connector_symbol);
  if (!loaded)
    return Error(
        loaded.error().code(),
        with_default_hint(
            loaded.error().message(),
            "put this release's plugin next to the executable or in ../lib/varpulis, and install its client library"));
  void* const entry = *loaded;
  const varpulis_connector* const connector = reinterpret_cast<decltype(&varpulis_connector_4)>(entry)(part_text(type));
  if (connector == nullptr)
    return Error(ErrorCode::unsupported,
                 fmt::format("plugin varpulis_{}.so belongs to another release and has no "
                             "connector type {}. Hint: install the plugins that were shipped with "
                             "this executable",
                             part, type));
  return connector;
}

PartSettings::PartSettings(const std::vector<catalog::ConnectorSettings>& settings, std::string identity,
                           const catalog::PermissionsPtr& permissions, std::uint64_t generation,
                           const varpulis_tokens* tokens)
    : connector_(settings.front().connector),
      identity_(std::move(identity)),
      egress_(permissions == nullptr ? nullptr : egress_of_parts(permissions->egress)) {
  texts_.reserve(settings.size());
  settings_.reserve(settings.size());
  for (const catalog::ConnectorSettings& each : settings) {
    std::vector<std::pair<std::string, std::string>>& texts = texts_.emplace_back();
    for (const auto& [name, value] : each.parameters) texts.emplace_back(name, setting_text(value));
    std::vector<varpulis_setting>& list = settings_.emplace_back();
    for (const auto& [name, value] : texts) list.push_back({.name = part_text(name), .value = part_text(value)});
    all_.push_back({.settings = list.data(), .count = list.size()});
  }
  host_ = {.connector = part_text(connector_),
           .identity = part_text(identity_),
           .egress = egress_.get(),
           .generation = generation,
           .tokens = tokens,
           .matches = [](varpulis_text pattern, varpulis_text text) {
             return regex::search(text_of(pattern), text_of(text));
           }};
}

Result<std::string> reach_by_part(std::string_view part, const catalog::ConnectorSettings& settings,
                                  const varpulis_tokens* tokens) {
  VARPULIS_TRY(const varpulis_connector* const connector, load_connector(part, settings.type));
  const PartSettings given({settings}, {}, nullptr, 0, tokens);
  std::string text;
  if (connector->reach(given.all().data(), &given.host(), &take_into, &text) == varpulis_fine) return text;
  return Error(ErrorCode::unavailable, text);
}

}  // namespace varpulis::connect
