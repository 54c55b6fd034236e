#include "tenancy/make_command.h"

#include <openssl/sha.h>

namespace varpulis::tenancy {
namespace {

void append_hexadecimal(std::string& to, std::span<const std::uint8_t> bytes) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::size_t at = to.size();
  to.resize(at + 2 * bytes.size());
  for (const std::uint8_t byte : bytes) {
    to[at++] = digits[byte >> 4U];
    to[at++] = digits[byte & 0xfU];
  }
}

/// Makes the key, and fills in what follows from it.
std::string make_secret(Key& key, const Chance& chance, std::string_view chosen_key) {
  constexpr std::size_t prefix_characters = 12;
  key.prefix.clear();
  if (!chosen_key.empty()) return std::string(chosen_key);
  std::array<std::uint8_t, 32> bytes{};
  chance(bytes);
  std::string secret = "vpl_";
  append_hexadecimal(secret, bytes);
  key.prefix = secret.substr(0, prefix_characters);
  return secret;
}

}  // namespace

std::string new_id(const Chance& chance) {
  std::array<std::uint8_t, 16> bytes{};
  chance(bytes);
  bytes[6] = static_cast<std::uint8_t>((bytes[6] & 0x0fU) | 0x40U);
  bytes[8] = static_cast<std::uint8_t>((bytes[8] & 0x3fU) | 0x80U);
  std::string digits;
  append_hexadecimal(digits, bytes);
  for (const std::size_t place : {8U, 13U, 18U, 23U}) digits.insert(place, 1, '-');
  return digits;
}

std::string hash_of(std::string_view key) {
  std::array<std::uint8_t, SHA256_DIGEST_LENGTH> digest{};
  ::SHA256(reinterpret_cast<const unsigned char*>(key.data()), key.size(), digest.data());
  std::string text;
  append_hexadecimal(text, digest);
  return text;
}

Made make_tenant(std::string name, std::string tier, const Quota& quota, std::int64_t now, const Chance& chance, std::string_view chosen_key) {
  const std::string id = new_id(chance);
  AddTenant command{.tenant = {.id = id, .name = std::move(name), .tier = std::move(tier), .quota = quota, .created_at = now},
                    .key = {.id = new_id(chance), .tenant = id, .name = "first", .rights = Rights::all(), .created_at = now}};
  std::string secret = make_secret(command.key, chance, chosen_key);
  command.key_hash = hash_of(secret);
  return {.command = std::move(command), .id = id, .secret = Secret(std::move(secret))};
}

Made make_sub_tenant(const Tenant& parent, std::string name, std::int64_t now, const Chance& chance) {
  constexpr std::size_t digits = 20;
  Made made = make_tenant(std::move(name), parent.tier, parent.quota, now, chance);
  std::string own = made.id;
  std::erase(own, '-');
  made.id = fmt::format("{}{}{}", parent.id, sub_tenant_mark, own.substr(0, digits));
  auto& command = std::get<AddTenant>(made.command);
  command.tenant.id = command.key.tenant = made.id;
  command.tenant.state = parent.state;
  command.tenant.trial_ends_at = parent.trial_ends_at;
  return made;
}

Made make_key(Key key, std::int64_t now, const Chance& chance, std::string_view chosen_key) {
  key.id = new_id(chance);
  key.created_at = now;
  std::string secret = make_secret(key, chance, chosen_key);
  std::string id = key.id;
  return {.command = AddKey{.key = std::move(key), .hash = hash_of(secret)},
          .id = std::move(id),
          .secret = Secret(std::move(secret))};
}

Made make_program(Program program, std::int64_t now, const Chance& chance) {
  program.id = new_id(chance);
  program.created_at = program.changed_at = now;
  std::string id = program.id;
  return {.command = AddProgram{std::move(program)}, .id = std::move(id)};
}

Made make_user(User user, std::int64_t now, const Chance& chance) {
  user.id = new_id(chance);
  user.created_at = now;
  std::string id = user.id;
  return {.command = AddUser{std::move(user)}, .id = std::move(id)};
}

}  // namespace varpulis::tenancy
