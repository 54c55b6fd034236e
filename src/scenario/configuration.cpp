#include "scenario/configuration.h"
#include "data/json_tree.h"

#include <nlohmann/json.hpp>

namespace varpulis::scenario {

Result<Configuration> parse_configuration(std::string name, std::string_view json) {
  const auto wrong = [&](std::string_view message) {
    return Error(ErrorCode::invalid_data, fmt::format("{}: {}", name, message));
  };
  const nlohmann::json document = data::json_tree(json);
  if (!document.is_object()) return wrong("expected a JSON object like {\"batch_size\": 7}");
  Configuration configuration{.name = name};
  for (const auto& [key, value] : document.items()) {
    const auto must_be = [&wrong, &member = key, &found = value](std::string_view wanted) {
      return wrong(fmt::format("`{}` must be {}, found {}", member, wanted,
                               found.is_structured() ? found.type_name() : found.dump()));
    };
    if (key == "batch_size") {
      if (!value.is_number_integer() || value.get<std::int64_t>() < 1) return must_be("a positive integer");
      configuration.batch_size = value.get<std::size_t>();
    } else if (key == "restart") {
      if (value != "every event") return must_be("\"every event\"");
      configuration.restart_after_every_event = true;
    } else if (key == "deadlines") {
      if (value != "one by one") return must_be("\"one by one\"");
      configuration.step_everything = true;
    } else if (key == "workers") {
      if (!value.is_number_integer() || value.get<std::int64_t>() < 1) return must_be("a positive integer");
      configuration.workers = value.get<std::size_t>();
    } else if (key == "partitions") {
      if (!value.is_number_integer() || value.get<std::int64_t>() < 1) return must_be("a positive integer");
      configuration.partitions = value.get<std::uint32_t>();
    } else if (key == "contexts") {
      if (!value.is_boolean()) return must_be("a boolean");
      configuration.use_contexts = value.get<bool>();
    } else if (key == "fast_paths") {
      if (!value.is_boolean()) return must_be("a boolean");
      configuration.fast_paths = value.get<bool>();
    } else if (key == "records_matches") {
      if (!value.is_boolean()) return must_be("a boolean");
      configuration.records_matches = value.get<bool>();
    } else {
      return wrong(
          fmt::format("unknown member '{}': expected batch_size, restart, deadlines, workers, partitions, contexts, "
                      "fast_paths or records_matches",
                      key));
    }
  }
  return configuration;
}

}  // namespace varpulis::scenario
