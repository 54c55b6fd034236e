#pragma once
#include <string>
#include <string_view>

namespace varpulis::codec {

/// The same bytes give the same result: there is no time in it. decompressed() reads them back.
[[nodiscard]] std::string gzip_of(std::string_view bytes);
[[nodiscard]] std::string zstd_of(std::string_view bytes);

}  // namespace varpulis::codec
