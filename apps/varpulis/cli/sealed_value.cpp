#include "apps/varpulis/cli/sealed_value.h"

#include <openssl/evp.h>
#include <openssl/rand.h>

#include <charconv>
#include <memory>

#include "base/base64.h"

namespace varpulis::app {
namespace {

constexpr std::string_view sealed_begin = "ENC[AES256-GCM,", sealed_end = "]";
constexpr std::size_t master_key_bytes = 32, nonce_bytes = 12, tag_bytes = 16;

using Cipher = std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)>;

unsigned char* bytes_of(std::string& text, std::size_t from = 0) {
  return reinterpret_cast<unsigned char*>(text.data() + from);
}
const unsigned char* bytes_of(std::string_view text) { return reinterpret_cast<const unsigned char*>(text.data()); }

Error no_chance() {
  return Error(ErrorCode::unavailable,
               "the secure random number generator failed. Hint: check that `openssl list -providers` shows the "
               "default provider; if not, correct openssl.cnf or unset OPENSSL_CONF");
}

}  // namespace

Result<MasterKey> read_master_key(std::string_view digits) {
  while (!digits.empty() && std::string_view(" \t\r\n").find(digits.back()) != std::string_view::npos)
    digits.remove_suffix(1);
  std::string key(master_key_bytes, '\0');
  const auto wrong = [&] {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("invalid master key: expected {} hexadecimal digits. Hint: use a "
                             "key created by `varpulis generate-master-key`",
                             2 * key.size()));
  };
  if (digits.size() != 2 * key.size()) return wrong();
  for (std::size_t i = 0; i < key.size(); ++i) {
    const char* const pair = digits.data() + 2 * i;
    const auto [end, error] = std::from_chars(pair, pair + 2, *bytes_of(key, i), 16);
    if (error != std::errc() || end != pair + 2) return wrong();
  }
  return MasterKey(std::move(key));
}

Result<std::string> make_master_key() {
  std::string key(master_key_bytes, '\0');
  if (RAND_bytes(bytes_of(key), static_cast<int>(key.size())) != 1) return no_chance();
  std::string digits;
  for (const char byte : key) digits += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  zeroize(key);
  return digits;
}

bool is_sealed(std::string_view value) { return value.starts_with(sealed_begin) && value.ends_with(sealed_end); }

Result<std::string> seal(std::string_view secret, const MasterKey& key) {
  std::string bytes(nonce_bytes + secret.size() + tag_bytes, '\0');
  if (RAND_bytes(bytes_of(bytes), nonce_bytes) != 1) return no_chance();
  const Cipher cipher(EVP_CIPHER_CTX_new(), &EVP_CIPHER_CTX_free);
  int size = 0;
  const bool is_done =
      EVP_EncryptInit_ex(cipher.get(), EVP_aes_256_gcm(), nullptr, bytes_of(key.reveal()), bytes_of(bytes)) == 1 &&
      EVP_EncryptUpdate(cipher.get(), bytes_of(bytes, nonce_bytes), &size, bytes_of(secret),
                        static_cast<int>(secret.size())) == 1 &&
      EVP_EncryptFinal_ex(cipher.get(), bytes_of(bytes, nonce_bytes + secret.size()), &size) == 1 &&
      EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_GCM_GET_TAG, tag_bytes,
                          bytes_of(bytes, nonce_bytes + secret.size())) == 1;
  if (!is_done)
    return Error(ErrorCode::unavailable,
                 "AES-256-GCM encryption failed. Hint: check that `openssl list -providers` shows the default "
                 "provider; if not, correct openssl.cnf or unset OPENSSL_CONF");
  return fmt::format("{}{}{}", sealed_begin, to_base64(bytes), sealed_end);
}

Result<std::string> unseal(std::string_view value, const MasterKey& key) {
  if (!is_sealed(value))
    return Error(ErrorCode::invalid_data, "the value is not encrypted: expected ENC[AES256-GCM,...]");
  value.remove_prefix(sealed_begin.size());
  value.remove_suffix(sealed_end.size());
  // The last character can have bits that stand for nothing; a changed one is refused all the same.
  std::string bytes = from_base64(value, {.strictness = Base64Form::Strictness::exact}).value_or("");
  if (bytes.size() < nonce_bytes + tag_bytes)
    return Error(ErrorCode::invalid_data,
                 "the encrypted value is truncated or is not valid base64. "
                 "Hint: re-enter the plain value and run `varpulis encrypt-credentials`");
  std::string secret(bytes.size() - nonce_bytes - tag_bytes, '\0');
  const Cipher cipher(EVP_CIPHER_CTX_new(), &EVP_CIPHER_CTX_free);
  int size = 0;
  unsigned char rest[tag_bytes];
  const bool is_done =
      EVP_DecryptInit_ex(cipher.get(), EVP_aes_256_gcm(), nullptr, bytes_of(key.reveal()), bytes_of(bytes)) == 1 &&
      EVP_DecryptUpdate(cipher.get(), bytes_of(secret), &size, bytes_of(bytes, nonce_bytes),
                        static_cast<int>(secret.size())) == 1 &&
      EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_GCM_SET_TAG, tag_bytes,
                          bytes_of(bytes, nonce_bytes + secret.size())) == 1 &&
      EVP_DecryptFinal_ex(cipher.get(), rest, &size) == 1;
  if (!is_done)
    return Error(ErrorCode::invalid_data,
                 "the master key is wrong, or the encrypted value was modified. Hint: use the key that the "
                 "value was encrypted with");
  return secret;
}

}  // namespace varpulis::app
