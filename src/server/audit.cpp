#include "server/audit.h"

#include <charconv>

#include "base/display_width.h"
#include "base/hinted_message.h"
#include "base/time.h"
#include "node/history/history.h"

namespace varpulis::server {

Result<void> Audit::keep_in(const std::string& folder) {
  disk_ = journal::system_disk();
  VARPULIS_TRY(log_, tenancy::AuditLog::open(*disk_, folder));
  return {};
}

void Audit::add(tenancy::AuditEntry entry, std::function<void()> done,
                std::function<void(const std::string&)> unshared) {
  entry.at = clock_.date();
  {
    const MutexLock lock(mutex_);
    waiting_.push_back({.entry = std::move(entry), .done = std::move(done), .unshared = std::move(unshared)});
  }
  work_.add([this] { write(); });
}

void Audit::add_denied(tenancy::AuditEntry entry) {
  {
    const MutexLock lock(mutex_);
    if (const std::int64_t minute = clock_.date() / ns_per_minute; minute != minute_) {
      minute_ = minute;
      // Those that were left out are told of with the next entry of their key.
      std::erase_if(denials_, [](const auto& each) { return each.second.left_out == 0; });
      for (auto& [key, denials] : denials_) denials.written = 0;
    }
    const bool has_room = denials_.size() < keys_max || denials_.contains(entry.key_id);
    Denials& denials = denials_[has_room ? entry.key_id : std::string()];
    if (denials.written >= denials_max) {
      ++denials.left_out;
      return;
    }
    ++denials.written;
    if (const std::size_t left_out = std::exchange(denials.left_out, 0); left_out > 0)
      entry.detail += fmt::format("; {} earlier denials were not logged", left_out);
  }
  add(std::move(entry), nullptr);
}

void Audit::write() {
  std::vector<Waiting> waiting;
  Result<void> shared;
  {
    const MutexLock writing(writing_);
    {
      const MutexLock lock(mutex_);
      waiting = std::exchange(waiting_, {});
    }
    if (history_ != nullptr) {
      shared = share(waiting);
    } else {
      for (const Waiting& each : waiting) {
        if (const Result<void> written = write(each.entry); !written) note_loss(1, written.error());
      }
    }
  }
  for (const Waiting& each : waiting) {
    if (!shared && each.unshared) {
      each.unshared(
          fmt::format("the operation may have succeeded, but could not be recorded in the audit log: {}. Hint: check "
                      "the result before you retry",
                      without_hint(shared.error().message())));
    } else if (each.done) {
      each.done();
    }
  }
}

Result<void> Audit::share(const std::vector<Waiting>& waiting) {
  if (waiting.empty()) return {};
  std::vector<tenancy::AuditEntry> entries;
  entries.reserve(waiting.size());
  for (const Waiting& each : waiting) entries.push_back(each.entry);
  Result<void> added = history_->add(entries);
  if (!added) note_loss(entries.size(), added.error());
  return added;
}

void Audit::note_loss(std::size_t entries, const Error& cause) {
  const MutexLock lock(mutex_);
  lost_ += entries;
  trouble_ = cause.message();
}

Result<void> Audit::write(const tenancy::AuditEntry& entry) {
  if (log_) return log_->add(entry);
  recent_.push_back(entry);
  if (recent_.size() <= entries_in_memory_max) return {};
  recent_.pop_front();
  ++forgotten_;
  return {};
}

Result<tenancy::AuditPage> Audit::read(const tenancy::AuditFilter& filter, std::size_t entries_max, std::string_view from) {
  write();
  if (history_ != nullptr) return history_->read_audit(filter, entries_max, from);
  if (log_) return log_->read(filter, entries_max, from);
  const MutexLock writing(writing_);
  return read_memory(filter, entries_max, from);
}

/// The place of a page is the number of the entry before which it ends.
Result<tenancy::AuditPage> Audit::read_memory(const tenancy::AuditFilter& filter, std::size_t entries_max, std::string_view from) const {
  std::uint64_t at = forgotten_ + recent_.size();
  if (!from.empty()) {
    std::uint64_t given = 0;
    const auto [end, failure] = std::from_chars(from.data(), from.data() + from.size(), given);
    if (failure != std::errc() || end != from.data() + from.size()) {
      return Error(ErrorCode::invalid_argument,
                   fmt::format("invalid audit log cursor \"{}\". Hint: pass the `next` value returned with the "
                               "previous page",
                               one_line(from.substr(0, 64))));
    }
    at = std::min(at, given);
  }
  const auto fits = [](std::string_view wanted, std::string_view text) { return wanted.empty() || wanted == text; };
  tenancy::AuditPage page;
  for (; at > forgotten_; --at) {
    if (page.entries.size() >= entries_max) {
      page.next = std::to_string(at);
      return page;
    }
    const tenancy::AuditEntry& entry = recent_[at - forgotten_ - 1];
    if (fits(filter.action, entry.action) && fits(filter.actor, entry.actor) && fits(filter.tenant, entry.tenant)) page.entries.push_back(entry);
  }
  return page;
}

std::string Audit::take_trouble() {
  const MutexLock lock(mutex_);
  const std::uint64_t lost = std::exchange(lost_, 0);
  return lost == 0 ? std::string()
                   : with_default_hint(
                         fmt::format("failed to write {} audit log entries, which are lost: {}", lost, trouble_),
                         "check that the storage of the audit log is writable and has free space");
}

}  // namespace varpulis::server
