#pragma once
// What the server that has a pipeline sends to the one that gets it, beside the pieces of its state.
#include <string>
#include <string_view>
#include <vector>

#include "hosting/forwarded_request.h"
#include "hosting/worker_values.h"
#include "tenancy/records.h"

namespace varpulis::server {

/// Servers send the former paths, which every release understands.
inline constexpr std::string_view ticket_header = "x-move-ticket", arrivals_path = "/api/v1/arrivals",
                                  decision_path = "/api/v1/departures/decision";

/// The first message of a move.
struct Offer {
  std::string release;  // of the source
  std::string source;   // its address, where the target reads the decision
  std::string ticket;   // tenancy::Move::ticket
  std::uint64_t generation = 0;
  tenancy::Program program;
  std::vector<tenancy::Version> versions;  // the earlier ones
  // Where the operator moves the pipeline of a tenant; else it comes to the tenant of the key that is shown.
  std::vector<tenancy::Account> accounts = {};  // that one's last
  std::string own_tenant = {};                  // of the source

  [[nodiscard]] std::string bytes() const;
  /// Errors: also that the source is of a later release than `release`.
  [[nodiscard]] static Result<Offer> of(std::string_view bytes, std::string_view release);
};

using hosting::ForwardedRequest;
void append_request(std::string& message, const ForwardedRequest& request);
[[nodiscard]] Result<std::vector<ForwardedRequest>> requests_of(std::string_view message);

/// The answers to them, in their order.
[[nodiscard]] std::string answers_bytes(const std::vector<Result<hosting::Taken>>& answers);
[[nodiscard]] Result<std::vector<Result<hosting::Taken>>> answers_of(std::string_view bytes);

}  // namespace varpulis::server
