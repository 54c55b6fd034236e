#pragma once
#include "catalog/catalog.h"
#include "formats/core_formats.h"

namespace varpulis::formats {

/// Adds all but the core formats. Generated from the word list in CMakeLists.txt.
void register_formats(codec::FormatRegistry& registry);

inline void register_formats(catalog::Catalog& catalog) {
  codec::FormatRegistry registry = codec::core_formats();
  register_formats(registry);
  catalog.set_formats(std::move(registry));
}

}  // namespace varpulis::formats
