#include "cluster/etcd/directory_rows.h"

#include "cluster/etcd/etcd_store.h"
#include "state/snapshot.h"
#include "transfer/record_bytes.h"

namespace varpulis::cluster {
namespace {

using tenancy::Change;

template <typename... Records>
struct Kinds {};
using RecordKinds =
    Kinds<tenancy::Tenant, tenancy::StoredKey, tenancy::Program, tenancy::User, tenancy::Version, tenancy::Move,
          tenancy::Machine, tenancy::Placement, tenancy::Group, tenancy::Connector, tenancy::Model, tenancy::Usage>;

constexpr std::string_view next_program_key = "d/next-program";

template <typename Record>
constexpr std::string_view row_prefix() {
  if constexpr (std::same_as<Record, tenancy::Tenant>) return "d/tenants/";
  else if constexpr (std::same_as<Record, tenancy::StoredKey>) return "d/keys/";
  else if constexpr (std::same_as<Record, tenancy::Program>) return "d/programs/";
  else if constexpr (std::same_as<Record, tenancy::User>) return "d/users/";
  else if constexpr (std::same_as<Record, tenancy::Version>) return "d/versions/";
  else if constexpr (std::same_as<Record, tenancy::Move>) return "d/moves/";
  else if constexpr (std::same_as<Record, tenancy::Machine>) return "d/machines/";
  else if constexpr (std::same_as<Record, tenancy::Placement>) return "d/placements/";
  else if constexpr (std::same_as<Record, tenancy::Group>) return "d/groups/";
  else if constexpr (std::same_as<Record, tenancy::Connector>) return "d/connectors/";
  else if constexpr (std::same_as<Record, tenancy::Model>) return "d/models/";
  else return "d/usage/";
}

template <typename Record>
std::string row_key(std::string_view id) {
  return std::string(row_prefix<Record>()).append(id);
}

template <typename Value>
Result<Value> row_value(const KeyValues::Row& row) {
  state::SnapshotReader from(row.value);
  Value value{};
  Result<void> read = tenancy::get_field(value, from);
  if constexpr (tenancy::HasTrailingFields<Value>) {
    if (read) read = transfer::read_trailing(from, value);
  }
  if (read && from.at_end()) return value;
  return Error(
      ErrorCode::invalid_data,
      fmt::format("metadata key {} in etcd is corrupt. Hint: restore a backup into a new cluster with `varpulis "
                  "cluster restore DIR`; without a backup, deploy the pipelines again on a new cluster",
                  row.key));
}

template <typename Record, typename... Others>
Result<Change> record_in(const KeyValues::Row& row, Kinds<Record, Others...> /*kinds*/) {
  if (row.key.starts_with(row_prefix<Record>())) {
    VARPULIS_TRY(Record record, row_value<Record>(row));
    if constexpr (std::same_as<Record, tenancy::Usage>) return Change(std::move(record));
    else return Change(std::make_shared<const Record>(std::move(record)));
  }
  if constexpr (sizeof...(Others) > 0) return record_in(row, Kinds<Others...>());
  else
    return Error(ErrorCode::invalid_data,
                 fmt::format("unexpected key {} in the metadata store in etcd. Hint: check that no other application "
                             "or newer release writes under --etcd-prefix",
                             row.key));
}

/// As the tables of the contents are ordered.
std::pair<std::int64_t, std::string_view> table_order(const Change& change) {
  return std::visit(
      [](const auto& each) -> std::pair<std::int64_t, std::string_view> {
        if constexpr (requires { each->id; }) return {each->created_at, each->id};
        else return {};
      },
      change);
}

}  // namespace

struct RowWriter::Visitor {
  RowWriter& writer;
  RowChanges& rows;

  template <typename Record>
  void operator()(const std::shared_ptr<const Record>& record) const {
    std::string bytes = transfer::record_bytes(*record);
    if constexpr (tenancy::HasTrailingFields<Record>) bytes += transfer::trailing_bytes(*record);
    rows[row_key<Record>(record->id)] = std::move(bytes);
  }
  template <typename Record>
  void operator()(const tenancy::Removed<Record>& removed) const {
    rows[row_key<Record>(removed.id)].reset();
  }
  void operator()(const tenancy::NextProgram& next) const {
    rows[std::string(next_program_key)] = transfer::record_bytes(next.number);
  }
  void operator()(const std::shared_ptr<const tenancy::Version>& version) const {
    put(row_key<tenancy::Version>(version->program), version->number, transfer::record_bytes(*version));
  }
  void operator()(const tenancy::ForgottenVersions& forgotten) const {
    forget(row_key<tenancy::Version>(forgotten.program), forgotten.first, forgotten.last);
  }
  void operator()(const tenancy::Usage& usage) const {
    put(row_key<tenancy::Usage>(usage.tenant), static_cast<std::uint64_t>(usage.month), transfer::record_bytes(usage));
  }
  void operator()(const tenancy::ForgottenUsage& forgotten) const {
    if (forgotten.last_month >= 0)
      forget(row_key<tenancy::Usage>(forgotten.tenant), 0, static_cast<std::uint64_t>(forgotten.last_month));
  }

  void put(const std::string& owner, std::uint64_t number, std::string bytes) const {
    writer.numbers_[owner].insert(number);
    rows[fmt::format("{}/{}", owner, number)] = std::move(bytes);
  }
  void forget(const std::string& owner, std::uint64_t first, std::uint64_t last) const {
    const auto found = writer.numbers_.find(owner);
    if (found == writer.numbers_.end()) return;
    std::erase_if(found->second, [&](std::uint64_t number) {
      const bool is_meant = number >= first && number <= last;
      if (is_meant) rows[fmt::format("{}/{}", owner, number)].reset();
      return is_meant;
    });
    if (found->second.empty()) writer.numbers_.erase(found);
  }
};

RowChanges RowWriter::rows_of(const std::vector<Change>& changes) {
  RowChanges rows;
  for (const Change& change : changes) std::visit(Visitor{.writer = *this, .rows = rows}, change);
  return rows;
}

Result<Change> RowWriter::change_of(const KeyValues::Row& row) {
  if (row.key == next_program_key) {
    VARPULIS_TRY(const std::uint64_t number, row_value<std::uint64_t>(row));
    return Change(tenancy::NextProgram{number});
  }
  VARPULIS_TRY(Change change, record_in(row, RecordKinds()));
  if (const auto* const version = std::get_if<std::shared_ptr<const tenancy::Version>>(&change))
    numbers_[row_key<tenancy::Version>((*version)->program)].insert((*version)->number);
  if (const auto* const usage = std::get_if<tenancy::Usage>(&change))
    numbers_[row_key<tenancy::Usage>(usage->tenant)].insert(static_cast<std::uint64_t>(usage->month));
  return change;
}

tenancy::Contents contents_of(std::vector<Change> changes) {
  // Each record then goes to the end of its table.
  std::ranges::sort(changes, {}, &table_order);
  tenancy::Contents contents;
  for (const Change& change : changes) contents.take(change);
  return contents;
}

std::vector<Change> changes_that_make(const tenancy::Contents& contents) {
  std::vector<Change> changes{tenancy::NextProgram{contents.next_program}};
  const auto add = [&changes](const auto& records) { changes.insert(changes.end(), records.begin(), records.end()); };
  std::apply([&](const auto&... table) { (add(table.all()), ...); },
             std::tie(contents.tenants, contents.keys, contents.programs, contents.users, contents.moves,
                      contents.machines, contents.placements, contents.groups, contents.connectors, contents.models));
  for (const auto& [program, versions] : contents.versions) add(versions);
  for (const auto& [tenant, months] : contents.usage) {
    for (const auto& [month, events] : months)
      changes.emplace_back(tenancy::Usage{.tenant = tenant, .month = month, .events = events});
  }
  return changes;
}

}  // namespace varpulis::cluster
