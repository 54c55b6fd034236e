#include "apps/varpulis/manual/routes_reference.h"

#include "server/openapi.h"

namespace varpulis::app {

Result<std::string> routes_reference() { return server::routes_page(); }

}  // namespace varpulis::app
