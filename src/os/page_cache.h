#pragma once
#include <cstdint>

#include "os/file.h"

namespace varpulis::os {

/// A hint that the first `size` bytes of the file are synced and will not be read soon.
void drop_cached_pages(const File& file, std::uint64_t size);

}  // namespace varpulis::os
