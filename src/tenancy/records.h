#pragma once
// What the server knows of its tenants. A record that a reader holds never changes: a change makes a new one. Times are
// ns since 1970, UTC.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace varpulis::tenancy {

/// What a caller may do within its tenant. None implies another.
enum class Right : std::uint8_t { read = 1, inject = 2, deploy = 4, administer = 8 };

struct Rights {
  std::uint8_t bits = 0;

  [[nodiscard]] bool has(Right right) const { return (bits & static_cast<std::uint8_t>(right)) != 0; }
  [[nodiscard]] static constexpr Rights all() { return {15}; }
  /// `read,inject`: words of read, inject, deploy and admin, with commas between them; `*` is all. Errors name the word that is none.
  [[nodiscard]] static Result<Rights> parse(std::string_view text);
  /// As parse() reads it.
  [[nodiscard]] std::string text() const;

  bool operator==(const Rights&) const = default;
};

/// Limits of a tenant. 0: no limit.
struct Quota {
  std::uint64_t programs_max = 0;
  std::uint64_t events_per_second_max = 0;
  std::uint64_t streams_max = 0;  // of one program
  std::uint64_t events_per_month_max = 0;

  bool operator==(const Quota&) const = default;
};

/// A sub-tenant belongs to another tenant, whose id its own begins with: `ID-sub-REST`. It shares the quota of that one, and goes with it.
inline constexpr std::string_view sub_tenant_mark = "-sub-";
/// The tenant to which a tenant belongs; of one that is no sub-tenant itself.
[[nodiscard]] constexpr std::string_view family_of(std::string_view tenant) { return tenant.substr(0, tenant.find(sub_tenant_mark)); }

/// Has programs that run for all tenants, and none of its own: every tenant has a copy of each, whose id begins with
/// `global-`. The id is reserved.
inline constexpr std::string_view administration = "administration", copy_mark = "global-";
[[nodiscard]] constexpr bool is_copy(std::string_view program) { return program.starts_with(copy_mark); }

/// The name of the server's own tenant, by which each start finds it: no other one can take it, and this one keeps it.
inline constexpr std::string_view own_tenant_name = "default";

struct Tenant {
  enum class State : std::uint8_t { active, trial, suspended, revoked };

  std::string id;
  std::string name;  // for people; two tenants may have the same, but for own_tenant_name
  std::string tier;
  Quota quota;
  State state = State::active;
  std::int64_t created_at = 0;
  std::int64_t trial_ends_at = 0;  // of State::trial; 0: never

  /// Whether its keys count and its programs run.
  [[nodiscard]] bool is_open(std::int64_t now) const {
    return state == State::active || (state == State::trial && (trial_ends_at == 0 || now < trial_ends_at));
  }
  bool operator==(const Tenant&) const = default;
};

/// A secret that a program of a tenant shows to the server. The secret itself is nowhere.
struct Key {
  std::string id;
  std::string tenant;
  std::string name;
  std::string prefix;  // the start of a generated key, to tell it from others; empty: a user chose the key
  Rights rights;
  std::int64_t created_at = 0;
  std::int64_t expires_at = 0;  // 0: never
  std::int64_t revoked_at = 0;  // 0: it is not

  bool operator==(const Key&) const = default;
};

/// A key as it is stored.
struct StoredKey : Key {
  std::string hash;
  StoredKey() = default;
  StoredKey(const Key& key, std::string digits) : Key(key), hash(std::move(digits)) {}
  bool operator==(const StoredKey&) const = default;
};

inline constexpr std::uint32_t partitions_max = 64;

/// How a pipeline is divided into tasks.
struct Partitioning {
  std::uint32_t count = 1;
  std::string key = {};                        // empty: the key that the program partitions by
  bool has_stateful_tasks = false;             // source or independent mode; decided at deployment
  std::uint32_t count_min = 0, count_max = 0;  // the bounds of automatic scaling; 0: it is off
  // Of independent mode. Only the numbers of workers can change.
  bool is_independent = false;
  bool is_hashed = false;     // Varpulis divides the input by key; otherwise the producers do
  std::uint32_t readers = 0;  // further tasks, numbered from `count`, that divide the input of connectors
  std::uint32_t workers = 0;  // that the tasks occupy; 0: all
  std::uint32_t workers_min = 0, workers_max = 0;  // the bounds of automatic scaling; 0: it is off

  [[nodiscard]] bool is_automatic() const { return count_max > 0; }
  [[nodiscard]] std::uint32_t stateful_tasks() const { return has_stateful_tasks ? count + readers : 0; }
  bool operator==(const Partitioning&) const = default;
};

/// Task i of pipeline `p` has the id `p#i`. No other id contains `#`.
[[nodiscard]] constexpr bool is_task(std::string_view id) { return id.find('#') != std::string_view::npos; }
/// Returns the id of a pipeline unchanged.
[[nodiscard]] constexpr std::string_view pipeline_of(std::string_view id) { return id.substr(0, id.find('#')); }
/// None if `id` is not that of a task.
[[nodiscard]] std::optional<std::uint32_t> task_index(std::string_view id);

/// A deployed program, or one of its tasks (tasks.h).
struct Program {
  std::string id;
  std::string tenant;
  std::string name;  // two programs may have the same
  std::string source;
  std::int64_t created_at = 0;
  std::int64_t changed_at = 0;
  std::uint32_t number = 0;  // in the journal: from 1, and never that of another program, removed ones included
  bool is_stopped = false;   // it is paused, and no start of the server takes it up
  std::string reason;        // why it could not be started; empty: it could
  Partitioning partitioning = {};
  bool awaits_backfill = false;  // the sources stay closed until a client has sent the history

  bool operator==(const Program&) const = default;
};

/// An earlier text of a program. The one that it has now has the next number, and is in the Program.
struct Version {
  std::string program;
  std::uint64_t number = 0;  // from 1
  std::string source;
  std::int64_t created_at = 0;

  bool operator==(const Version&) const = default;
};

/// A program on its way to another server or from one, as this server knows it. The one that has the program decides.
struct Move {
  enum class State : std::uint8_t {
    leaving,     // the program is still this server's
    called_off,  // and stays so; the other one has yet to hear of it
    moved,       // it is the other one's, which has yet to hear of it
    confirmed,   // which runs it; this one forwards events, and keeps its copy
    released,    // the copy is gone
    arriving,    // its state comes, from a server or a backup, and it must not run
    arrived,     // it is this server's, or was; the other one may forward events
  };

  std::string id;  // hash_of() the ticket
  std::string tenant;
  std::int64_t created_at = 0;
  std::uint64_t generation = 0;  // one more with each attempt to move the program
  State state = State::leaving;
  // Of a move between servers.
  std::string target = {};  // the address of the other server
  std::string ticket = {};  // by which the two know each other; it opens this move and nothing else
  bool is_trusted = false;  // the operator has named the address, so it may be any
  Program program = {};     // without its source once there is no state for it

  [[nodiscard]] bool is_arrival() const { return state >= State::arriving; }
  /// Events for the program belong to the target.
  [[nodiscard]] bool has_left() const { return state >= State::moved && state <= State::released; }
  /// The worker has a state under the id and number of `program`, which the directory has no Program for.
  [[nodiscard]] bool has_state() const {
    return state == State::moved || state == State::confirmed || state == State::arriving;
  }
  bool operator==(const Move&) const = default;
};

/// An account for sign-in.
struct User {
  enum class Role : std::uint8_t { viewer, operator_, admin };

  std::string id;
  std::string tenant;  // empty: of the server as a whole
  std::string name;    // unique
  std::string email;
  std::string password_hash;  // empty: no password opens the account
  Role role = Role::viewer;
  std::int64_t created_at = 0;
  bool is_disabled = false;

  bool operator==(const User&) const = default;
};

/// Events that a tenant took in during a month.
struct Usage {
  std::string tenant;
  std::int64_t month = 0;  // by UTC, from January 1970 on
  std::uint64_t events = 0;

  bool operator==(const Usage&) const = default;
};

/// A tenant with all that is its own, but for programs. Without one: the users of the server as a whole.
struct Account {
  std::optional<Tenant> tenant;
  std::vector<StoredKey> keys;
  std::vector<User> users;
  std::vector<Usage> usage;

  bool operator==(const Account&) const = default;
};

/// A client with a valid key, or a signed-in user.
struct Caller {
  std::string key_id;
  std::string tenant;
  std::string name;  // of the key or the user
  Rights rights;
  // Of a signed-in user; empty otherwise.
  std::string user_id = {};
  std::string session_id = {};

  bool operator==(const Caller&) const = default;
};

/// As the interfaces write them: `active`, `trial`, `suspended`, `revoked`; `viewer`, `operator`, `admin`.
[[nodiscard]] std::string_view name(Tenant::State state);
[[nodiscard]] std::string_view name(User::Role role);
/// As the enumerators.
[[nodiscard]] std::string_view name(Move::State state);
/// The reverse of the first two; no result: there is none of this name. For roles also read, readonly; write, deploy; root, superadmin.
[[nodiscard]] std::optional<Tenant::State> state_named(std::string_view text);
[[nodiscard]] std::optional<User::Role> role_named(std::string_view text);

}  // namespace varpulis::tenancy
