#pragma once
// The workload with an absence rule: its pipeline, its producer, and the alerts that are correct.
#include "sim/clients.h"

namespace varpulis::sim {

/// Places an order every few seconds, and pays four of five with the next one. Events carry their time, and after an
/// outage the backlog is sent in order.
class Shop {
 public:
  static constexpr const char* program = "shop";
  static constexpr const char* source = R"(connector O = other()
stream Unpaid = Order as o -> NOT Payment .within(10s) .partition_by(id) .emit(unpaid: o.id) .to(O)
)";

  /// Starts to send. Outlives the fibers of `clients`.
  explicit Shop(Clients& clients);

  /// Places no further order. Only the idle clock can report the last one, which stays unpaid.
  void close() { is_closing_ = true; }
  [[nodiscard]] bool is_closed() const { return is_closed_; }
  /// The rows of an undisturbed server, once the shop is closed.
  [[nodiscard]] std::vector<std::string> expected_rows() const;

 private:
  void send_orders(Clients& clients);

  std::int64_t orders_ = 0;
  bool is_closing_ = false, is_closed_ = false;
};

}  // namespace varpulis::sim
