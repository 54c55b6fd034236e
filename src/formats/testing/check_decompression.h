#pragma once
// Compares the gzip libraries, for tests and fuzzing.
#include "input/gzip_source.h"

namespace varpulis::codec::testing {

struct Gunzipped {
  std::string text, error;
  bool operator==(const Gunzipped&) const = default;
};

/// The input arrives in two reads, the first of which has `split` bytes.
inline Gunzipped gunzip(const std::string& packed, GzipLibrary library, std::size_t split, std::size_t read_bytes) {
  const auto source = gzip_source(prefixed(packed.substr(0, split), memory_source(packed.substr(split))), library);
  std::string text, buffer(read_bytes, '\0');
  for (;;) {
    const Result<std::size_t> count = source->read(buffer.data(), buffer.size());
    if (!count || *count == 0) return {text, count ? std::string() : count.error().message()};
    text.append(buffer, 0, *count);
  }
}

/// Whatever zlib accepts has the same content with the fastest library.
inline bool gzip_libraries_agree(const std::string& packed) {
  const Gunzipped expected = gunzip(packed, GzipLibrary::zlib, 0, 4096);
  return gunzip(packed, fastest_gzip_library(), packed.size() / 2, 4096) == expected || !expected.error.empty();
}

}  // namespace varpulis::codec::testing
