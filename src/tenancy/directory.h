#pragma once
// The tenants of a server, with their keys, programs and users.
//
// Everything is in memory for readers, and in a file for the next start. A record given to a caller stays as it was,
// whatever changes later.
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "tenancy/command.h"
#include "tenancy/contents.h"
#include "tenancy/make_command.h"
#include "tenancy/tiers.h"

namespace varpulis::tenancy {

class Store;

/// Any thread may call everything. Readers never wait for the disk, and see a change only once it is written.
class Directory {
 public:
  /// Opens the file, or makes it in a folder that is there; no other process can open it while the directory lives. An
  /// empty path: in memory alone.
  /// Errors: `unavailable` where another process has it, `version_mismatch` where a newer release has written it, `invalid_data` for damage.
  [[nodiscard]] static Result<std::unique_ptr<Directory>> open(const std::string& path);
  [[nodiscard]] static Result<std::unique_ptr<Directory>> open(std::unique_ptr<Store> store);
  /// An empty copy of another node's directory. It rejects commands, and changes only through update_replica().
  [[nodiscard]] static std::unique_ptr<Directory> open_replica();
  /// After all commands that wait.
  ~Directory();
  Directory(const Directory&) = delete;
  Directory& operator=(const Directory&) = delete;

  /// The key's caller. None for unknown, expired or revoked keys, and those of a tenant that is not open
  /// (Tenant::is_open).
  [[nodiscard]] std::optional<Caller> caller_of(std::string_view key, std::int64_t now) const;

  // Null: there is none. Lists are ordered by creation, then id. That of tenants is without `administration`.
  [[nodiscard]] std::shared_ptr<const Tenant> tenant(std::string_view id) const;
  [[nodiscard]] std::vector<std::shared_ptr<const Tenant>> tenants() const;
  [[nodiscard]] std::shared_ptr<const Key> key(std::string_view id) const;
  [[nodiscard]] std::shared_ptr<const Key> key_with_hash(const std::string& hash) const;
  [[nodiscard]] std::vector<std::shared_ptr<const Key>> keys(std::string_view tenant) const;
  [[nodiscard]] std::shared_ptr<const Program> program(std::string_view id) const;
  /// An empty tenant: of all. Tasks are not listed.
  [[nodiscard]] std::vector<std::shared_ptr<const Program>> programs(std::string_view tenant) const;
  /// The tasks of a pipeline that is partitioned by its source, ordered by index.
  [[nodiscard]] std::vector<std::shared_ptr<const Program>> source_tasks(std::string_view pipeline) const;
  /// Cost: that of finding one by its id.
  [[nodiscard]] std::vector<std::shared_ptr<const Program>> programs_named(const std::string& tenant,
                                                                           const std::string& name) const;
  /// The last ten of a program, the oldest first; the last one is the text that it has now.
  [[nodiscard]] std::vector<Version> versions(std::string_view program) const;
  [[nodiscard]] std::shared_ptr<const Move> move(std::string_view id) const;
  /// An empty tenant: of all.
  [[nodiscard]] std::vector<std::shared_ptr<const Move>> moves(std::string_view tenant) const;
  /// The newest move by which a program of this id or name has left. Cost: the number of the tenant's moves.
  [[nodiscard]] std::shared_ptr<const Move> departure(std::string_view tenant, std::string_view program) const;
  /// An empty tenant: the users of the server as a whole.
  [[nodiscard]] Account account(std::string_view tenant) const;
  [[nodiscard]] std::shared_ptr<const User> user(std::string_view id) const;
  [[nodiscard]] std::shared_ptr<const User> user_named(std::string_view name) const;
  /// An empty tenant: those of the server as a whole.
  [[nodiscard]] std::vector<std::shared_ptr<const User>> users(std::string_view tenant) const;

  /// All of it at one moment, for what has no function here. `look` is brief, and does not call the directory.
  void read(const std::function<void(const Contents& contents)>& look) const;

  /// Events that a tenant took in during a month, counted from January 1970, as far as they were saved (meter.h).
  [[nodiscard]] std::uint64_t events_of(std::string_view tenant, std::int64_t month) const;

  /// Does all of a command or nothing, in the order of the calls, and returns at once. `done` is called on the thread
  /// of the directory when the change is on disk: readers see it then, and no later one yet. `done` must not wait.
  /// Errors: `not_found`, `already_exists`, `limit_exceeded` (a quota, or a length, which the sentence names),
  /// `invalid_argument`; of the disk: `unavailable` (try again), `io` (nothing changes any more before a new start).
  void apply(Command command, std::function<void(Result<void>)> done);
  /// The same for a thread that may wait for the disk: not that of a program, of the network or of the directory.
  [[nodiscard]] Result<void> apply_and_wait(Command command);
  /// Waits until all commands are answered. Gives how many there have been.
  std::uint64_t drain();

  /// Replaces the observer, which is called for each change while readers are locked out. Null removes it.
  void observe(std::function<void(const Change& change)> observer);
  /// Readers see all of the update or none of it.
  void update_replica(const std::function<void(Contents& contents)>& update);

 private:
  struct State;
  explicit Directory(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace varpulis::tenancy
