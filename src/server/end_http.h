#pragma once
#include <memory>

#include "net/http_server.h"

namespace varpulis::server {

/// In place of reset(), which would leave a null pointer to the handler while requests still reach it.
inline void end_http(std::unique_ptr<net::HttpServer>& http) {
  http.get_deleter()(http.get());
  static_cast<void>(http.release());  // NOLINT(bugprone-unused-return-value)
}

}  // namespace varpulis::server
