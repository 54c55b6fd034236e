#pragma once
// Events as the API shows them, read back from JSON.
#include <optional>
#include <string>
#include <vector>

#include "data/value.h"

namespace varpulis::server::alert_values {

struct FlatEvent {
  std::string type;
  std::int64_t time = 0;
  data::Map fields;  // a member of an object is `object.member`
  std::string step;  // the name of its step in a match, if any

  /// `member` holds the fields of `json`.
  [[nodiscard]] static FlatEvent of(const data::Map& json, std::string_view member);
  /// `name` may be marked as in data/any_case.h. Missing if there is no such field.
  [[nodiscard]] data::Value field(std::string_view name) const;
};

/// What an alert was stored with.
struct AlertFacts {
  std::string key;
  std::int64_t time = 0;
  std::vector<FlatEvent> events = {}, results = {};

  /// `details` as in hosting::Alert.
  void read(std::string_view details);
};

/// Of a finite number, or of a string that holds one.
[[nodiscard]] std::optional<double> number_in(const data::Value& value);

}  // namespace varpulis::server::alert_values
