#pragma once
// State that an operator can continue with although another definition saved it, such as that of a shorter window.
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "catalog/operator.h"
#include "state/saved_state.h"

namespace varpulis::catalog {

struct StateConversion {
  /// Reads the state into a new operator of this spec. Null: Operator::load() does.
  std::function<Result<void>(Operator&, state::SnapshotReader&)> load = nullptr;
  /// The timestamp up to which the state may lack rows, given the engine clock at which it was saved. Null: it has all.
  std::function<EventTime(EventTime)> missing_until = nullptr;
};

/// A second base class for an OperatorSpec.
class ConvertsState {
 public:
  /// Asked if the saved key is not state_key(). None: the operator starts with empty state.
  [[nodiscard]] virtual std::optional<StateConversion> conversion_from(const state::BlobName& saved) const = 0;

 protected:
  ~ConvertsState() = default;
};

/// A state key without one of its durations.
struct KeyDuration {
  std::string rest;
  std::uint64_t ns = 0;
};
/// Takes out the duration after the first `label`. None: there is none, or it is in weeks or months.
[[nodiscard]] std::optional<KeyDuration> split_duration(std::string_view state_key, std::string_view label);

}  // namespace varpulis::catalog
