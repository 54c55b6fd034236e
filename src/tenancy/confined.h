#pragma once
#include <string>
#include <string_view>

#include "base/result.h"

namespace varpulis::tenancy {

/// Where a file lies that a program names, which may use files of its folder alone: inside `folder`, behind no symbolic link. The file need not be
/// there. Errors: `permission_denied`, with the same sentence whatever lies at the other place.
///
/// The caller must rule out new links in the folder between this call and the opening of the file.
[[nodiscard]] Result<std::string> confined_path(const std::string& folder, std::string_view path);

}  // namespace varpulis::tenancy
