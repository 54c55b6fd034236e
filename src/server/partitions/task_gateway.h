#pragma once
// Sends the events for a pipeline with hashed independent tasks to those tasks, and all other events to their pipeline.
#include <map>

#include "base/clock.h"
#include "hosting/gateway.h"
#include "server/compiler.h"
#include "tenancy/directory.h"

namespace varpulis::hosting {
class TaskInput;
}

namespace varpulis::server {

class TaskGateway final : public hosting::Gateway {
 public:
  /// All arguments outlive it.
  TaskGateway(hosting::Gateway& inner, const tenancy::Directory& directory, const Compiler& compiler, Clock& clock)
      : inner_(inner), directory_(directory), compiler_(compiler), clock_(clock) {}

  /// False: this node cannot compile the program, for example because it lacks a model file.
  [[nodiscard]] bool can_route(const std::shared_ptr<const tenancy::Program>& program);
  /// Advances quiet tasks, and forgets removed pipelines. Call it several times a second.
  void poll();

  [[nodiscard]] std::optional<hosting::Status> status(std::string_view id) const override { return inner_.status(id); }
  [[nodiscard]] hosting::Shortage shortage() const override { return inner_.shortage(); }
  void take(std::string_view id, const std::vector<std::string_view>& events, const live::RequestKeys& keys,
            std::function<void(Result<hosting::Taken>)> done, const hosting::Lend& lend) override;
  [[nodiscard]] hosting::ResultFeed::Subscription follow(std::string_view owner, std::string id,
                                                         hosting::ResultFeed::Listener listener) override {
    return inner_.follow(owner, std::move(id), std::move(listener));
  }

 private:
  using Input = Result<std::shared_ptr<hosting::TaskInput>>;
  struct Entry {
    std::shared_ptr<const tenancy::Program> program;
    Input input;
    std::int64_t opened_at = 0;
  };

  [[nodiscard]] Input input_of(const std::shared_ptr<const tenancy::Program>& program);
  [[nodiscard]] Input open(const tenancy::Program& program) const;

  hosting::Gateway& inner_;
  const tenancy::Directory& directory_;
  const Compiler& compiler_;
  Clock& clock_;
  Mutex mutex_;
  std::map<std::string, Entry> entries_ VARPULIS_GUARDED_BY(mutex_);  // by pipeline
};

}  // namespace varpulis::server
