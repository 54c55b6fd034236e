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
};

}  // namespace varpulis::catalog
