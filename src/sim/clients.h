#pragma once
// Those who send events. Each request has a key, and is sent again until it is acknowledged or refused.
#include "hosting/forwarded_request.h"
#include "sim/coordinator_process.h"

namespace varpulis::sim {

class Clients {
 public:
  static constexpr const char* machine = "clients";

  /// Moments are true times.
  struct Sent {
    std::int64_t at = 0;
    std::optional<std::int64_t> acknowledged_at = {};
    bool is_refused = false;            // with a 4xx status at the first attempt
    bool has_malformed_record = false;  // in its request
  };
  struct Series {
    std::string program;
    std::size_t requests = 1;
    std::int64_t gap = ns_per_ms;  // between two of them, at most
    std::string worker = {};       // that is asked first, by a client that believes the program to be there
  };

  explicit Clients(Site& site)
      : site_(site), process_(site.world, machine), connections_(site, process_), gateway_(site, process_) {}

  /// One more client begins to send.
  void send(Series series);
  /// On a fiber of process(): retries until the request is acknowledged. False: the process has ended.
  [[nodiscard]] bool deliver(const std::string& program, const hosting::ForwardedRequest& request,
                             std::int64_t timeout = Network::default_timeout);
  [[nodiscard]] bool are_done() const { return sending_ == 0; }
  [[nodiscard]] Process& process() { return process_; }
  /// By the numbers of the events.
  [[nodiscard]] const std::map<std::int64_t, Sent>& sent_to(const std::string& program) { return sent_[program]; }

 private:
  void send_one(const Series& series);
  [[nodiscard]] bool ask_worker(const Series& series, const hosting::ForwardedRequest& request);
  [[nodiscard]] Result<hosting::Taken> ask_coordinator(const std::string& program,
                                                       const hosting::ForwardedRequest& request, std::int64_t timeout);

  Site& site_;
  Process process_;
  Connections connections_;
  Gateway gateway_;
  std::size_t sending_ = 0;
  std::int64_t events_ = 0;
  std::map<std::string, std::map<std::int64_t, Sent>> sent_;
};

}  // namespace varpulis::sim
