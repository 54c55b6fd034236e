// NKEYs are Ed25519 keys in base32 without padding (RFC 4648): for a seed two bytes that say so and whose it is, 32 bytes, and a CRC-16 with its low
// byte first; for a public key one byte, 32 bytes, and the same.
#include "clients/nats/nats_key.h"

#include <array>
#include <cstdint>
#include <fstream>
#include <memory>
#include <vector>

#include <openssl/crypto.h>
#include <openssl/evp.h>

namespace varpulis::clients {
namespace {

constexpr std::string_view alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
constexpr std::size_t key_size = 32, seed_size = 2 + key_size + 2;

std::vector<std::uint8_t> decoded_base32(std::string_view text) {
  std::vector<std::uint8_t> bytes;
  std::uint32_t bits = 0;
  int count = 0;
  for (const char c : text) {
    const std::size_t value = alphabet.find(c);
    if (value == std::string_view::npos) return {};
    bits = bits << 5U | static_cast<std::uint32_t>(value);
    count += 5;
    if (count < 8) continue;
    count -= 8;
    bytes.push_back(static_cast<std::uint8_t>(bits >> static_cast<unsigned>(count)));
  }
  return bytes;
}

std::string encoded_base32(const std::vector<std::uint8_t>& bytes) {
  std::string encoded;
  std::uint32_t bits = 0;
  int count = 0;
  for (const std::uint8_t byte : bytes) {
    bits = bits << 8U | byte;
    for (count += 8; count >= 5; count -= 5) encoded += alphabet[bits >> static_cast<unsigned>(count - 5) & 31U];
  }
  if (count > 0) encoded += alphabet[bits << static_cast<unsigned>(5 - count) & 31U];
  return encoded;
}

/// CRC-16/XMODEM.
std::uint16_t checksum(const std::vector<std::uint8_t>& bytes) {
  std::uint32_t sum = 0;
  for (const std::uint8_t byte : bytes) {
    sum ^= static_cast<std::uint32_t>(byte) << 8U;
    for (int i = 0; i < 8; ++i) sum = (sum & 0x8000U) != 0 ? sum << 1U ^ 0x1021U : sum << 1U;
    sum &= 0xffffU;
  }
  return static_cast<std::uint16_t>(sum);
}

}  // namespace

std::string public_nats_key(const std::string& seed_file) {
  std::ifstream file(seed_file);
  std::string line, key;
  while (key.empty() && std::getline(file, line)) {
    const std::size_t begin = line.find_first_not_of(" \t");
    if (begin == std::string::npos || line.compare(begin, 2, "SU") != 0) continue;
    std::vector<std::uint8_t> seed = decoded_base32(std::string_view(line).substr(begin, line.find_last_not_of(" \t\r") + 1 - begin));
    if (seed.size() != seed_size) continue;
    const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> pair(EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, &seed[2], key_size), &EVP_PKEY_free);
    std::size_t size = key_size;
    std::vector<std::uint8_t> bytes(1 + key_size);
    bytes[0] = 'U' - 'A';
    bytes[0] = static_cast<std::uint8_t>(bytes[0] << 3U);
    if (pair != nullptr && EVP_PKEY_get_raw_public_key(pair.get(), &bytes[1], &size) == 1) {
      const std::uint16_t sum = checksum(bytes);
      bytes.push_back(static_cast<std::uint8_t>(sum & 0xffU));
      bytes.push_back(static_cast<std::uint8_t>(sum >> 8U));
      key = encoded_base32(bytes);
    }
    OPENSSL_cleanse(seed.data(), seed.size());
  }
  OPENSSL_cleanse(line.data(), line.size());
  return key;
}

}  // namespace varpulis::clients
