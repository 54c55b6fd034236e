#pragma once
// Records of the directory, and plain values, as the bytes of a message or a frame.
#include <string>
#include <string_view>

#include "state/snapshot.h"
#include "tenancy/fields.h"

namespace varpulis::transfer {

/// Of moves and backups. It is raised with every stored form that they carry (tests/stored/README.md).
inline constexpr std::uint64_t transfer_form = 2;

template <typename... Values>
[[nodiscard]] std::string record_bytes(const Values&... values) {
  state::SnapshotWriter to;
  (tenancy::put_field(values, to), ...);
  return to.take();
}

/// The reverse, of the first ones that are there.
template <typename... Values>
[[nodiscard]] Result<void> read_records(state::SnapshotReader& from, Values&... values) {
  Result<void> done;
  static_cast<void>(((done = tenancy::get_field(values, from), done.ok()) && ...));
  return done;
}
template <typename... Values>
[[nodiscard]] Result<void> read_records(std::string_view bytes, Values&... values) {
  state::SnapshotReader from(bytes);
  return read_records(from, values...);
}

/// Ends a row, frame or message that contains a program. Empty for the defaults, so that older releases can read it.
[[nodiscard]] std::string trailing_bytes(const tenancy::HasTrailingFields auto& record) {
  static const tenancy::Program defaults{};
  if (tenancy::trailing_fields(record) == tenancy::trailing_fields(defaults)) return {};
  return std::apply([](const auto&... each) { return record_bytes(each...); }, tenancy::trailing_fields(record));
}
[[nodiscard]] Result<void> read_trailing(state::SnapshotReader& from, tenancy::HasTrailingFields auto& record) {
  if (from.at_end()) return {};
  return std::apply([&from](auto&... each) { return read_records(from, each...); }, tenancy::trailing_fields(record));
}

}  // namespace varpulis::transfer
