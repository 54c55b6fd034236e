#pragma once
// YAML documents as trees of bounded size.
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace varpulis::sigma {

inline constexpr std::size_t yaml_depth_max = 32;  // also after aliases are resolved

using Strings = std::vector<std::string>;

struct Yaml {
  enum class Kind { null, scalar, list, map };
  Kind kind = Kind::null;
  bool is_plain = false;    // a scalar without quotes
  std::string key;          // set in the entries of a map
  std::string text;         // UTF-8 without NUL
  std::vector<Yaml> items;  // the elements of a list or the entries of a map, in order

  [[nodiscard]] bool is_null() const { return kind == Kind::null; }
  [[nodiscard]] bool is_scalar() const { return kind == Kind::scalar; }
  [[nodiscard]] bool is_list() const { return kind == Kind::list; }
  [[nodiscard]] bool is_map() const { return kind == Kind::map; }
  /// The entry of a map; a null node if there is none.
  [[nodiscard]] const Yaml& operator[](std::string_view name) const;
  /// A scalar or a list of scalars. Null is empty.
  [[nodiscard]] Result<Strings> strings() const;
  /// A Boolean. Null is false.
  [[nodiscard]] Result<bool> flag() const;
  /// Fails unless this is null, or a map whose keys are among the space-separated `names`.
  Result<void> allow_keys(std::string_view names) const;
};

/// The documents that are not empty. Aliases and merge keys are resolved. Errors name the line.
[[nodiscard]] Result<std::vector<Yaml>> parse_yaml(std::string_view text);

}  // namespace varpulis::sigma
