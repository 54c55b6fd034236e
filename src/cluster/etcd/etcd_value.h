#pragma once
#include "cluster/wire.h"

namespace varpulis::cluster {

/// As wire_value(), of a record that begins with its `form`. Further errors: `version_mismatch`.
template <typename Record>
[[nodiscard]] Result<Record> etcd_value(std::string_view bytes) {
  VARPULIS_TRY(Record record, wire_value<Record>(bytes));
  if (record.form <= Record().form) return record;
  return Error(ErrorCode::version_mismatch, "what is in etcd was written by a later release: update this machine");
}

}  // namespace varpulis::cluster
