#include "apps/varpulis/cli/config_file.h"

#include <toml++/toml.h>
#include <yaml-cpp/yaml.h>

#include "base/edit_distance.h"
#include "os/text_file.h"

namespace varpulis::app {
namespace {

enum class Kind { text, integer, boolean };
struct Field {
  std::string_view name;
  Kind kind;
};
constexpr auto schema = std::to_array<Field>({
    {"query_file", Kind::text},
    {"server.port", Kind::integer},
    {"server.bind", Kind::text},
    {"server.metrics_enabled", Kind::boolean},
    {"server.metrics_port", Kind::integer},
    {"server.workdir", Kind::text},
    {"simulation.immediate", Kind::boolean},
    {"simulation.preload", Kind::boolean},
    {"simulation.verbose", Kind::boolean},
    {"simulation.events_file", Kind::text},
    {"kafka.bootstrap_servers", Kind::text},
    {"kafka.consumer_group", Kind::text},
    {"kafka.input_topic", Kind::text},
    {"kafka.output_topic", Kind::text},
    {"kafka.auto_commit", Kind::boolean},
    {"kafka.auto_offset_reset", Kind::text},
    {"http_webhook.enabled", Kind::boolean},
    {"http_webhook.port", Kind::integer},
    {"http_webhook.bind", Kind::text},
    {"http_webhook.api_key", Kind::text},
    {"http_webhook.rate_limit", Kind::integer},
    {"http_webhook.max_batch_size", Kind::integer},
    {"logging.level", Kind::text},
    {"logging.format", Kind::text},
    {"logging.timestamps", Kind::boolean},
    {"processing.workers", Kind::integer},
    {"processing.partition_by", Kind::text},
    {"tls.cert_file", Kind::text},
    {"tls.key_file", Kind::text},
    {"auth.api_key", Kind::text},
});

Error wrong(std::string message) { return Error(ErrorCode::invalid_data, std::move(message)); }

bool is_section(std::string_view name) {
  return std::ranges::any_of(schema, [&](const Field& field) {
    return field.name.starts_with(name) && field.name.substr(name.size()).starts_with('.');
  });
}

Result<void> check_entry(const ConfigEntry& entry) {
  const auto& [name, value] = entry;
  const auto* const field = std::ranges::find(schema, std::string_view(name), &Field::name);
  if (field == schema.end()) {
    std::vector<std::string> names;
    for (const Field& each : schema) names.emplace_back(each.name);
    const auto near = nearest_name(name, names);
    return wrong(fmt::format("unknown field '{}'{}", name, near ? fmt::format(", did you mean '{}'?", *near) : ""));
  }
  if (field->kind == Kind::boolean && value != "true" && value != "false")
    return wrong(fmt::format("{} must be true or false, got '{}'", name, value));
  if (field->kind == Kind::integer && (value.empty() || value.find_first_not_of("0123456789") != std::string::npos)) {
    return wrong(fmt::format("{} must be a non-negative integer, got '{}'", name, value));
  }
  return {};
}

Result<std::vector<ConfigEntry>> parse_yaml(std::string_view text) {
  std::vector<ConfigEntry> entries;
  try {
    const YAML::Node root = YAML::Load(std::string(text));
    if (root.IsNull()) return entries;
    if (!root.IsMap())
      return wrong("the configuration is not a mapping of sections. Hint: `varpulis config-gen` prints an example");
    for (const auto& item : root) {
      const std::string name = item.first.as<std::string>();
      if (item.second.IsScalar()) {
        entries.emplace_back(name, item.second.as<std::string>());
      } else if (item.second.IsMap() && is_section(name)) {
        for (const auto& field : item.second) {
          if (!field.second.IsScalar())
            return wrong(
                fmt::format("{}.{} must be a single string, number or boolean", name, field.first.as<std::string>()));
          entries.emplace_back(fmt::format("{}.{}", name, field.first.as<std::string>()),
                               field.second.as<std::string>());
        }
      } else if (!item.second.IsNull()) {
        return wrong(
            fmt::format("unknown section '{}'. Hint: `varpulis config-gen` prints an example configuration", name));
      }
    }
  } catch (const YAML::Exception& exception) {
    return wrong(fmt::format("invalid YAML at line {}: {}. Hint: check the indentation and quotes near that line",
                             exception.mark.line + 1, exception.msg));
  }
  return entries;
}

std::optional<std::string> toml_text(const toml::node& node) {
  if (const auto text = node.value_exact<std::string>()) return *text;
  if (const auto number = node.value_exact<std::int64_t>()) return fmt::format("{}", *number);
  if (const auto flag = node.value_exact<bool>()) return *flag ? "true" : "false";
  return std::nullopt;
}

Result<std::vector<ConfigEntry>> parse_toml(std::string_view text) {
  std::vector<ConfigEntry> entries;
  try {
    const toml::table root = toml::parse(text);
    for (const auto& [key, node] : root) {
      const std::string name(key.str());
      if (const toml::table* section = node.as_table(); section != nullptr && is_section(name)) {
        for (const auto& [field, value] : *section) {
          const auto text_of_value = toml_text(value);
          if (!text_of_value)
            return wrong(fmt::format("{}.{} must be a single string, number or boolean", name, field.str()));
          entries.emplace_back(fmt::format("{}.{}", name, field.str()), *text_of_value);
        }
      } else if (const auto value = toml_text(node)) {
        entries.emplace_back(name, *value);
      } else {
        return wrong(
            fmt::format("unknown section '{}'. Hint: `varpulis config-gen` prints an example configuration", name));
      }
    }
  } catch (const toml::parse_error& error) {
    return wrong(fmt::format("invalid TOML at line {}: {}. Hint: check the quotes and brackets near that line",
                             error.source().begin.line, error.description()));
  }
  return entries;
}

std::vector<std::pair<std::string, std::string>> options_of_server(const std::vector<ConfigEntry>& entries) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 9> names = {{{"server.port", "port"},
                                                                                   {"server.bind", "bind"},
                                                                                   {"server.metrics_port", "metrics-port"},
                                                                                   {"server.workdir", "workdir"},
                                                                                   {"logging.level", "log-level"},
                                                                                   {"logging.format", "log-format"},
                                                                                   {"tls.cert_file", "tls-cert"},
                                                                                   {"tls.key_file", "tls-key"},
                                                                                   {"auth.api_key", "api-key"}}};
  std::vector<std::pair<std::string, std::string>> options;
  for (const auto& [name, value] : entries) {
    const auto* const found = std::ranges::find(names, std::string_view(name), &std::pair<std::string_view, std::string_view>::first);
    if (found != names.end()) options.emplace_back(found->second, value);
    else if (name == "server.metrics_enabled" && value == "true") options.emplace_back("metrics", "");
  }
  return options;
}

}  // namespace

Result<std::vector<ConfigEntry>> parse_config(std::string_view text, ConfigFormat format) {
  VARPULIS_TRY(std::vector<ConfigEntry> entries, format == ConfigFormat::yaml ? parse_yaml(text) : parse_toml(text));
  for (const ConfigEntry& entry : entries) VARPULIS_CHECK(check_entry(entry));
  return entries;
}

Result<std::vector<ConfigEntry>> read_config(const std::string& path) {
  VARPULIS_TRY(const std::string text, os::read_file(path));
  const bool is_toml = path.ends_with(".toml"), is_yaml = path.ends_with(".yaml") || path.ends_with(".yml");
  Result<std::vector<ConfigEntry>> entries = parse_config(text, is_toml ? ConfigFormat::toml : ConfigFormat::yaml);
  if (!entries && !is_toml && !is_yaml) {
    if (Result<std::vector<ConfigEntry>> other = parse_config(text, ConfigFormat::toml)) return other;
  }
  if (!entries) return Error(ErrorCode::invalid_data, fmt::format("{}: {}", path, entries.error().message()));
  return entries;
}

std::vector<std::string> parts_without_effect(const std::vector<ConfigEntry>& entries) {
  constexpr std::array<std::string_view, 6> used = {"auth.", "logging.", "processing.", "server.", "simulation.", "tls."};
  std::vector<std::string> parts;
  for (const auto& [name, value] : entries) {
    // The log always has times.
    const bool wants_no_times = name == "logging.timestamps" && value != "true";
    if (name == "query_file" || (!wants_no_times && std::ranges::any_of(used, [&key = name](std::string_view section) {
          return key.starts_with(section);
        })))
      continue;
    const std::string part = name.substr(0, name.find('.'));
    if (std::ranges::find(parts, part) == parts.end()) parts.push_back(part);
  }
  return parts;
}

std::vector<std::pair<std::string, std::string>> options_of_config(std::string_view command,
                                                                   const std::vector<ConfigEntry>& entries) {
  std::vector<std::pair<std::string, std::string>> options;
  if (command == "server") return options_of_server(entries);
  const bool simulates = command == "simulate";
  if (!simulates && command != "run") return options;
  for (const auto& [name, value] : entries) {
    if (name == "query_file") options.emplace_back(simulates ? "program" : "file", value);
    else if (name == "processing.workers") options.emplace_back("workers", value);
    else if (name == "processing.partition_by") options.emplace_back("partition-by", value);
    else if (simulates && name == "simulation.events_file") options.emplace_back("events", value);
    else if (simulates && name.starts_with("simulation.") && value == "true")
      options.emplace_back(name.substr(name.find('.') + 1), "");
  }
  return options;
}

}  // namespace varpulis::app
