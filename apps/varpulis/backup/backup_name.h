#pragma once
// What backups are called: `varpulis-20261226T061430.123Z.backup`, and that of one tenant `varpulis-acme-2026...`.
#include <optional>
#include <string>
#include <string_view>

#include "base/time.h"

namespace varpulis::app {

struct BackupName {
  static constexpr std::string_view suffix = ".backup";

  std::string tenant;  // as label_of() gives it; empty: of the whole server
  EventTime time;      // to the millisecond

  [[nodiscard]] std::string text() const;
  /// None: this program has not written a file of that name.
  [[nodiscard]] static std::optional<BackupName> parse(std::string_view text);
  /// The name or id of a tenant, with what no file name should have escaped.
  [[nodiscard]] static std::string label_of(std::string_view tenant);
};

}  // namespace varpulis::app
