#include "apps/varpulis/manual/routes_reference.h"

#include "apps/varpulis/cli/version.h"
#include "server/openapi.h"

namespace varpulis::app {

Result<std::string> routes_reference() { return server::routes_page(); }

Result<std::string> openapi_reference() { return server::openapi(version(), true) + "\n"; }

}  // namespace varpulis::app
