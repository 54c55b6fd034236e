#pragma once
// Passwords as they are stored: what scrypt (RFC 7914) makes of them, with its cost and the salt in one text, the PHC string format.
#include <string>
#include <string_view>

#include "base/result.h"
#include "identity/random_bytes.h"

namespace varpulis::identity {

/// What a guess costs: 128 * block_size * 2^rounds_log2 bytes of memory, gone through `passes` times.
struct ScryptCost {
  unsigned rounds_log2 = 15;
  unsigned block_size = 8;
  unsigned passes = 3;
};

inline constexpr std::size_t password_characters_min = 8;
inline constexpr std::size_t password_bytes_max = 1024;

/// What to store of a new password. Takes about 0.2 s and 32 MB, so it is not for the network thread. Errors: too short, too long.
[[nodiscard]] Result<std::string> stored_password(std::string_view password, const RandomBytes& random, const ScryptCost& cost = {});
/// Whether it is the password that was stored. Costs the same for a user who does not exist, whose `stored` is empty, so that the time
/// does not tell which users exist. Errors: the stored text cannot be read, or asks for more than 256 MB.
[[nodiscard]] Result<bool> is_password(std::string_view given, std::string_view stored);
/// Whether it costs less to guess than one stored today. The next time that the user gives it, it can be stored anew.
[[nodiscard]] bool is_weakly_stored(std::string_view stored);

}  // namespace varpulis::identity
