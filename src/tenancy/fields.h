#pragma once
// The fields of every record, in their stored order. A new field goes last, with a migration of its table.
#include <concepts>
#include <limits>
#include <tuple>

#include <fmt/format.h>

#include "tenancy/command.h"

namespace varpulis::tenancy {

template <typename Given, typename Record>
concept A = std::same_as<std::remove_const_t<Given>, Record>;

auto fields(A<Rights> auto& of) { return std::tie(of.bits); }
auto fields(A<Quota> auto& of) { return std::tie(of.programs_max, of.events_per_second_max, of.streams_max, of.events_per_month_max); }
auto fields(A<Tenant> auto& of) { return std::tie(of.id, of.name, of.tier, of.quota, of.state, of.created_at, of.trial_ends_at); }
auto fields(A<Key> auto& of) {
  return std::tie(of.id, of.tenant, of.name, of.prefix, of.rights, of.created_at, of.expires_at, of.revoked_at);
}
auto fields(A<StoredKey> auto& of) {
  return std::tie(of.id, of.tenant, of.name, of.prefix, of.rights, of.created_at, of.expires_at, of.revoked_at, of.hash);
}
/// Its other members are trailing fields of the Program.
auto fields(A<Partitioning> auto& of) {
  return std::tie(of.count, of.key, of.has_stateful_tasks, of.count_min, of.count_max);
}
auto fields(A<Program> auto& of) {
  return std::tie(of.id, of.tenant, of.name, of.source, of.created_at, of.changed_at, of.number, of.is_stopped, of.reason);
}
auto fields(A<User> auto& of) {
  return std::tie(of.id, of.tenant, of.name, of.email, of.password_hash, of.role, of.created_at, of.is_disabled);
}
auto fields(A<Usage> auto& of) { return std::tie(of.tenant, of.month, of.events); }
auto fields(A<Version> auto& of) { return std::tie(of.program, of.number, of.source, of.created_at); }
auto fields(A<Move> auto& of) {
  return std::tie(of.id, of.tenant, of.created_at, of.generation, of.state, of.target, of.ticket, of.is_trusted,
                  of.program);
}
auto fields(A<Account> auto& of) { return std::tie(of.tenant, of.keys, of.users, of.usage); }
auto fields(A<Machine> auto& of) {
  return std::tie(of.id, of.created_at, of.address, of.disk, of.release, of.labels, of.cores, of.programs_max,
                  of.is_draining);
}
auto fields(A<Placement> auto& of) {
  return std::tie(of.id, of.created_at, of.program, of.owner, of.turn, of.is_replicated, of.has_files, of.affinity,
                  of.machine, of.generation, of.number, of.target, of.target_number);
}
auto fields(A<Group> auto& of) { return std::tie(of.id, of.tenant, of.name, of.created_at, of.layout); }
auto fields(A<Connector> auto& of) {
  return std::tie(of.id, of.tenant, of.name, of.created_at, of.type, of.parameters, of.description);
}
auto fields(A<Model> auto& of) {
  return std::tie(of.id, of.tenant, of.name, of.created_at, of.uploaded_at, of.format, of.inputs, of.outputs,
                  of.description, of.size, of.hash);
}

/// Released formats embed these records without their length, so each format stores later additions after all other
/// fields. There is one tuple for each schema that added some.
auto trailing_fields(A<Program> auto& of) {
  auto& tasks = of.partitioning;
  return std::make_tuple(std::tie(of.partitioning, of.awaits_backfill),
                         std::tie(tasks.is_independent, tasks.is_hashed, tasks.readers, tasks.workers,
                                  tasks.workers_min, tasks.workers_max));
}
auto trailing_fields(A<Placement> auto& of) { return std::make_tuple(std::tie(of.journal_stream)); }
auto trailing_fields(A<Move> auto& of) { return trailing_fields(of.program); }
template <typename Record>
concept HasTrailingFields = requires(Record& record) { trailing_fields(record); };

/// A view of a record whose fields() include the trailing ones.
template <typename Record>
struct Whole {
  Record& record;
};
template <typename Record>
auto fields(Whole<Record> of) {
  if constexpr (HasTrailingFields<Record>)
    return std::apply([&of](auto... added) { return std::tuple_cat(fields(of.record), added...); },
                      trailing_fields(of.record));
  else return fields(of.record);
}

template <typename Record>
concept HasFields = requires(Record& record) { fields(record); };

template <typename Field>
inline constexpr bool is_list = false;
template <typename Element>
inline constexpr bool is_list<std::vector<Element>> = true;

/// The greatest number that a field may have.
template <typename Field>
constexpr std::uint64_t greatest() {
  if constexpr (std::same_as<Field, Tenant::State>) return static_cast<std::uint64_t>(Tenant::State::revoked);
  else if constexpr (std::same_as<Field, User::Role>) return static_cast<std::uint64_t>(User::Role::admin);
  else if constexpr (std::same_as<Field, Move::State>) return static_cast<std::uint64_t>(Move::State::arrived);
  else return std::numeric_limits<Field>::max();
}

/// Hands a field, and all in it, to `to`, which has put() for bool, std::int64_t, std::uint64_t and std::string_view.
template <typename Field, typename To>
void put_field(const Field& field, To& to) {
  if constexpr (HasFields<const Field>) {
    std::apply([&to](const auto&... each) { (put_field(each, to), ...); }, fields(field));
  } else if constexpr (requires { field.has_value(); }) {
    to.put(field.has_value());
    if (field) put_field(*field, to);
  } else if constexpr (is_list<Field>) {
    to.put(std::uint64_t{field.size()});
    for (const auto& each : field) put_field(each, to);
  } else if constexpr (std::same_as<Field, std::string>) {
    to.put(std::string_view(field));
  } else if constexpr (std::same_as<Field, bool> || std::same_as<Field, std::int64_t>) {
    to.put(field);
  } else {
    to.put(static_cast<std::uint64_t>(field));
  }
}

/// The reverse: `from` has get() for references to the same, with a Result<void>.
template <typename Field, typename From>
Result<void> get_field(Field& field, From& from) {
  if constexpr (HasFields<Field>) {
    Result<void> done;
    std::apply([&](auto&... each) { (void)((done = get_field(each, from), done.ok()) && ...); }, fields(field));
    return done;
  } else if constexpr (requires { field.has_value(); }) {
    bool has_value = false;
    VARPULIS_CHECK(from.get(has_value));
    return has_value ? get_field(field.emplace(), from) : Result<void>();
  } else if constexpr (is_list<Field>) {
    std::uint64_t size = 0;
    VARPULIS_CHECK(from.get(size));
    for (; size > 0; --size) VARPULIS_CHECK(get_field(field.emplace_back(), from));
    return {};
  } else if constexpr (std::same_as<Field, bool> || std::same_as<Field, std::int64_t> || std::same_as<Field, std::string>) {
    return from.get(field);
  } else {
    std::uint64_t number = 0;
    VARPULIS_CHECK(from.get(number));
    if (number > greatest<Field>())
      return Error(ErrorCode::invalid_data,
                   fmt::format("corrupt metadata record: value {} is out of range. Hint: start with an empty "
                               "--state-dir and run `varpulis restore`; without a backup, deploy the pipelines again",
                               number));
    field = static_cast<Field>(number);
    return {};
  }
}

}  // namespace varpulis::tenancy
