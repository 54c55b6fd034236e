#include "sim/clients.h"

#include "sim/worker_process.h"

namespace varpulis::sim {

void Clients::send(Series series) {
  ++sending_;
  process_.spawn([this, series = std::move(series)] {
    for (std::size_t left = series.requests; left > 0 && !process_.is_dead(); --left) {
      send_one(series);
      process_.pause(site_.world.about(series.gap / 4, series.gap));
    }
    --sending_;
  });
}

void Clients::send_one(const Series& series) {
  World& world = site_.world;
  const std::int64_t first = events_ + 1, last = events_ += world.about(1, 3);
  hosting::ForwardedRequest request{.key = fmt::format("request {}", first), .events = {}, .ids = {}};
  for (std::int64_t event = first; event <= last; ++event) {
    request.events.push_back(event_text(event));
    sent_[series.program][event].at = world.timeline().now();
  }
  if (world.one_in(4)) {
    request.events.push_back(malformed_text(last));
    sent_[series.program][last].has_malformed_record = true;
  }
  bool is_taken = ask_worker(series, request);
  if (series.worker.empty()) {
    const Result<hosting::Taken> answer = ask_coordinator(series.program, request, Network::default_timeout);
    is_taken = answer.ok();
    if (!answer && answer.error().code() == ErrorCode::limit_exceeded) {
      world.count("requests refused");
      for (std::int64_t event = first; event <= last; ++event) sent_[series.program][event].is_refused = true;
      return;
    }
  }
  if (!is_taken && !deliver(series.program, request)) return;
  world.trace(machine, "{} has acknowledged {} to {}", series.program, first, last);
  world.count("events acknowledged", request.events.size());
  for (std::int64_t event = first; event <= last; ++event)
    sent_[series.program][event].acknowledged_at = world.timeline().now();
}

bool Clients::deliver(const std::string& program, const hosting::ForwardedRequest& request, std::int64_t timeout) {
  while (!ask_coordinator(program, request, timeout)) {
    site_.world.count("requests sent again");
    if (!process_.wait_until(process_.now() + site_.world.about(200 * ns_per_ms, 2 * ns_per_s))) return false;
  }
  return true;
}

bool Clients::ask_worker(const Series& series, const hosting::ForwardedRequest& request) {
  if (series.worker.empty()) return false;
  const cluster::TakeCall call{.program = series.program, .requests = {request}};
  const auto answer = process_.awaited<cluster::TakeCall::Answer>(
      [&](const auto& done) { connections_.call(site_.workers.at(series.worker)->endpoint(), call, done); });
  return answer && !answer->front().failure;
}

Result<hosting::Taken> Clients::ask_coordinator(const std::string& program, const hosting::ForwardedRequest& request,
                                                std::int64_t timeout) {
  const auto serve = [program, request](Leader& leader, const auto& reply) {
    leader.deliveries().take(program, request, {}, reply);
  };
  return process_.awaited<hosting::Taken>(
      [&](const auto& done) { gateway_.ask<hosting::Taken>(serve, done, timeout); });
}

}  // namespace varpulis::sim
