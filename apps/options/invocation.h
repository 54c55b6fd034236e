#pragma once
#include <map>
#include <set>
#include <string>

#include "apps/options/command.h"
#include "base/secret.h"

namespace varpulis::app {

/// A command with the values of its options, checked against their kinds.
class Invocation {
 public:
  const Command* command = nullptr;  // null: only `varpulis --help` and `varpulis --version`
  bool help = false;
  bool version = false;
  std::vector<std::string> positionals;

  /// True when a flag was given, or an option was given a value on the command line or by its variable.
  [[nodiscard]] bool has(std::string_view option) const { return values_.contains(option); }
  /// has(), and the configuration file is not where it comes from.
  [[nodiscard]] bool gave(std::string_view option) const { return has(option) && !from_config_.contains(option); }
  /// The value given last, else the default, else empty.
  [[nodiscard]] std::string text(std::string_view option) const;
  [[nodiscard]] std::vector<std::string> all(std::string_view option) const;
  /// The same, with each value split at commas.
  [[nodiscard]] std::vector<std::string> items(std::string_view name) const;
  /// A value that is either the first argument or this option. Empty if both or neither were given.
  [[nodiscard]] std::optional<std::string> argument_or(std::string_view name) const;
  /// Require an option of that kind with a value or a default.
  [[nodiscard]] std::int64_t integer(std::string_view option) const;
  [[nodiscard]] double real(std::string_view option) const;
  [[nodiscard]] std::int64_t duration_ns(std::string_view option) const;

  void set(std::string_view option, std::string value) { values_[std::string(option)].emplace_back(std::move(value)); }
  void set_from_config(std::string_view option, std::string value) {
    from_config_.emplace(option);
    set(option, std::move(value));
  }

 private:
  std::set<std::string, std::less<>> from_config_;
  std::map<std::string, std::vector<Secret>, std::less<>> values_;  // any URL may contain a password
};

}  // namespace varpulis::app
