#include "server/shown_source.h"

#include "sema/secret_places.h"

namespace varpulis::server {

bool sees_secrets(const Call& call, const std::string& program_id) {
  return (call.is_administrator || call.caller.rights.has(tenancy::Right::deploy)) && !tenancy::is_copy(program_id);
}

std::string shown_source(const Services& services, std::string_view source, bool with_secrets) {
  return with_secrets ? std::string(source) : sema::without_secrets(source, services.move_parts.compiler.catalog());
}

}  // namespace varpulis::server
