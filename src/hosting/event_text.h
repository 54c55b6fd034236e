#pragma once
// Single events as the server shows them to people.
#include <string>
#include <string_view>

#include "base/time.h"
#include "data/batch.h"

namespace varpulis::hosting {

struct ShownEvent {
  std::string type;
  EventTime time;
  data::Map fields;

  [[nodiscard]] static ShownEvent of(const data::Rows& rows, std::size_t row);
  /// `{"event_type", "timestamp", "fields"}`
  [[nodiscard]] std::string json() const;
};

void append_fields_json(std::string& out, const data::Map& fields);

}  // namespace varpulis::hosting
