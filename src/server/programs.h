#pragma once
// Deploying, changing and removing programs: what is compiled, what is kept, and what runs.
#include <atomic>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "hosting/host.h"
#include "server/work_queue.h"
#include "telemetry/log.h"
#include "tenancy/directory.h"

namespace varpulis::server {

/// A program that was refused, with all that is wrong with it.
struct Mistakes {
  std::string message;           // the errors, for people
  std::string diagnostics = {};  // as JSON
};

class Programs {
 public:
  /// All outlive this.
  Programs(tenancy::Directory& directory, hosting::Host& host, Clock& clock, WorkQueue& work, tenancy::Chance chance);

  /// Starts what ran when the server ended, or when the tenant was closed; an empty one: of all. Errors stop a program, not the server: they are among
  /// the troubles.
  void take_up(const std::string& tenant = {});
  /// Ends what runs of tenants that are closed, or gone.
  void end_closed();
  /// Starts programs again that a write without room has stopped, at growing intervals. Now and then, on one thread, while the disk is not full.
  void retry_after_full_disk();
  /// What went wrong since the last call, a sentence each.
  [[nodiscard]] std::vector<std::string> take_troubles();

  struct Deployed {
    std::shared_ptr<const tenancy::Program> program;  // null: it was not
    std::optional<Mistakes> mistakes;
    std::optional<Error> error;
  };
  /// What is wrong with a program; nothing: all is well. It is not deployed.
  [[nodiscard]] std::optional<Mistakes> mistakes_in(const std::string& tenant, const std::string& name, const std::string& source) const;
  /// `done` is called when it takes events, on any thread.
  void deploy(const std::string& tenant, const std::string& name, const std::string& source, std::function<void(Deployed)> done);
  /// Another version takes over, with all of the state that still has a meaning. One that cannot be opened is refused as by deploy(), and the
  /// version before stays as it is.
  void reload(const tenancy::Program& program, const std::string& source, std::function<void(Deployed)> done) { reload(program, source, nullptr, std::move(done)); }
  /// The same for copies of a program of the administration, whose ids are given; these wait for the answer. A trial is no more than that: unless
  /// the version runs when the call returns, it never does.
  enum class Copying : std::uint8_t { trial, for_good };
  [[nodiscard]] Deployed deploy_copy(tenancy::Program program, Copying copying);
  [[nodiscard]] Deployed reload_copy(const tenancy::Program& program, const std::string& source, Copying copying);
  /// Whether the connectors of a program can be opened, as far as that is known without starting them. The text has no mistakes.
  [[nodiscard]] Result<void> check_connectors(const std::string& tenant, const std::string& name, const std::string& source) const;
  [[nodiscard]] Result<void> remove(const tenancy::Program& program);
  /// With its sub-tenants, its programs, its files and all that the programs have kept.
  [[nodiscard]] Result<void> remove_tenant(const std::string& id);

  /// Why the stored version of a program does not run; empty: it does, or nothing is wrong with it. `running`: what the host has of it, or null.
  [[nodiscard]] static std::string failure_of(const tenancy::Program& program, const hosting::Program* running);

  /// From now on the log has a line when a program is deployed, reloaded, recovered, ended or removed. It outlives the programs. Before take_up().
  void log_to(telemetry::Log& log) { log_ = &log; }
  /// For take_troubles().
  void tell(std::string trouble);

 private:
  [[nodiscard]] Deployed reloaded(const std::string& id) const;
  /// As remove(), of one that never ran.
  [[nodiscard]] Result<void> forget(const tenancy::Program& program);
  /// `is_decided` is set by who comes first: the program, which then takes the version, or the caller, which has waited long enough. May be null.
  void reload(const tenancy::Program& program, const std::string& source, std::shared_ptr<std::atomic<bool>> is_decided, std::function<void(Deployed)> done);
  /// Keeps why a program does not run, for the API; empty: it does.
  void note_reason(const std::string& id, std::string_view reason);
  /// A version of a program that has stopped takes its place.
  void start_anew(const tenancy::Program& program, const std::string& source, std::shared_ptr<const plan::Plan> plan, std::function<void(Deployed)> done);
  struct Compiled {
    std::shared_ptr<const plan::Plan> plan;  // null: it has mistakes
    Mistakes mistakes;
  };
  [[nodiscard]] Compiled compile(const std::string& tenant, const std::string& name, const std::string& source) const;
  [[nodiscard]] Result<void> start_again(const tenancy::Program& program);
  [[nodiscard]] Result<void> check_quota(const std::string& tenant, const plan::Plan& plan) const;

  tenancy::Directory& directory_;
  hosting::Host& host_;
  Clock& clock_;
  WorkQueue& work_;
  tenancy::Chance chance_;
  telemetry::Log* log_ = nullptr;
  std::mutex lives_;  // held by who ends or starts programs that had stopped, or those of whole tenants
  std::mutex mutex_;
  std::vector<std::string> troubles_;
  struct Retry {
    std::int64_t at = 0, pause = 0;
  };
  std::map<std::string, Retry> retries_;  // by id of the program
};

}  // namespace varpulis::server
