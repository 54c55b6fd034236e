#pragma once
#include "formats/shared/table/random_access_file.h"

namespace varpulis::formats::xlsx {

/// The bytes of one member of a ZIP archive. Errors: `not_found`; the archive is corrupt; the member expands too much.
[[nodiscard]] Result<std::unique_ptr<codec::ByteSource>> open_zip_member(codec::RandomAccessPtr archive,
                                                                         const std::string& name);

}  // namespace varpulis::formats::xlsx
