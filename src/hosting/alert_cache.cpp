#include "hosting/alert_cache.h"

#include "data/fingerprint.h"

namespace varpulis::hosting {
namespace {

std::map<std::string, AlertCache::Silences> silences_by_tenant(const std::vector<Silence>& all) {
  std::map<std::string, std::vector<Silence>> lists;
  for (const Silence& each : all) lists[each.tenant].push_back(each);
  std::map<std::string, AlertCache::Silences> shared;
  for (auto& [tenant, list] : lists) shared[tenant] = std::make_shared<const std::vector<Silence>>(std::move(list));
  return shared;
}

}  // namespace

std::string alert_group_id(std::string_view pipeline, std::string_view rule, std::string_view key) {
  std::string identity;
  for (const std::string_view part : {pipeline, rule, key}) data::append_bytes(identity, part);
  return data::fingerprint(identity);
}

AlertViewRequest AlertCache::request() {
  const MutexLock lock(mutex_);
  std::erase_if(followed_, [](const auto& each) { return each.second.followers.expired(); });
  AlertViewRequest known{.silences_version = silences_version_};
  for (const auto& [pipeline, followed] : followed_) known.followed[pipeline] = followed.version;
  return known;
}

void AlertCache::update(const AlertViewRequest& request, AlertView view, std::uint64_t sequence) {
  const MutexLock lock(mutex_);
  server_url_ = std::move(view.server_url);
  silences_version_ = std::move(view.silences_version);
  if (view.silences) silences_ = silences_by_tenant(*view.silences);
  for (auto& [pipeline, followed] : followed_) {
    if (request.followed.contains(pipeline)) followed.snapshot.sequence = sequence;
    const auto sent = view.sent.find(pipeline);
    if (sent == view.sent.end()) continue;
    followed.snapshot.groups =
        std::make_shared<const std::vector<catalog::SentAlertGroup>>(std::move(sent->second.groups));
    followed.version = sent->second.version;
  }
}

AlertCache::Silences AlertCache::silences(const std::string& tenant) const {
  const MutexLock lock(mutex_);
  const auto found = silences_.find(tenant);
  return found == silences_.end() ? nullptr : found->second;
}

std::shared_ptr<const void> AlertCache::follow(const std::string& pipeline) {
  const MutexLock lock(mutex_);
  std::weak_ptr<const void>& followers = followed_[pipeline].followers;
  std::shared_ptr<const void> token = followers.lock();
  if (!token) followers = token = std::make_shared<bool>();
  return token;
}

catalog::AlertSnapshot AlertCache::snapshot(const std::string& pipeline) const {
  const MutexLock lock(mutex_);
  const auto found = followed_.find(pipeline);
  return found == followed_.end() ? catalog::AlertSnapshot() : found->second.snapshot;
}

std::string AlertCache::link(std::string_view pipeline, std::string_view rule, std::string_view key) const {
  const std::string group = alert_group_id(pipeline, rule, key);
  const MutexLock lock(mutex_);
  return server_url_.empty() ? std::string() : server_url_ + "/console/alerts/" + group;
}

}  // namespace varpulis::hosting
