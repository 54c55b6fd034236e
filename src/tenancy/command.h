#pragma once
// Everything that can change in a directory of tenants, as commands. A command holds its time, ids and hashes already,
// so that any process applying the same ones in the same order has the same directory: after a restart, or on another
// machine. make_command.h makes them.
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "tenancy/cluster_records.h"
#include "tenancy/records.h"

namespace varpulis::tenancy {

struct AddTenant {
  Tenant tenant;
  Key key;  // its first one
  std::string key_hash;
};
/// What is not named stays.
struct ChangeTenant {
  std::string id;
  std::optional<std::string> name;
  std::optional<std::string> tier;
  std::optional<Quota> quota;
  std::optional<Tenant::State> state;
  std::optional<std::int64_t> trial_ends_at;
};
/// Keys, programs and users go with it.
struct RemoveTenant {
  std::string id;
};

struct AddKey {
  Key key;
  std::string hash;  // hash_of() the secret
};
/// One that is revoked already keeps its time.
struct RevokeKey {
  std::string id;
  std::int64_t revoked_at = 0;
};

struct AddProgram {
  Program program;  // without number, which the directory gives it
};
/// What is not named stays. Another source is a new version; the one before, with its time, takes the newest one back.
struct ChangeProgram {
  std::string id;
  std::int64_t changed_at = 0;
  std::optional<std::string> name;
  std::optional<std::string> source;
  std::optional<bool> is_stopped;
  std::optional<std::string> reason;
  std::optional<Partitioning> partitioning = {};
  std::optional<bool> awaits_backfill = {};
};
struct RemoveProgram {
  std::string id;
};

struct AddUser {
  User user;
};
/// What is not named stays.
struct ChangeUser {
  std::string id;
  std::optional<std::string> name;
  std::optional<std::string> email;
  std::optional<std::string> password_hash;
  std::optional<User::Role> role;
  std::optional<bool> is_disabled;
};
struct RemoveUser {
  std::string id;
};

/// Adds to what is known. Tenants that are gone are left out.
struct AddUsage {
  std::vector<Usage> usage;
};

/// A program begins to leave.
struct AddDeparture {
  Move move;  // of its program only the id; the directory fills in the rest, and the generation
};
/// A program begins to come. It gets its number, and counts for the quota from now on.
struct AddArrival {
  Move move;
  std::vector<Version> versions;
};
/// Only if the move is in the state `from`, else `unavailable`. The Program goes and comes in the same change: it goes
/// with `moved`; it comes with `arrived`, and with `called_off` after it had gone.
struct ChangeMove {
  std::string id;
  Move::State from = Move::State::leaving, to = Move::State::leaving;
};
/// Likewise.
struct RemoveMove {
  std::string id;
  Move::State from = Move::State::leaving;
};

/// Adds what the directory lacks of an account from elsewhere. What it has stays as it is, so a key stays revoked.
struct AddAccount {
  Account account;
};

/// Adds a Machine, Group, Connector or Model, or replaces the one of its id, whose time of creation stays.
template <typename Record>
struct Put {
  Record record;
  bool must_be_new = false, must_be_there = false;
};
/// Likewise. The programs of a machine wait for another one, and moves to it are called off.
template <typename Record>
struct Remove {
  std::string id;
};
struct DrainMachine {
  std::string id;
  bool is_draining = true;
};

/// It has no machine yet. Also adds the missing placements of the shuffle tasks.
struct AddPlacement {
  std::string program;
  bool is_replicated = false, has_files = false;
  std::string affinity = {};
  bool only_tasks = false;           // does nothing if the pipeline itself has no placement
  std::uint32_t journal_stream = 0;  // an existing placement keeps its own
};
/// Gives it to a machine, or anew to the one that has it, and calls its move off. Like the next two it is refused with
/// `unavailable` unless the placement is as the command says. A state that is not replicated never leaves its machine so.
struct Place {
  std::string id;
  std::uint64_t generation = 0;  // that it has
  std::string machine;
  std::uint64_t above = 0;  // the next generation is higher than this, too
};
struct BeginMove {
  std::string id;
  std::uint64_t generation = 0;
  std::string target;
};
/// The moment of change, or the word on which the source goes on.
struct EndMove {
  std::string id;
  std::uint32_t target_number = 0;
  bool has_moved = false;
};
/// The replicated storage now has its state, written with the generation `above`. It restarts from there.
struct Replicate {
  std::string id;
  std::uint64_t above = 0;
  std::uint32_t journal_stream = 0;
};
struct RemovePlacement {
  std::string id;
};

using Command = std::variant<AddTenant, ChangeTenant, RemoveTenant, AddKey, RevokeKey, AddProgram, ChangeProgram,
                             RemoveProgram, AddUser, ChangeUser, RemoveUser, AddUsage, AddDeparture, AddArrival,
                             ChangeMove, RemoveMove, AddAccount, Put<Machine>, Remove<Machine>, DrainMachine,
                             AddPlacement, Place, BeginMove, EndMove, RemovePlacement, Put<Group>, Remove<Group>,
                             Put<Connector>, Remove<Connector>, Put<Model>, Remove<Model>, Replicate>;

}  // namespace varpulis::tenancy
