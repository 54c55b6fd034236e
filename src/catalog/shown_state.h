#pragma once
// How operators describe their state for `varpulis inspect`.
#include "catalog/operator.h"

namespace varpulis::catalog {

/// Collects one page of entries. An entry is identified by its key and by its `order` among the entries of that key.
class StateViewer {
 public:
  /// The number of events that an entry lists. It also has their count.
  static constexpr std::size_t events_max = 100;

  /// Call it once for each entry. True: add() must follow before the next call.
  [[nodiscard]] virtual bool wants(const data::Value& key, std::uint64_t order) = 0;
  virtual void add(data::Map details) = 0;

 protected:
  ~StateViewer() = default;
};

/// A second base class of operators.
class ShowsState {
 public:
  /// Only for an operator that was loaded for this purpose: it may consume its state.
  virtual void show_state(StateViewer& viewer, OperatorContext& context) = 0;

 protected:
  ~ShowsState() = default;
};

}  // namespace varpulis::catalog
