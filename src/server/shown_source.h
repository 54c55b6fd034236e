#pragma once
// The text of a pipeline as a caller sees it. Secrets that stand in it are shown only to callers that may change it,
// since those send the text back.
#include <string>
#include <string_view>

#include "server/services.h"

namespace varpulis::server {

/// The copy of a global pipeline has the secrets of the server's administrator, and no tenant may change it.
[[nodiscard]] bool sees_secrets(const Call& call, const std::string& program_id);

/// Unless `with_secrets`, there is `***` in their place.
[[nodiscard]] std::string shown_source(const Services& services, std::string_view source, bool with_secrets);

/// Sets `source` in a response that is polled, or lists many pipelines. For a program above 1 MiB it is empty, and
/// `source_omitted` identifies the version.
JsonObject& add_listed_source(JsonObject& to, const Services& services, const tenancy::Program& program,
                              bool with_secrets);

}  // namespace varpulis::server
