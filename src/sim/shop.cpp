#include "sim/shop.h"

namespace varpulis::sim {
namespace {

constexpr std::int64_t order_interval_s = 4, first_order_s = 1'600'000'000;
/// A producer has to find the leader among frozen coordinators within the grace period of live::InputWatch.
constexpr std::int64_t order_timeout = 2 * ns_per_s;

bool is_paid(std::int64_t order) { return order % 5 != 0; }

std::string shop_event(std::string_view type, std::int64_t order, std::int64_t step) {
  return fmt::format(R"({{"event_type": "{}", "timestamp": {}, "id": {}}})", type,
                     first_order_s + (step * order_interval_s), order);
}

}  // namespace

Shop::Shop(Clients& clients) {
  clients.process().spawn([this, &clients] { send_orders(clients); });
}

void Shop::send_orders(Clients& clients) {
  Process& process = clients.process();
  const std::int64_t begun = process.now();
  while (!is_closing_) {
    const std::int64_t order = ++orders_;
    hosting::ForwardedRequest request{
        .key = fmt::format("order {}", order), .events = {shop_event("Order", order, order)}, .ids = {}};
    if (is_paid(order - 1)) request.events.push_back(shop_event("Payment", order - 1, order));
    if (!clients.deliver(program, request, order_timeout)) return;
    if (!process.wait_until(std::max(process.now(), begun + (order * order_interval_s * ns_per_s)))) return;
  }
  is_closed_ = true;
}

std::vector<std::string> Shop::expected_rows() const {
  std::vector<std::string> rows;
  for (std::int64_t order = 1; order <= orders_; ++order) {
    if (!is_paid(order) || order == orders_) rows.push_back(fmt::format("{{unpaid: {}}}", order));
  }
  return rows;
}

}  // namespace varpulis::sim
