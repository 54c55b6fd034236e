#pragma once
#include <optional>
#include <string>
#include <vector>

#include "live/decode/message_reading.h"
#include "plan/plan.h"

namespace varpulis::live {

/// Decides when the member `type` of a message is a business field instead of the name of its event type.
class TypeSelection {
 public:
  TypeSelection() = default;
  explicit TypeSelection(const plan::Plan& plan);

  /// DecodeOptions::selectable_types for messages whose default type is `event`. `reading` may be null.
  [[nodiscard]] std::optional<std::vector<std::string>> selectable_types(const std::string& event,
                                                                         const MessageReading* reading) const;

 private:
  std::vector<std::string> known_;      // the types that the program reads or declares
  std::vector<std::string> declaring_;  // those with a field `type`
};

}  // namespace varpulis::live
