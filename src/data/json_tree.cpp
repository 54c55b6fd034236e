#include "data/json_tree.h"

#include <nlohmann/json.hpp>

namespace varpulis::data {

nlohmann::json json_tree(std::string_view text) { return nlohmann::json::parse(text, nullptr, false); }

nlohmann::ordered_json ordered_json_tree(std::string_view text) {
  return nlohmann::ordered_json::parse(text, nullptr, false);
}

bool is_valid_json(std::string_view text) { return nlohmann::json::accept(text); }

}  // namespace varpulis::data
