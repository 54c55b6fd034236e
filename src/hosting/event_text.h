#pragma once
// Single events as the server shows them to people.
#include <string>

#include "base/json_writer.h"
#include "base/time.h"
#include "data/batch.h"

namespace varpulis::hosting {

struct ShownEvent {
  std::string type;
  EventTime time;
  data::Map fields;

  [[nodiscard]] static ShownEvent of(const data::Rows& rows, std::size_t row);
  /// `{"event_type", "timestamp", "fields", "types"?}`
  [[nodiscard]] JsonObject json() const;
};

[[nodiscard]] JsonObject fields_json(const data::Map& fields);

}  // namespace varpulis::hosting
