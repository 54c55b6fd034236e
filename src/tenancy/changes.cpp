// What each command does to the contents of a directory. Whatever is decided here follows from the command and the contents alone.
#include <set>

#include "base/code_point.h"
#include "base/display_width.h"
#include "tenancy/contents.h"
#include "tenancy/limits.h"
#include "tenancy/move_changes.h"
#include "tenancy/placement_changes.h"
#include "tenancy/tasks.h"

namespace varpulis::tenancy {
namespace {

using Changes = std::vector<Change>;

Error no_such(std::string_view what, std::string_view id) {
  return {ErrorCode::not_found,
          fmt::format("{} '{}' not found. Hint: check the name or id; it may have been removed", what, id)};
}

/// Ids also name folders.
Result<void> check_id(std::string_view id) {
  const auto is_plain = [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-' || c == '_'; };
  if (!id.empty() && id.size() <= id_bytes_max && std::ranges::all_of(id, is_plain)) return {};
  return Error(ErrorCode::invalid_argument,
               fmt::format("an id must consist of 1 to {} letters, digits, '-' and '_', got '{}'", id_bytes_max,
                           one_line(id.substr(0, 2 * id_bytes_max))));
}

/// One line of characters.
Result<void> check_line(std::string_view what, std::string_view text) {
  if (text.size() > name_bytes_max) {
    return Error(ErrorCode::limit_exceeded,
                 fmt::format("{} is too long: {} bytes, but the limit is {}. Hint: shorten it", what, text.size(),
                             name_bytes_max));
  }
  for (std::string_view rest = text; !rest.empty();) {
    const CodePoint point = first_code_point(rest);
    const bool is_control = point.value < 0x20 || (point.value >= 0x7f && point.value < 0xa0);
    if (is_control || (point.value == 0xfffd && point.bytes == 1)) {
      return Error(
          ErrorCode::invalid_argument,
          fmt::format("{} contains a control character or invalid UTF-8. Hint: use only printable characters", what));
    }
    rest.remove_prefix(point.bytes);
  }
  return {};
}

Result<void> check_name(std::string_view what, std::string_view text) {
  if (text.empty()) return Error(ErrorCode::invalid_argument, fmt::format("{} must not be empty", what));
  return check_line(what, text);
}

Result<void> check_text(std::string_view what, std::string_view text, std::size_t bytes_max = text_bytes_max) {
  if (text.size() <= bytes_max) return {};
  return Error(ErrorCode::limit_exceeded, fmt::format("{} is too long: {} bytes, but the limit is {}. Hint: shorten "
                                                      "it; a long program can be split into several pipelines",
                                                      what, text.size(), bytes_max));
}

template <typename Record>
Result<void> check_new(std::string_view what, const std::string& id, const Table<Record>& table) {
  VARPULIS_CHECK(check_id(id));
  if (!table.find(id)) return {};
  return Error(ErrorCode::already_exists,
               fmt::format("{} '{}' already exists. Hint: choose another name, or remove the existing one", what, id));
}

/// Replaces a value by what a command names.
template <typename Value>
void replace(Value& value, const std::optional<Value>& by) {
  if (by) value = *by;
}

/// When a key ended; 0: it has not.
std::int64_t ended_at(const Key& key, std::int64_t now) {
  const std::int64_t expired_at = key.expires_at != 0 && key.expires_at <= now ? key.expires_at : 0;
  if (key.revoked_at == 0 || expired_at == 0) return std::max(key.revoked_at, expired_at);
  return std::min(key.revoked_at, expired_at);
}

bool counts_for_quota(const Program& program) { return !is_copy(program.id) && !is_task(program.id); }

struct Decision {
  const Contents& now;

  Result<Changes> operator()(const AddTenant& command) const {
    const Tenant& tenant = command.tenant;
    VARPULIS_CHECK(check_new_tenant(tenant));
    if (command.key.tenant != tenant.id)
      return Error(ErrorCode::invalid_argument,
                   "the initial API key of the new tenant belongs to another "
                   "tenant. Hint: report this as a bug");
    VARPULIS_CHECK(check_key(command.key, command.key_hash));
    return Changes{std::make_shared<const Tenant>(tenant), std::make_shared<const StoredKey>(command.key, command.key_hash)};
  }

  Result<Changes> operator()(const ChangeTenant& command) const {
    const auto old = now.tenants.find(command.id);
    if (!old) return no_such("tenant", command.id);
    Tenant tenant = *old;
    replace(tenant.name, command.name);
    if (tenant.name != old->name && (tenant.name == own_tenant_name || old->name == own_tenant_name)) return own_name_is_taken();
    replace(tenant.tier, command.tier);
    replace(tenant.quota, command.quota);
    replace(tenant.state, command.state);
    replace(tenant.trial_ends_at, command.trial_ends_at);
    VARPULIS_CHECK(check_tenant(tenant));
    Changes changes{std::make_shared<const Tenant>(std::move(tenant))};
    for (const auto& part : sub_tenants_of(command.id)) {
      Tenant changed = *part;
      replace(changed.tier, command.tier);
      replace(changed.quota, command.quota);
      replace(changed.state, command.state);
      replace(changed.trial_ends_at, command.trial_ends_at);
      if (changed != *part) changes.emplace_back(std::make_shared<const Tenant>(std::move(changed)));
    }
    return changes;
  }

  Result<Changes> operator()(const RemoveTenant& command) const {
    if (!now.tenants.find(command.id)) return no_such("tenant", command.id);
    Changes changes;
    for (const auto& part : sub_tenants_of(command.id)) remove_all_of(part->id, changes);
    remove_all_of(command.id, changes);
    return changes;
  }

  Result<Changes> operator()(const AddKey& command) const {
    const Key& key = command.key;
    if (!now.tenants.find(key.tenant)) return no_such("tenant", key.tenant);
    VARPULIS_CHECK(check_key(key, command.hash));
    Changes changes;
    const auto& others = now.keys.of(key.tenant);
    if (others.size() >= keys_max) {
      const Key* first = nullptr;
      for (const auto& other : others) {
        const std::int64_t ended = ended_at(*other, key.created_at);
        if (ended != 0 && (first == nullptr || ended < ended_at(*first, key.created_at))) first = other.get();
      }
      if (first == nullptr) {
        return Error(ErrorCode::limit_exceeded,
                     fmt::format("the tenant has reached its limit of {} active API keys. Hint: revoke one", keys_max));
      }
      changes.emplace_back(Removed<StoredKey>{first->id});
    }
    changes.emplace_back(std::make_shared<const StoredKey>(key, command.hash));
    return changes;
  }

  Result<Changes> operator()(const RevokeKey& command) const {
    const auto old = now.keys.find(command.id);
    if (!old) return no_such("key", command.id);
    if (old->revoked_at != 0) return Changes{};
    StoredKey key = *old;
    key.revoked_at = command.revoked_at;
    return Changes{std::make_shared<const StoredKey>(std::move(key))};
  }

  Result<Changes> operator()(const AddProgram& command) const {
    VARPULIS_TRY(Program program, admitted(command.program));
    const std::uint32_t tasks = program.partitioning.stateful_tasks();
    Changes changes{std::make_shared<const Program>(program), NextProgram{now.next_program + 1 + tasks}};
    for (std::uint32_t i = 0; i < tasks; ++i) changes.emplace_back(task_record(program, i, program.number + 1 + i));
    return changes;
  }

  Result<Changes> operator()(const ChangeProgram& command) const {
    const auto old = now.programs.find(command.id);
    if (!old) return no_such("pipeline", command.id);
    Program program = *old;
    program.changed_at = command.changed_at;
    replace(program.name, command.name);
    replace(program.source, command.source);
    replace(program.is_stopped, command.is_stopped);
    replace(program.reason, command.reason);
    replace(program.awaits_backfill, command.awaits_backfill);
    replace(program.partitioning, command.partitioning);
    VARPULIS_CHECK(check_partitioning_change(*old, program.partitioning));
    VARPULIS_CHECK(check_program(program));
    Changes changes = program.source == old->source ? Changes() : version_changes(*old, program);
    changes.emplace_back(std::make_shared<const Program>(program));
    update_tasks(program, now, changes);
    return changes;
  }

  Result<Changes> operator()(const RemoveProgram& command) const {
    const auto program = now.programs.find(command.id);
    if (!program) return no_such("pipeline", command.id);
    Changes changes{Removed<Program>{command.id}, ForgottenVersions{.program = command.id}};
    remove_tasks(*program, now, changes);
    for (const auto& move : now.moves.of(program->tenant)) {
      if (move->program.id == command.id && move->is_arrival()) changes.emplace_back(Removed<Move>{move->id});
    }
    return changes;
  }

  Result<Changes> operator()(const AddDeparture& command) const {
    VARPULIS_CHECK(check_new("move", command.move.id, now.moves));
    VARPULIS_CHECK(check_line("the URL of the peer server", command.move.target));
    return departure_changes(command.move, now);
  }

  Result<Changes> operator()(const AddArrival& command) const {
    VARPULIS_CHECK(check_new("move", command.move.id, now.moves));
    VARPULIS_CHECK(check_line("the URL of the peer server", command.move.target));
    if (command.versions.size() > versions_kept)
      return Error(ErrorCode::invalid_argument,
                   fmt::format("the incoming pipeline has {} versions, but the limit is {}. Hint: start the move "
                               "again, with both servers on the same release",
                               command.versions.size(), versions_kept));
    for (const Version& version : command.versions)
      VARPULIS_CHECK(check_text("a program version", version.source, source_bytes_max));
    Move move = command.move;
    VARPULIS_TRY(move.program, admitted(move.program));
    return arrival_changes(std::move(move), command.versions, now);
  }

  Result<Changes> operator()(const ChangeMove& command) const { return move_changes(command, now); }
  Result<Changes> operator()(const RemoveMove& command) const { return move_changes(command, now); }

  Result<Changes> operator()(const AddAccount& command) const {
    const Account& account = command.account;
    const std::string id = account.tenant ? account.tenant->id : std::string();
    Changes changes;
    if (account.tenant && !now.tenants.find(id)) {
      VARPULIS_CHECK(check_new_tenant(*account.tenant));
      changes.emplace_back(std::make_shared<const Tenant>(*account.tenant));
    }
    for (const StoredKey& key : account.keys) {
      if (account.tenant && key.tenant == id && check_key(key, key.hash))
        changes.emplace_back(std::make_shared<const StoredKey>(key));
    }
    for (const User& user : account.users) {
      if (user.tenant == id && check_new("user", user.id, now.users) && check_user(user))
        changes.emplace_back(std::make_shared<const User>(user));
    }
    for (const Usage& usage : account.usage) {
      if (account.tenant && usage.tenant == id && usage.events > now.events_of(id, usage.month))
        changes.emplace_back(usage);
    }
    return changes;
  }

  Result<Changes> operator()(const AddUser& command) const {
    const User& user = command.user;
    if (!user.tenant.empty() && !now.tenants.find(user.tenant)) return no_such("tenant", user.tenant);
    VARPULIS_CHECK(check_new("user", user.id, now.users));
    VARPULIS_CHECK(check_user(user));
    if (now.users.of(user.tenant).size() >= users_max) {
      return Error(ErrorCode::limit_exceeded,
                   fmt::format("the tenant has reached its limit of {} users. Hint: remove one", users_max));
    }
    return Changes{std::make_shared<const User>(user)};
  }

  Result<Changes> operator()(const ChangeUser& command) const {
    const auto old = now.users.find(command.id);
    if (!old) return no_such("user", command.id);
    User user = *old;
    replace(user.name, command.name);
    replace(user.email, command.email);
    replace(user.password_hash, command.password_hash);
    replace(user.role, command.role);
    replace(user.is_disabled, command.is_disabled);
    VARPULIS_CHECK(check_user(user));
    return Changes{std::make_shared<const User>(std::move(user))};
  }

  Result<Changes> operator()(const RemoveUser& command) const {
    if (!now.users.find(command.id)) return no_such("user", command.id);
    return Changes{Removed<User>{command.id}};
  }

  Result<Changes> operator()(const AddUsage& command) const {
    std::map<std::string, std::map<std::int64_t, std::uint64_t>> sums;
    for (const Usage& each : command.usage) {
      if (now.tenants.find(each.tenant)) sums[each.tenant][each.month] += each.events;
    }
    Changes changes;
    for (const auto& [tenant, months] : sums) {
      const auto known = now.usage.find(tenant);
      std::set<std::int64_t> kept;
      if (known != now.usage.end()) {
        for (const auto& [month, events] : known->second) kept.insert(month);
      }
      for (const auto& [month, events] : months) {
        changes.emplace_back(Usage{.tenant = tenant, .month = month, .events = now.events_of(tenant, month) + events});
        kept.insert(month);
      }
      if (kept.size() > months_kept) {
        changes.emplace_back(ForgottenUsage{.tenant = tenant, .last_month = *std::prev(kept.end(), months_kept + 1)});
      }
    }
    return changes;
  }

  template <typename Record>
  Result<Changes> operator()(const Put<Record>& command) const {
    Record record = command.record;
    const Table<Record>& table = Contents::table_of<Record>(now);
    const std::shared_ptr<const Record> before = table.find(record.id);
    VARPULIS_CHECK(check(record));
    if (before && command.must_be_new)
      return Error(
          ErrorCode::already_exists,
          fmt::format("'{}' already exists. Hint: choose another name, or remove the existing one", record.id));
    if (!before && command.must_be_there) return no_such("record", record.id);
    if (before) record.created_at = before->created_at;
    if constexpr (requires { record.tenant; }) {
      if (!now.tenants.find(record.tenant)) return no_such("tenant", record.tenant);
      if (!before && table.of(record.tenant).size() >= cluster_records_max)
        return Error(ErrorCode::limit_exceeded,
                     fmt::format("the tenant has reached its limit of {} each for groups, connectors and models. Hint: "
                                 "remove one of the kind that you are adding",
                                 cluster_records_max));
    }
    return Changes{std::make_shared<const Record>(std::move(record))};
  }

  template <typename Record>
  Result<Changes> operator()(const Remove<Record>& command) const {
    if (!Contents::table_of<Record>(now).find(command.id)) return no_such("record", command.id);
    return Changes{Removed<Record>{command.id}};
  }

  Result<Changes> operator()(const Remove<Machine>& command) const { return placement_changes(command, now); }
  Result<Changes> operator()(const DrainMachine& command) const { return placement_changes(command, now); }
  Result<Changes> operator()(const AddPlacement& command) const {
    VARPULIS_CHECK(check_line("the worker affinity", command.affinity));
    return placement_changes(command, now);
  }
  Result<Changes> operator()(const Place& command) const { return placement_changes(command, now); }
  Result<Changes> operator()(const BeginMove& command) const { return placement_changes(command, now); }
  Result<Changes> operator()(const EndMove& command) const { return placement_changes(command, now); }
  Result<Changes> operator()(const Replicate& command) const { return placement_changes(command, now); }
  Result<Changes> operator()(const RemovePlacement& command) const { return placement_changes(command, now); }

 private:
  static Result<void> check(const Machine& machine) {
    std::string id = machine.id;
    std::ranges::replace(id, '.', '-');  // of the names of hosts
    VARPULIS_CHECK(check_id(id));
    VARPULIS_CHECK(check_name("the worker address", machine.address));
    VARPULIS_CHECK(check_line("the worker's label list", machine.labels));
    return check_line("the worker's version and disk id", machine.release + machine.disk);
  }
  static Result<void> check(const Group& group) {
    VARPULIS_CHECK(check_name("the group name", group.name));
    return check_text("the group definition", group.layout);
  }
  static Result<void> check(const Connector& connector) {
    VARPULIS_CHECK(check_id(connector.name));
    return check_text("the connector definition", connector.parameters + connector.description);
  }
  static Result<void> check(const Model& model) {
    VARPULIS_CHECK(check_id(model.name));
    return check_text("the model description", model.format + model.inputs + model.outputs + model.description);
  }

  [[nodiscard]] Result<void> check_new_tenant(const Tenant& tenant) const {
    VARPULIS_CHECK(check_new("tenant", tenant.id, now.tenants));
    VARPULIS_CHECK(check_tenant(tenant));
    if (family_of(tenant.id) != tenant.id) VARPULIS_CHECK(check_family(tenant.id));
    const auto is_own = [](const auto& each) { return each->name == own_tenant_name; };
    if (tenant.name == own_tenant_name && std::ranges::any_of(now.tenants.of({}), is_own)) return own_name_is_taken();
    return {};
  }

  /// A new program, with the next number.
  [[nodiscard]] Result<Program> admitted(Program program) const {
    const auto tenant = now.tenants.find(program.tenant);
    if (!tenant) return no_such("tenant", program.tenant);
    const bool is_new_task = is_task(program.id) && !now.programs.find(program.id);
    VARPULIS_CHECK(is_new_task ? check_source_task(program, now) : check_new("pipeline", program.id, now.programs));
    VARPULIS_CHECK(check_program(program));
    const std::size_t programs = tenant->quota.programs_max == 0 ? 0 : programs_of_family(program.tenant);
    if (tenant->quota.programs_max != 0 && counts_for_quota(program) && programs >= tenant->quota.programs_max) {
      return Error(ErrorCode::limit_exceeded, fmt::format("the tenant has {} pipelines, and its quota allows {}. Hint: "
                                                          "remove one, or ask an administrator for a higher quota",
                                                          programs, tenant->quota.programs_max));
    }
    if (now.next_program + program.partitioning.stateful_tasks() > std::numeric_limits<std::uint32_t>::max()) {
      return Error(
          ErrorCode::limit_exceeded,
          "the server has used up its internal ids for new pipelines. Hint: back up the server and restore into "
          "a new --state-dir");
    }
    program.number = static_cast<std::uint32_t>(now.next_program);
    if (!is_new_task) return program;
    // The pipeline may have been reloaded or paused during the backup.
    return *task_record(*now.program_with_state(pipeline_of(program.id)), *task_index(program.id), program.number);
  }

  /// How many earlier versions to store once `replaced` is one of them. A move sends them in one request.
  [[nodiscard]] std::size_t versions_that_fit(const Program& replaced) const {
    constexpr std::size_t versions_bytes_max = 2 * source_bytes_max;
    const auto& earlier = now.versions_of(replaced.id);
    std::size_t bytes = replaced.source.size();
    for (std::size_t count = 1; count <= earlier.size() && count < versions_kept; ++count) {
      bytes += earlier[earlier.size() - count]->source.size();
      if (bytes > versions_bytes_max) return count;
    }
    return versions_kept;
  }

  /// One more is stored than is shown, so that a version that is taken back has cost no other.
  [[nodiscard]] Changes version_changes(const Program& before, const Program& after) const {
    const auto& earlier = now.versions_of(before.id);
    const std::uint64_t number = earlier.empty() ? 1 : earlier.back()->number + 1;
    if (!earlier.empty() && earlier.back()->source == after.source && earlier.back()->created_at == after.changed_at)
      return {ForgottenVersions{.program = before.id, .first = number - 1}};
    Changes changes{std::make_shared<const Version>(
        Version{.program = before.id, .number = number, .source = before.source, .created_at = before.changed_at})};
    if (const std::uint64_t kept = versions_that_fit(before); number > kept)
      changes.emplace_back(ForgottenVersions{.program = before.id, .last = number - kept});
    return changes;
  }

  [[nodiscard]] std::vector<std::shared_ptr<const Tenant>> sub_tenants_of(std::string_view id) const { return now.tenants.beginning_with(fmt::format("{}{}", id, sub_tenant_mark)); }

  void remove_all_of(const std::string& id, Changes& changes) const {
    for (const auto& key : now.keys.of(id)) changes.emplace_back(Removed<StoredKey>{key->id});
    for (const auto& program : now.programs.of(id)) {
      changes.emplace_back(Removed<Program>{program->id});
      changes.emplace_back(ForgottenVersions{.program = program->id});
    }
    for (const auto& move : now.moves.of(id)) remove_move(*move, changes);
    for (const auto& group : now.groups.of(id)) changes.emplace_back(Removed<Group>{group->id});
    for (const auto& connector : now.connectors.of(id)) changes.emplace_back(Removed<Connector>{connector->id});
    for (const auto& model : now.models.of(id)) changes.emplace_back(Removed<Model>{model->id});
    for (const auto& user : now.users.of(id)) changes.emplace_back(Removed<User>{user->id});
    changes.emplace_back(ForgottenUsage{.tenant = id, .last_month = std::numeric_limits<std::int64_t>::max()});
    changes.emplace_back(Removed<Tenant>{id});
  }

  /// Those that count for the quota, which a tenant and its sub-tenants share.
  [[nodiscard]] std::size_t programs_of_family(std::string_view tenant) const {
    const std::string_view family = family_of(tenant);
    const auto count = [this](std::string_view id) {
      const auto comes = [](const auto& move) {
        return move->state == Move::State::arriving && counts_for_quota(move->program);
      };
      return std::ranges::count_if(now.programs.of(id),
                                   [](const auto& program) { return counts_for_quota(*program); }) +
             std::ranges::count_if(now.moves.of(id), comes);
    };
    auto programs = count(family);
    for (const auto& part : sub_tenants_of(family)) programs += count(part->id);
    return static_cast<std::size_t>(programs);
  }

  [[nodiscard]] Result<void> check_family(std::string_view sub_tenant) const {
    const std::string_view family = family_of(sub_tenant);
    if (!now.tenants.find(family)) return no_such("tenant", family);
    if (sub_tenants_of(family).size() < sub_tenants_max) return {};
    return Error(ErrorCode::limit_exceeded,
                 fmt::format("the tenant has reached its limit of {} sub-tenants. Hint: remove one", sub_tenants_max));
  }

  static Error own_name_is_taken() {
    return {ErrorCode::already_exists, fmt::format("the name '{}' is reserved for the server's own tenant, which "
                                                   "cannot be renamed. Hint: give other tenants a different name",
                                                   own_tenant_name)};
  }

  static Result<void> check_tenant(const Tenant& tenant) {
    VARPULIS_CHECK(check_name("the tenant name", tenant.name));
    return check_line("the tenant tier", tenant.tier);
  }

  Result<void> check_key(const Key& key, const std::string& hash) const {
    constexpr std::size_t hash_digits = 64;
    VARPULIS_CHECK(check_new("key", key.id, now.keys));
    VARPULIS_CHECK(check_line("the key name", key.name));
    VARPULIS_CHECK(check_line("the key prefix", key.prefix));
    if (hash.size() != hash_digits)
      return Error(ErrorCode::invalid_argument,
                   fmt::format("an API key hash must have 64 digits, got {}", hash.size()));
    // Also of one that is revoked: a client still using it must not get in as its new owner.
    if (!now.keys_by_hash.contains(hash)) return {};
    return Error(ErrorCode::already_exists, "this API key is already in use or was revoked. Hint: choose another key");
  }

  static Result<void> check_program(const Program& program) {
    const std::size_t task_suffix = is_task(program.id) ? program.name.rfind('#') : std::string::npos;
    VARPULIS_CHECK(check_name("the pipeline name", program.name.substr(0, task_suffix)));
    VARPULIS_CHECK(check_line("the partition key", program.partitioning.key));
    VARPULIS_CHECK(check_partition_counts(program.partitioning));
    VARPULIS_CHECK(check_text("the program", program.source, source_bytes_max));
    return check_text("the reason why the pipeline stopped", program.reason);
  }

  Result<void> check_user(const User& user) const {
    VARPULIS_CHECK(check_name("the username", user.name));
    VARPULIS_CHECK(check_line("the email address", user.email));
    VARPULIS_CHECK(check_text("the password hash", user.password_hash));
    const auto same_name = now.user_ids.find(user.name);
    if (same_name == now.user_ids.end() || same_name->second == user.id) return {};
    return Error(ErrorCode::already_exists,
                 fmt::format("user '{}' already exists. Hint: choose another name", user.name));
  }
};

}  // namespace

Result<std::vector<Change>> changes_of(const Command& command, const Contents& contents) { return std::visit(Decision{contents}, command); }

}  // namespace varpulis::tenancy
