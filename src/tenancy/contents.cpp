#include "tenancy/contents.h"

namespace varpulis::tenancy {
namespace {

struct Taker {
  Contents& to;

  void operator()(const std::shared_ptr<const Tenant>& tenant) { to.tenants.put(tenant); }
  void operator()(const std::shared_ptr<const StoredKey>& key) {
    to.keys.put(key);
    to.keys_by_hash[key->hash] = key;
  }
  void operator()(const std::shared_ptr<const Program>& program) {
    forget_program_name(program->id);
    to.programs.put(program);
    to.program_names.emplace(program->tenant, program->name, program->id);
  }
  void operator()(const std::shared_ptr<const User>& user) {
    forget_name(user->id);
    to.users.put(user);
    to.user_ids[user->name] = user->id;
  }
  void operator()(const Removed<Tenant>& removed) { to.tenants.remove(removed.id); }
  void operator()(const Removed<StoredKey>& removed) {
    if (const auto key = to.keys.find(removed.id)) to.keys_by_hash.erase(key->hash);
    to.keys.remove(removed.id);
  }
  void operator()(const Removed<Program>& removed) {
    forget_program_name(removed.id);
    to.programs.remove(removed.id);
  }
  void operator()(const Removed<User>& removed) {
    forget_name(removed.id);
    to.users.remove(removed.id);
  }
  void operator()(const NextProgram& next) { to.next_program = next.number; }
  void operator()(const Usage& usage) { to.usage[usage.tenant][usage.month] = usage.events; }
  void operator()(const ForgottenUsage& forgotten) {
    const auto found = to.usage.find(forgotten.tenant);
    if (found == to.usage.end()) return;
    found->second.erase(found->second.begin(), found->second.upper_bound(forgotten.last_month));
    if (found->second.empty()) to.usage.erase(found);
  }
  void operator()(const std::shared_ptr<const Version>& version) {
    auto& versions = to.versions[version->program];
    versions.insert(std::ranges::upper_bound(versions, version->number, {}, &Version::number), version);
  }
  void operator()(const ForgottenVersions& forgotten) {
    const auto found = to.versions.find(forgotten.program);
    if (found == to.versions.end()) return;
    std::erase_if(found->second,
                  [&](const auto& each) { return each->number >= forgotten.first && each->number <= forgotten.last; });
    if (found->second.empty()) to.versions.erase(found);
  }
  template <typename Record>
  void operator()(const std::shared_ptr<const Record>& record) {
    Contents::table_of<Record>(to).put(record);
  }
  template <typename Record>
  void operator()(const Removed<Record>& removed) {
    Contents::table_of<Record>(to).remove(removed.id);
  }

  void forget_program_name(const std::string& id) {
    if (const auto program = to.programs.find(id)) to.program_names.erase({program->tenant, program->name, id});
  }
  void forget_name(const std::string& id) {
    if (const auto user = to.users.find(id)) to.user_ids.erase(user->name);
  }
};

}  // namespace

std::uint64_t Contents::events_of(std::string_view tenant, std::int64_t month) const {
  const auto months = usage.find(tenant);
  if (months == usage.end()) return 0;
  const auto events = months->second.find(month);
  return events == months->second.end() ? 0 : events->second;
}

const std::vector<std::shared_ptr<const Version>>& Contents::versions_of(std::string_view program) const {
  static const std::vector<std::shared_ptr<const Version>> none;
  const auto found = versions.find(program);
  return found == versions.end() ? none : found->second;
}

void Contents::take(const Change& change) { std::visit(Taker{*this}, change); }

}  // namespace varpulis::tenancy
