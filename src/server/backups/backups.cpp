#include "server/backups/backups.h"

namespace varpulis::server {

Result<std::string> Backups::begin(const std::string& tenant) {
  constexpr std::size_t id_digits = 32;
  const std::string id = parts_.moves.random_secret().substr(0, id_digits);
  const auto session = std::make_shared<Session>();
  const transfer::ArchiveSource source = backup_source(parts_, id);
  parts_.moves.directory.read([&](const tenancy::Contents& records) {
    session->writer = std::make_shared<transfer::ArchiveWriter>(source, records, tenant);
  });
  session->heard_at = parts_.moves.clock.now();
  const MutexLock lock(mutex_);
  if (sessions_.size() >= at_once_max)
    return Error(
        ErrorCode::unavailable,
        fmt::format("{} backups are already in progress, which is the limit. Hint: retry when one has finished",
                    at_once_max));
  sessions_[id] = session;
  return id;
}

void Backups::write_ahead(const std::string& id, Session& session) {
  const auto bytes = std::make_shared<std::promise<Result<std::string>>>();
  session.coming = bytes->get_future();
  work_.add(id, [&server = parts_.moves, writer = session.writer, bytes] {
    if (server.network.ends_soon)
      return bytes->set_value(
          Error(ErrorCode::unavailable, "the server is shutting down. Hint: retry after it has restarted"));
    const std::int64_t deadline = server.clock.now() + ns_per_s;
    bytes->set_value(writer->next([&] { return server.clock.now() < deadline; }));
  });
}

Result<std::string> Backups::read(const std::string& id, std::uint64_t offset) {
  std::shared_ptr<Session> session;
  {
    const MutexLock lock(mutex_);
    if (const auto found = sessions_.find(id); found != sessions_.end()) session = found->second;
  }
  if (!session)
    return Error(ErrorCode::not_found,
                 "no backup with this id is in progress. Hint: start a new backup; a backup expires after a "
                 "minute without requests");
  session->heard_at = parts_.moves.clock.now();
  const MutexLock lock(session->mutex);
  if (offset != session->given) {
    if (offset == session->given - session->last.size()) return session->last;
    return Error(ErrorCode::invalid_argument,
                 fmt::format("wrong `offset` in the backup: expected {}, got {}. Hint: resend from the expected offset",
                             session->given, offset));
  }
  if (!session->coming.valid()) write_ahead(id, *session);
  if (session->coming.wait_for(std::chrono::milliseconds(50)) != std::future_status::ready) return std::string();
  Result<std::string> bytes = session->coming.get();
  if (!bytes) return end(id), bytes;
  if (!bytes->empty()) session->last = *bytes;
  session->given += bytes->size();
  if (!session->writer->has_ended()) write_ahead(id, *session);
  return bytes;
}

bool Backups::end(const std::string& id) {
  const MutexLock lock(mutex_);
  auto found = sessions_.extract(id);
  // Its files are removed there.
  if (found) work_.add(id, [session = std::move(found.mapped())] {});
  return !found.empty();
}

void Backups::look_after() {
  std::vector<std::string> silent;
  {
    const MutexLock lock(mutex_);
    for (const auto& [id, session] : sessions_) {
      if (parts_.moves.clock.now() - session->heard_at > client_patience) silent.push_back(id);
    }
  }
  for (const std::string& id : silent) end(id);
}

void Backups::close() {
  work_.drain();
  const MutexLock lock(mutex_);
  sessions_.clear();
}

}  // namespace varpulis::server
