#include "data/fingerprint.h"

#include "data/xxh3.h"

namespace varpulis::data {

std::string fingerprint(std::string_view bytes) {
  const XXH128_hash_t hash = XXH3_128bits(bytes.data(), bytes.size());
  return fmt::format("{:016x}{:016x}", hash.high64, hash.low64);
}

void append_bytes(std::string& bytes, std::uint64_t number) {
  char encoded[sizeof number];
  for (std::size_t i = 0; i < sizeof number; ++i) encoded[i] = static_cast<char>(number >> 8 * i & 0xff);
  bytes.append(encoded, sizeof encoded);
}

void append_bytes(std::string& bytes, std::string_view text) {
  append_bytes(bytes, std::uint64_t{text.size()});
  bytes.append(text);
}

}  // namespace varpulis::data
