#pragma once
#include "codec/format.h"
#include "formats/shared/table/random_access_file.h"

namespace varpulis::formats::xlsx {

/// One sheet as CSV with a line for each row. `sheet` is a name or a number from 1; empty: the first visible one.
[[nodiscard]] Result<std::unique_ptr<codec::ByteSource>> sheet_as_csv(const codec::RandomAccessPtr& file,
                                                                      std::string_view sheet,
                                                                      codec::Conversion conversion, std::string& note);
[[nodiscard]] Result<std::vector<std::string>> visible_sheets(const codec::RandomAccessPtr& file);

}  // namespace varpulis::formats::xlsx
