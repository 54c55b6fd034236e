#include "identity/password.h"

#include <openssl/err.h>
#include <openssl/evp.h>

#include <charconv>

#include "base/base64.h"
#include "net/credentials.h"

namespace varpulis::identity {
namespace {

/// Of salt and hash in a stored password.
constexpr Base64Form stored_form = {.is_padded = false, .strictness = Base64Form::Strictness::exact};

constexpr std::size_t salt_bytes = 16, hash_bytes = 32;
constexpr std::size_t hash_bytes_max = 64;
constexpr std::uint64_t memory_max = std::uint64_t{256} << 20U;
constexpr unsigned rounds_log2_max = 24, block_size_max = 64, passes_max = 16;  // the sums below do not overflow

struct Stored {
  ScryptCost cost;
  std::string salt, hash;
};

std::uint64_t memory_of(const ScryptCost& cost) { return (std::uint64_t{128} * cost.block_size) << cost.rounds_log2; }

bool is_allowed(const ScryptCost& cost) {
  return cost.rounds_log2 >= 1 && cost.rounds_log2 <= rounds_log2_max && cost.block_size >= 1 && cost.block_size <= block_size_max && cost.passes >= 1 &&
         cost.passes <= passes_max && memory_of(cost) <= memory_max;
}

Result<std::string> scrypt(std::string_view password, const Stored& with) {
  std::string hash(with.hash.size(), '\0');
  const int done = ::EVP_PBE_scrypt(password.data(), password.size(), reinterpret_cast<const unsigned char*>(with.salt.data()), with.salt.size(),
                                    std::uint64_t{1} << with.cost.rounds_log2, with.cost.block_size, with.cost.passes, 2 * memory_max,
                                    reinterpret_cast<unsigned char*>(hash.data()), hash.size());
  if (done != 1) {
    ::ERR_clear_error();
    return Error(
        ErrorCode::unavailable,
        fmt::format("cannot allocate {} MB of memory to hash the password. Hint: retry, or free up memory on the "
                    "server",
                    memory_of(with.cost) >> 20U));
  }
  return hash;
}

/// Takes `name=NUMBER` off the front, with the comma behind it.
std::optional<unsigned> take_number(std::string_view& text, std::string_view name) {
  if (!text.starts_with(name)) return std::nullopt;
  text.remove_prefix(name.size());
  unsigned number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc()) return std::nullopt;
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  if (text.starts_with(',')) text.remove_prefix(1);
  return number;
}

/// `$scrypt$ln=15,r=8,p=3$SALT$HASH`
std::optional<Stored> read(std::string_view text) {
  constexpr std::string_view prefix = "$scrypt$";
  if (!text.starts_with(prefix)) return std::nullopt;
  text.remove_prefix(prefix.size());
  const std::size_t salt_at = text.find('$');
  const std::size_t hash_at = salt_at == std::string_view::npos ? salt_at : text.find('$', salt_at + 1);
  if (hash_at == std::string_view::npos) return std::nullopt;
  std::string_view cost = text.substr(0, salt_at);
  const std::optional<unsigned> rounds_log2 = take_number(cost, "ln="), block_size = take_number(cost, "r="), passes = take_number(cost, "p=");
  std::optional<std::string> salt = from_base64(text.substr(salt_at + 1, hash_at - salt_at - 1), stored_form);
  std::optional<std::string> hash = from_base64(text.substr(hash_at + 1), stored_form);
  if (!rounds_log2 || !block_size || !passes || !cost.empty() || !salt || !hash || hash->size() < salt_bytes || hash->size() > hash_bytes_max) return std::nullopt;
  return Stored{.cost = {.rounds_log2 = *rounds_log2, .block_size = *block_size, .passes = *passes}, .salt = std::move(*salt), .hash = std::move(*hash)};
}

}  // namespace

Result<std::string> stored_password(std::string_view password, const RandomBytes& random, const ScryptCost& cost) {
  const auto characters = std::count_if(password.begin(), password.end(), [](char c) { return (static_cast<unsigned char>(c) & 0xc0U) != 0x80U; });
  if (static_cast<std::size_t>(characters) < password_characters_min) {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("the password is too short: use at least {} characters", password_characters_min));
  }
  if (password.size() > password_bytes_max)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("the password is too long: use at most {} bytes", password_bytes_max));
  if (!is_allowed(cost))
    return Error(ErrorCode::invalid_argument,
                 "the scrypt cost parameters are out of range. Hint: report this as a bug");
  const Stored with{.cost = cost, .salt = random(salt_bytes), .hash = std::string(hash_bytes, '\0')};
  VARPULIS_TRY(const std::string hash, scrypt(password, with));
  return fmt::format("$scrypt$ln={},r={},p={}${}${}", cost.rounds_log2, cost.block_size, cost.passes,
                     to_base64(with.salt, stored_form), to_base64(hash, stored_form));
}

Result<bool> is_password(std::string_view given, std::string_view stored) {
  const bool is_somebody = !stored.empty();
  const std::optional<Stored> with = is_somebody ? read(stored) : Stored{.cost = {}, .salt = std::string(salt_bytes, '\0'), .hash = std::string(hash_bytes, '\0')};
  if (!with)
    return Error(ErrorCode::invalid_data,
                 "the stored password hash is not a valid scrypt PHC string. Hint: ask an administrator to "
                 "reset the password");
  if (!is_allowed(with->cost))
    return Error(ErrorCode::limit_exceeded,
                 "the stored password hash exceeds the scrypt cost limit. Hint: ask an "
                 "administrator to reset the password");
  // No stored password is as long as that.
  VARPULIS_TRY(const std::string hash, scrypt(given.substr(0, password_bytes_max + 1), *with));
  return net::is_same_secret(hash, with->hash) && is_somebody;
}

bool is_weakly_stored(std::string_view stored) {
  const std::optional<Stored> with = read(stored);
  const ScryptCost today;
  return !with || memory_of(with->cost) < memory_of(today) || memory_of(with->cost) * with->cost.passes < memory_of(today) * today.passes;
}

}  // namespace varpulis::identity
