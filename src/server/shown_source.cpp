#include "server/shown_source.h"

#include "sema/secret_places.h"
#include "vpl/attached_files.h"

namespace varpulis::server {

bool sees_secrets(const Call& call, const std::string& program_id) {
  return (call.is_administrator || call.caller.rights.has(tenancy::Right::deploy)) && !tenancy::is_copy(program_id);
}

std::string shown_source(const Services& services, std::string_view source, bool with_secrets) {
  source = vpl::AttachedFiles(source).program();
  return with_secrets ? std::string(source) : sema::without_secrets(source, services.move_parts.compiler.catalog());
}

JsonObject& add_listed_source(JsonObject& to, const Services& services, const tenancy::Program& program,
                              bool with_secrets) {
  constexpr std::size_t listed_bytes_max = std::size_t{1} << 20U;
  const std::string_view source = vpl::AttachedFiles(program.source).program();
  if (source.size() <= listed_bytes_max) return to.set("source", shown_source(services, source, with_secrets));
  JsonObject omitted;
  omitted.set("bytes", source.size()).set("changed_at", format_time(EventTime{program.changed_at}));
  return to.set("source", std::string_view()).set("source_omitted", omitted);
}

}  // namespace varpulis::server
