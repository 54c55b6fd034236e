#pragma once
// The overview as Server-Sent Events, for pages that stay open.
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/mutex.h"
#include "base/time.h"
#include "server/call.h"

namespace varpulis::server {

class Services;

/// Looks at the pipelines of a tenant once for all its listeners, and only while it has any. Any thread.
class LiveOverviews {
 public:
  static constexpr std::int64_t interval_ns = ns_per_s;
  static constexpr std::int64_t silence_ns_max = 5 * ns_per_s;  // the console reports stale data after 15 s

  /// `services` has this, and is drained before it ends.
  explicit LiveOverviews(Services& services) : services_(services) {}

  /// Begins the answer. `program` is the id of one that it is also told of, or empty. On the network thread.
  void join(const CallPtr& call, std::string program);
  /// Begins what is due, and does not wait for it.
  void look_after();

 private:
  /// What a listener has got of one kind of event.
  struct Told {
    std::size_t mark = 0;
    bool is_at_rest = false;
  };
  /// Of the one thread that works for its tenant at a time.
  struct Listener {
    CallPtr call;
    std::string program;
    Told of_tenant = {}, of_program = {};
    std::optional<std::int64_t> served_at = {};  // none: it has just come
    std::int64_t sent_at = 0;
  };
  struct Audience {
    std::map<std::uint64_t, std::shared_ptr<Listener>> listeners;  // by the number of the call
    std::int64_t due_at = 0;
    bool has_newcomer = false, is_busy = false;
  };
  struct Message;

  void leave(const Call& call);
  void begin_if_due(const std::string& tenant, Audience& audience) VARPULIS_REQUIRES(mutex_);
  void serve(const std::string& tenant, const std::vector<std::shared_ptr<Listener>>& listeners, std::int64_t now);
  /// False: there is nothing new in it.
  static bool tell(const Listener& listener, Told& told, const Message& message);

  Services& services_;
  Mutex mutex_;
  std::map<std::string, Audience, std::less<>> audiences_ VARPULIS_GUARDED_BY(mutex_);  // by tenant
};

}  // namespace varpulis::server
