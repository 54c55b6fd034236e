#include "apps/varpulis/server/quota_file.h"

#include <charconv>

#include <yaml-cpp/yaml.h>

#include "base/edit_distance.h"
#include "os/text_file.h"

namespace varpulis::app {
namespace {

struct Limit {
  std::string_view name;
  std::uint64_t tenancy::Quota::* of;
};
constexpr std::array<Limit, 4> known_limits = {{{"max_pipelines", &tenancy::Quota::programs_max},
                                          {"max_events_per_second", &tenancy::Quota::events_per_second_max},
                                          {"max_streams_per_pipeline", &tenancy::Quota::streams_max},
                                          {"max_events_per_month", &tenancy::Quota::events_per_month_max}}};

Error wrong(const YAML::Mark& place, std::string_view what) { return {ErrorCode::invalid_data, fmt::format("line {}: {}", place.line + 1, what)}; }

Result<void> read_limit(const std::string& name, const YAML::Node& value, const YAML::Mark& place, tenancy::Quota& quota) {
  const auto* const limit = std::ranges::find(known_limits, std::string_view(name), &Limit::name);
  if (limit == known_limits.end()) {
    std::vector<std::string> names;
    names.reserve(known_limits.size());
    for (const Limit& each : known_limits) names.emplace_back(each.name);
    const auto near = nearest_name(name, names);
    return wrong(place, fmt::format("unknown limit `{}`{}; expected one of {}", name,
                                    near ? fmt::format(" (did you mean `{}`?)", *near) : "", fmt::join(names, ", ")));
  }
  const std::string text = value.IsScalar() ? value.Scalar() : std::string();
  const char* const end = text.data() + text.size();
  std::int64_t number = -1;
  const auto [behind, failure] = std::from_chars(text.data(), end, number);
  if (failure != std::errc() || behind != end || number < 0)
    return wrong(place, fmt::format("`{}` must be a non-negative integer (0 means unlimited), got `{}`", name,
                                    value.IsSequence() || value.IsMap() ? YAML::Dump(value) : text));
  quota.*(limit->of) = static_cast<std::uint64_t>(number);
  return {};
}

Result<tenancy::Tiers> tiers_in(const YAML::Node& root) {
  tenancy::Tiers tiers;
  if (root.IsNull()) return tiers;
  if (!root.IsMap()) return wrong(root.Mark(), "the quota file must be a mapping with the key `tiers`");
  for (const auto& section : root) {
    if (section.first.as<std::string>() != "tiers")
      return wrong(section.first.Mark(),
                   fmt::format("unknown section `{}`; expected `tiers`", section.first.as<std::string>()));
    if (section.second.IsNull()) continue;
    if (!section.second.IsMap())
      return wrong(section.second.Mark(), "`tiers` must be a mapping from tier names, such as `free`, to their limits");
    for (const auto& tier : section.second) {
      const std::string name = tier.first.as<std::string>();
      tenancy::Quota quota = tiers.quota_of(name);
      if (!tier.second.IsMap())
        return wrong(tier.first.Mark(),
                     fmt::format("tier `{}` must be a mapping of limits, such as `max_pipelines: 10`", name));
      for (const auto& limit : tier.second) VARPULIS_CHECK(read_limit(limit.first.as<std::string>(), limit.second, limit.first.Mark(), quota));
      (name == "default" ? tiers.others : tiers.by_name[name]) = quota;
    }
  }
  return tiers;
}

}  // namespace

Result<tenancy::Tiers> parse_quotas(const std::string& text) {
  try {
    return tiers_in(YAML::Load(text));
  } catch (const YAML::Exception& exception) {
    return wrong(
        exception.mark,
        fmt::format("invalid YAML: {}. Hint: check the indentation and brackets near that line", exception.msg));
  }
}

Result<tenancy::Tiers> read_quotas(const std::string& path) {
  VARPULIS_TRY(const std::string text, os::read_file(path));
  Result<tenancy::Tiers> tiers = parse_quotas(text);
  if (!tiers) return Error(ErrorCode::invalid_data, fmt::format("{}: {}", path, tiers.error().message()));
  return tiers;
}

}  // namespace varpulis::app
