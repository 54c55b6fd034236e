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
     .summary = "The console: its files, and its page for every other path. They do not count for --rate-limit. 404 "
                "`no_console` where the program was built without it.",
     .gives_type = "text/html",
     .handle = &show_console},
    {.method = "GET",
     .path = "/api/v1/live",
     .pace = Pace::quick,
     .summary = "Server-Sent Events: `event: overview` has the answer of `/api/v1/overview` at once, then at most once "
                "a second while it changes, and once more when it has come to rest. With the id of a `pipeline` "
                "likewise `event: pipeline`, with that of `/api/v1/overview/{id}`.",
     .query = "{pipeline?: text}",
     .gives_type = "text/event-stream",
     .handle = &follow_overview},
};

}  // namespace

std::span<const Route> console_routes() { return console_table; }

}  // namespace varpulis::server::route_tables
