#pragma once
#include <string_view>

#include "data/batch.h"

namespace varpulis::catalog {

/// Hears of each row that a stream under `.watermark` counts as late. Called on any thread.
class LateObserver {
 public:
  virtual ~LateObserver() = default;
  /// `watermark`: that of the stream when the i-th row came.
  virtual void late(std::string_view stream, const data::Rows& rows, std::size_t i, EventTime watermark) = 0;

  /// The row came after a deadline of its key, but no counter of the stream includes it: see state::ExpiredKeys.
  /// Uses late(), which tasks forward, with a watermark that no row can be behind.
  void missed_deadline(std::string_view stream, const data::Rows& rows, std::size_t i) {
    late(stream, rows, i, EventTime::min());
  }
  /// False: operators need not look for such rows.
  [[nodiscard]] virtual bool watches_deadlines() const { return true; }
};

}  // namespace varpulis::catalog
