#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "data/value.h"

namespace varpulis::catalog {

/// A field and a way into its value, as one text: `actor`, `actor.login`, `items[0].sku`. A field alone is its name.
struct FieldPath {
  [[nodiscard]] static std::string entry(std::string_view path, std::string_view name) { return fmt::format("{}{}{}", path, entry_mark, name); }
  [[nodiscard]] static std::string element(std::string_view path, std::int64_t index) { return fmt::format("{}{}{}", path, element_mark, index); }

  /// The field that it begins with.
  [[nodiscard]] static std::string_view field(std::string_view path) { return path.substr(0, path.find_first_of(marks)); }
  /// What lies at the end of the way; missing where it leads nowhere.
  [[nodiscard]] static data::Value follow(const data::Value& of_field, std::string_view path);

 private:
  // No name has these.
  static constexpr char entry_mark = '\x1f', element_mark = '\x1e';
  static constexpr std::string_view marks = "\x1f\x1e";
};

}  // namespace varpulis::catalog
