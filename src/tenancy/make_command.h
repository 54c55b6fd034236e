#pragma once
#include <functional>
#include <span>

#include "base/secret.h"
#include "tenancy/command.h"

namespace varpulis::tenancy {

/// Fills the bytes unpredictably.
using Chance = std::function<void(std::span<std::uint8_t> bytes)>;

struct Made {
  Command command;
  std::string id;      // of the new record
  Secret secret;       // of a new key, to be shown once: only its hash is kept
};

/// SHA-256 in hexadecimal digits: what a directory keeps of a key.
[[nodiscard]] std::string hash_of(std::string_view key);

/// An active tenant with a first key that may do everything. `chosen_key`: any text that becomes the key; empty: a secret of 256 bits, `vpl_` and 64
/// hexadecimal digits.
[[nodiscard]] Made make_tenant(std::string name, std::string tier, const Quota& quota, std::int64_t now, const Chance& chance,
                               std::string_view chosen_key = {});

/// One that belongs to `parent`, with its tier, quota and state.
[[nodiscard]] Made make_sub_tenant(const Tenant& parent, std::string name, std::int64_t now, const Chance& chance);

/// These fill in what a caller can't know: id, times, and prefix of a generated key.
[[nodiscard]] Made make_key(Key key, std::int64_t now, const Chance& chance, std::string_view chosen_key = {});
[[nodiscard]] Made make_program(Program program, std::int64_t now, const Chance& chance);
[[nodiscard]] Made make_user(User user, std::int64_t now, const Chance& chance);

/// A UUID of version 4.
[[nodiscard]] std::string new_id(const Chance& chance);

}  // namespace varpulis::tenancy
