#pragma once
// One `varpulis server` or `varpulis coordinator`, from its address to its last checkpoint.
#include <memory>
#include <optional>
#include <string>

#include "alerts/alert_store.h"
#include "apps/varpulis/cli/command_table.h"
#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/server/coordinator_role.h"
#include "apps/varpulis/server/server_parts.h"
#include "apps/varpulis/server/server_settings.h"
#include "base/secret.h"
#include "hosting/host.h"
#include "hosting/local_worker.h"
#include "library/run_clock.h"
#include "net/loop.h"
#include "node/history/history.h"
#include "server/editors.h"
#include "server/server.h"
#include "server/trials.h"
#include "tenancy/directory.h"
#include "tenancy/store.h"

namespace varpulis::app {

/// Errors: everybody could deploy programs, and that was not asked for.
[[nodiscard]] Result<void> check_access(const Invocation& invocation);

/// `varpulis server` without the options of a worker.
[[nodiscard]] Command single_server_command();

class ServerRun {
 public:
  /// Both outlive the run. With `open_role` it is a coordinator.
  ServerRun(const Invocation& invocation, Session& session, CoordinatorRole::Open open_role = nullptr);
  ~ServerRun();
  ServerRun(const ServerRun&) = delete;
  ServerRun& operator=(const ServerRun&) = delete;
  /// Serves until it is stopped, and gives the exit code.
  [[nodiscard]] int go();

  /// As go(), and also ends with the term. Errors: it has not begun to serve.
  [[nodiscard]] Result<int> lead(Term& term);
  /// It has ended since a backup was restored, and has to begin anew.
  [[nodiscard]] bool is_restored() const { return store_ != nullptr && store_->is_replaced(); }

 private:
  [[nodiscard]] int serve();
  [[nodiscard]] bool is_deposed() const { return is_restored() || (term_ && !term_->goes_on()); }
  [[nodiscard]] Result<void> open();
  [[nodiscard]] Result<void> open_directory();
  [[nodiscard]] Result<void> open_history();
  [[nodiscard]] Result<void> open_host(const std::string& folder, catalog::PermissionsPtr permissions);
  [[nodiscard]] Result<void> make_own_tenant();
  [[nodiscard]] Result<void> find_own_key();
  [[nodiscard]] Result<void> let_people_sign_in();
  /// For the operator alone.
  [[nodiscard]] Result<void> open_probes();
  void greet();
  void tell_start();
  [[nodiscard]] bool has_recovered() const;
  void look_after();
  void look_after_programs();
  void renew_settings();
  /// On SIGUSR1.
  void tell_health();
  void drain();
  [[nodiscard]] int close();
  [[noreturn]] void leave_programs();
  void tell(std::string_view text, telemetry::LogLevel level = telemetry::LogLevel::warn);
  /// A program has, by itself.
  void tell_stop(const std::string& id, const Error& cause);

  const Invocation& invocation_;
  Session& session_;
  const CoordinatorRole::Open open_role_;
  const Role role_ = open_role_ ? Role::coordinator : Role::server;
  Secret administrator_key_;
  std::string own_tenant_;
  RunClock clock_;  // for waiting until the server is stopped
  std::atomic<bool> never_ = false;
  RunClock program_clock_;  // for programs, which save their last checkpoints after that
  // Outlive all that speaks through them.
  std::unique_ptr<net::Loop> loop_;
  std::unique_ptr<ServerTelemetry> own_telemetry_;
  ServerTelemetry* telemetry_ = nullptr;
  Term* term_ = nullptr;  // null: it is not one of several coordinators
  std::optional<SettingsWatch> settings_watch_;
  std::atomic<bool>* questioned_ = nullptr;  // null: SIGUSR1 is not watched
  std::unique_ptr<tenancy::Directory> directory_;
  cluster::ReplaceableStore* store_ = nullptr;  // which that owns; null: it is no coordinator, or keeps nothing
  std::unique_ptr<server::Quotas> quotas_;  // which programs ask as long as they run
  std::unique_ptr<node::HistoryTerm> history_;  // null: it is not one of several coordinators
  std::optional<alerts::AlertStore> alerts_;    // which programs use as long as they run
  std::optional<server::TenantFiles> tenant_files_;
  std::optional<server::Compiler> compiler_;
  std::optional<cluster::RouteNetwork> routes_;
  // A coordinator has the last one, and a server the two others.
  std::unique_ptr<hosting::Host> host_;
  std::unique_ptr<hosting::LocalWorker> worker_;
  std::unique_ptr<CoordinatorRole> coordination_;
  std::unique_ptr<server::Services> services_;
  std::unique_ptr<server::SignIn> sign_in_;
  std::optional<server::Trials> trials_;
  std::optional<server::Editors> editors_;
  std::unique_ptr<server::SignInProviders> providers_;
  std::unique_ptr<server::Server> server_, probes_;  // the latter is null without --metrics
};

}  // namespace varpulis::app
