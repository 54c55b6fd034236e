#pragma once
// The files of tables and lookups that are stored in the text of a pipeline (vpl/attached_files.h).
#include <string>
#include <string_view>

#include "server/body.h"
#include "server/tenant_files.h"

namespace varpulis::server {

/// `source` with the member `files` of a request, which replace the tenant's own files at their paths.
[[nodiscard]] Result<std::string> with_requested_files(std::string source, const Body& body);

/// The text to store for a version: with the files of the version `before` that it still names, and without uploads
/// that yield to a file of the tenant. Errors: the files exceed the limit.
[[nodiscard]] Result<std::string> with_stored_files(std::string_view source, std::string_view before,
                                                    const TenantFiles& files, std::string_view tenant);

}  // namespace varpulis::server
