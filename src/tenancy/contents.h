#pragma once
// What a directory holds, in memory, and what a command changes in it: no disk, no threads.
#include <map>
#include <memory>
#include <set>
#include <tuple>
#include <unordered_map>
#include <variant>
#include <vector>

#include "tenancy/placement_index.h"

namespace varpulis::tenancy {

/// There is no such record any more.
template <typename Record>
struct Removed {
  std::string id;
};

/// The number that the next new program gets.
struct NextProgram {
  std::uint64_t number = 1;
};

/// What was known of a tenant up to this month.
struct ForgottenUsage {
  std::string tenant;
  std::int64_t last_month = 0;
};

/// The versions of a program with these numbers.
struct ForgottenVersions {
  std::string program;
  std::uint64_t first = 0, last = INT64_MAX;
};

/// The smallest step: a record as it is now, or gone.
using Change =
    std::variant<std::shared_ptr<const Tenant>, std::shared_ptr<const StoredKey>, std::shared_ptr<const Program>,
                 std::shared_ptr<const User>, Removed<Tenant>, Removed<StoredKey>, Removed<Program>, Removed<User>,
                 NextProgram, Usage, ForgottenUsage, std::shared_ptr<const Version>, ForgottenVersions,
                 std::shared_ptr<const Move>, Removed<Move>, std::shared_ptr<const Machine>, Removed<Machine>,
                 std::shared_ptr<const Placement>, Removed<Placement>, std::shared_ptr<const Group>, Removed<Group>,
                 std::shared_ptr<const Connector>, Removed<Connector>, std::shared_ptr<const Model>, Removed<Model>>;

struct Contents {
  Table<Tenant> tenants;
  Table<StoredKey> keys;
  Table<Program> programs;
  Table<Program> shuffle_tasks;       // derived from `programs`, and not stored
  std::set<std::string> partitioned;  // the pipelines that have tasks or scale automatically
  Table<User> users;
  Table<Move> moves;
  Table<Machine> machines;
  Table<Placement, PlacementSet> placements;
  Table<Group> groups;
  Table<Connector> connectors;
  Table<Model> models;
  std::map<std::string, std::vector<std::shared_ptr<const Version>>, std::less<>> versions;  // by program, ascending
  std::unordered_map<std::string, std::shared_ptr<const StoredKey>> keys_by_hash;
  std::map<std::string, std::string, std::less<>> user_ids;  // by name
  std::set<std::tuple<std::string, std::string, std::string>> program_names;  // tenant, name, id
  PlacementIndex placed;
  std::uint64_t next_program = 1;

  std::map<std::string, std::map<std::int64_t, std::uint64_t>, std::less<>> usage;  // events by tenant and month

  /// Of the records of moves and of a cluster.
  template <typename Record>
  [[nodiscard]] static auto& table_of(auto& contents) {
    if constexpr (std::same_as<Record, Move>) return contents.moves;
    else if constexpr (std::same_as<Record, Machine>) return contents.machines;
    else if constexpr (std::same_as<Record, Placement>) return contents.placements;
    else if constexpr (std::same_as<Record, Group>) return contents.groups;
    else if constexpr (std::same_as<Record, Connector>) return contents.connectors;
    else return contents.models;
  }
  [[nodiscard]] Account account_of(std::string_view tenant) const;
  [[nodiscard]] std::uint64_t events_of(std::string_view tenant, std::int64_t month) const;
  [[nodiscard]] const std::vector<std::shared_ptr<const Version>>& versions_of(std::string_view program) const;
  /// A deployed pipeline, or a task of either kind. Null if there is none.
  [[nodiscard]] std::shared_ptr<const Program> program_or_task(std::string_view id) const;
  /// The deployed pipeline, or that of a move which has the state. Null: it was removed.
  [[nodiscard]] std::shared_ptr<const Program> program_of(const Placement& placement) const;
  /// The same by the id of the pipeline.
  [[nodiscard]] std::shared_ptr<const Program> program_with_state(std::string_view id) const;
  void take(const Change& change);
};

/// The changes that a command makes, or why it makes none: `not_found`, `already_exists`, `limit_exceeded`, `invalid_argument`.
[[nodiscard]] Result<std::vector<Change>> changes_of(const Command& command, const Contents& contents);

}  // namespace varpulis::tenancy
