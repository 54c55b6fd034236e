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

/// Ends a row, frame or message that contains the record. It stops after the last addition that differs from its
/// defaults, so that older releases can read a record that uses nothing new.
template <std::size_t First = 0, tenancy::HasTrailingFields Record>
[[nodiscard]] std::string trailing_bytes(const Record& record) {
  static const Record defaults{};
  const auto additions = tenancy::trailing_fields(record);
  std::string later;
  if constexpr (First + 1 < std::tuple_size_v<decltype(additions)>) later = trailing_bytes<First + 1>(record);
  if (later.empty() && std::get<First>(additions) == std::get<First>(tenancy::trailing_fields(defaults))) return {};
  return std::apply([](const auto&... each) { return record_bytes(each...); }, std::get<First>(additions)) + later;
}
template <std::size_t First = 0, tenancy::HasTrailingFields Record>
[[nodiscard]] Result<void> read_trailing(state::SnapshotReader& from, Record& record) {
  if (from.at_end()) return {};
  const auto additions = tenancy::trailing_fields(record);
  Result<void> done =
      std::apply([&from](auto&... each) { return read_records(from, each...); }, std::get<First>(additions));
  if constexpr (First + 1 < std::tuple_size_v<decltype(additions)>) {
    if (done) return read_trailing<First + 1>(from, record);
  }
  return done;
}

}  // namespace varpulis::transfer
