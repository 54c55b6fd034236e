// The console, and what keeps its pages up to date.
#include "server/route_tables/route_tables.h"
#include "server/routes/handlers.h"

namespace varpulis::server::route_tables {
namespace {

constexpr Route console_table[] = {
    {.method = "GET",
     .path = console_path,
     .access = Access::open,
     .pace = Pace::quick,
     .summary = "Get a console file, or the console's entry page for any other path. Exempt from --rate-limit. Returns "
                "404 `no_console` in a "
                "build without the console.",
     .gives_type = "text/html",
     .handle = &show_console},
    {.method = "GET",
     .path = "/api/v1/live",
     .pace = Pace::quick,
     .summary = "Stream status updates as Server-Sent Events. `event: overview` carries the response of "
                "`/api/v1/overview`: immediately, at most "
                "once per second while it changes, and one last time when it settles. With a `pipeline` id, `event: "
                "pipeline` does the same for "
                "`/api/v1/overview/{id}`. `event: heartbeat` follows 5 seconds without another event.",
     .query = "{pipeline?: text}",
     .gives_type = "text/event-stream",
     .handle = &follow_overview},
};

}  // namespace

std::span<const Route> console_routes() { return console_table; }

}  // namespace varpulis::server::route_tables
