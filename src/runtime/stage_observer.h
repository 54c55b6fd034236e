#pragma once
#include <string_view>

#include "data/batch.h"

namespace varpulis::catalog {
class TableAccess;
}

namespace varpulis::runtime {

/// Observes an epoch as it runs; for `--trace`, with epochs of one event, and to find out where rows stay.
class StageObserver {
 public:
  virtual ~StageObserver() = default;
  virtual void stage_entered(std::string_view stream, const data::Rows& rows) = 0;
  virtual void operator_ran(std::string_view stream, std::string_view op, std::size_t rows_in, std::size_t rows_out) = 0;
  /// The same with the rows; `op` counts the stream's operators.
  virtual void rows_passed(std::string_view /*stream*/, std::size_t /*op*/, const data::Rows& /*in*/, const data::Rows& /*out*/) {}
  /// Around rows_passed() in a stream that has lookups: what its expressions need to be evaluated again, and then null.
  virtual void use_tables(const catalog::TableAccess* /*tables*/) {}
  /// Rows that leave the stream.
  virtual void stage_left(std::string_view /*stream*/, const data::Rows& /*rows*/) {}
};

}  // namespace varpulis::runtime
