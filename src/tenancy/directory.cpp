#include "tenancy/directory.h"

#include <future>
#include <mutex>

#include "base/assert.h"
#include "base/shared_mutex.h"
#include "tenancy/limits.h"
#include "tenancy/tasks.h"
#include "tenancy/writer.h"

namespace varpulis::tenancy {

struct Directory::State {
  mutable SharedMutex guard;  // of `contents`; taken alone only for moments
  Contents contents;
  std::function<void(const Change&)> observer;
  std::optional<Writer> writer;  // none in a replica

  template <typename Read>
  auto read(const Read& read) const {
    const std::shared_lock lock(guard);
    return read(contents);
  }
};

Directory::Directory(std::unique_ptr<State> state) : state_(std::move(state)) {}
// The answers to the last commands may still read the directory, and add commands.
Directory::~Directory() { drain(); }

Result<std::unique_ptr<Directory>> Directory::open(const std::string& path) {
  VARPULIS_TRY(std::unique_ptr<Store> store, open_sqlite_store(path));
  return open(std::move(store));
}

Result<std::unique_ptr<Directory>> Directory::open(std::unique_ptr<Store> store) {
  auto state = std::make_unique<State>();
  VARPULIS_TRY(state->contents, store->read());
  state->writer.emplace(std::move(store), state->contents, [own = state.get()](const std::vector<Change>& changes) {
    const std::unique_lock lock(own->guard);
    for (const Change& change : changes) {
      own->contents.take(change);
      if (own->observer) own->observer(change);
    }
  });
  return std::unique_ptr<Directory>(new Directory(std::move(state)));
}

std::unique_ptr<Directory> Directory::open_replica() {
  return std::unique_ptr<Directory>(new Directory(std::make_unique<State>()));
}

void Directory::observe(std::function<void(const Change& change)> observer) {
  const std::unique_lock lock(state_->guard);
  state_->observer = std::move(observer);
}

void Directory::update_replica(const std::function<void(Contents& contents)>& update) {
  VARPULIS_ASSERT(!state_->writer);
  const std::unique_lock lock(state_->guard);
  update(state_->contents);
}

std::optional<Caller> Directory::caller_of(std::string_view key, std::int64_t now) const {
  const std::string hash = hash_of(key);
  return state_->read([&](const Contents& contents) -> std::optional<Caller> {
    const auto entry = contents.keys_by_hash.find(hash);
    if (entry == contents.keys_by_hash.end()) return std::nullopt;
    const Key& found = *entry->second;
    if (found.revoked_at != 0 || (found.expires_at != 0 && found.expires_at <= now)) return std::nullopt;
    const auto tenant = contents.tenants.find(found.tenant);
    if (!tenant || !tenant->is_open(now)) return std::nullopt;
    return Caller{.key_id = found.id, .tenant = found.tenant, .name = found.name, .rights = found.rights};
  });
}

std::shared_ptr<const Tenant> Directory::tenant(std::string_view id) const {
  return state_->read([id](const Contents& contents) { return contents.tenants.find(id); });
}
std::vector<std::shared_ptr<const Tenant>> Directory::tenants() const {
  std::vector<std::shared_ptr<const Tenant>> tenants = state_->read([](const Contents& contents) { return contents.tenants.of(""); });
  std::erase_if(tenants, [](const auto& tenant) { return tenant->id == administration; });
  return tenants;
}

std::shared_ptr<const Key> Directory::key(std::string_view id) const {
  return state_->read([id](const Contents& contents) { return contents.keys.find(id); });
}
std::shared_ptr<const Key> Directory::key_with_hash(const std::string& hash) const {
  return state_->read([&hash](const Contents& contents) {
    const auto found = contents.keys_by_hash.find(hash);
    return found == contents.keys_by_hash.end() ? nullptr : found->second;
  });
}
std::vector<std::shared_ptr<const Key>> Directory::keys(std::string_view tenant) const {
  return state_->read([tenant](const Contents& contents) {
    const auto& keys = contents.keys.of(tenant);
    return std::vector<std::shared_ptr<const Key>>(keys.begin(), keys.end());
  });
}

std::shared_ptr<const Program> Directory::program(std::string_view id) const {
  return state_->read([id](const Contents& contents) { return contents.programs.find(id); });
}
std::vector<std::shared_ptr<const Program>> Directory::programs(std::string_view tenant) const {
  auto all = state_->read([tenant](const Contents& contents) {
    return tenant.empty() ? contents.programs.all() : contents.programs.of(tenant);
  });
  std::erase_if(all, [](const auto& each) { return is_task(each->id); });
  return all;
}
std::vector<std::shared_ptr<const Program>> Directory::source_tasks(std::string_view pipeline) const {
  return state_->read([pipeline](const Contents& contents) { return tasks_in(contents.programs, pipeline); });
}
std::vector<std::shared_ptr<const Program>> Directory::programs_named(const std::string& tenant,
                                                                      const std::string& name) const {
  std::vector<std::shared_ptr<const Program>> named = state_->read([&](const Contents& contents) {
    std::vector<std::shared_ptr<const Program>> found;
    for (auto at = contents.program_names.lower_bound({tenant, name, {}}); at != contents.program_names.end(); ++at) {
      const auto& [its_tenant, its_name, id] = *at;
      if (its_tenant != tenant || its_name != name) break;
      found.push_back(contents.programs.find(id));
    }
    return found;
  });
  std::ranges::stable_sort(named, {}, &Program::created_at);
  return named;
}

std::vector<Version> Directory::versions(std::string_view program) const {
  return state_->read([program](const Contents& contents) {
    std::vector<Version> all;
    const std::shared_ptr<const Program> now = contents.programs.find(program);
    if (!now) return all;
    const auto& earlier = contents.versions_of(program);
    for (std::size_t i = earlier.size() - std::min(earlier.size(), versions_kept - 1); i < earlier.size(); ++i)
      all.push_back(*earlier[i]);
    all.push_back({.program = now->id,
                   .number = all.empty() ? 1 : all.back().number + 1,
                   .source = now->source,
                   .created_at = now->changed_at});
    return all;
  });
}

std::shared_ptr<const Move> Directory::move(std::string_view id) const {
  return state_->read([id](const Contents& contents) { return contents.moves.find(id); });
}
std::vector<std::shared_ptr<const Move>> Directory::moves(std::string_view tenant) const {
  return state_->read(
      [tenant](const Contents& contents) { return tenant.empty() ? contents.moves.all() : contents.moves.of(tenant); });
}
std::shared_ptr<const Move> Directory::departure(std::string_view tenant, std::string_view program) const {
  return state_->read([&](const Contents& contents) {
    std::shared_ptr<const Move> newest;
    for (const std::shared_ptr<const Move>& each : contents.moves.of(tenant)) {
      if (each->has_left() && (each->program.id == program || each->program.name == program)) newest = each;
    }
    return newest;
  });
}

Account Directory::account(std::string_view tenant) const {
  return state_->read([tenant](const Contents& contents) { return contents.account_of(tenant); });
}

std::shared_ptr<const User> Directory::user(std::string_view id) const {
  return state_->read([id](const Contents& contents) { return contents.users.find(id); });
}
std::shared_ptr<const User> Directory::user_named(std::string_view name) const {
  return state_->read([name](const Contents& contents) {
    const auto found = contents.user_ids.find(name);
    return found == contents.user_ids.end() ? nullptr : contents.users.find(found->second);
  });
}
std::vector<std::shared_ptr<const User>> Directory::users(std::string_view tenant) const {
  return state_->read([tenant](const Contents& contents) { return contents.users.of(tenant); });
}

void Directory::read(const std::function<void(const Contents& contents)>& look) const { state_->read(look); }

std::uint64_t Directory::events_of(std::string_view tenant, std::int64_t month) const {
  return state_->read([&](const Contents& contents) { return contents.events_of(tenant, month); });
}

void Directory::apply(Command command, std::function<void(Result<void>)> done) {
  if (!state_->writer)
    return done(Error(ErrorCode::internal, "a replica of the metadata store is read-only. Hint: report this as a bug"));
  state_->writer->add(std::move(command), std::move(done));
}

Result<void> Directory::apply_and_wait(Command command) {
  VARPULIS_ASSERT(!state_->writer || !state_->writer->is_here());
  const auto answer = std::make_shared<std::promise<Result<void>>>();
  std::future<Result<void>> result = answer->get_future();
  apply(std::move(command), [answer](Result<void> done) { answer->set_value(std::move(done)); });
  return result.get();
}

std::uint64_t Directory::drain() { return state_->writer ? state_->writer->drain() : 0; }

}  // namespace varpulis::tenancy
