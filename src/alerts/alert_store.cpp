#include "alerts/alert_store.h"

#include <charconv>

#include "base/hinted_message.h"
#include "base/time.h"
#include "data/fingerprint.h"

namespace varpulis::alerts {
namespace {

AlertStore::Options within_memory(AlertStore::Options options) {
  if (options.folder.empty()) options.bytes_max = std::min(options.bytes_max, AlertStore::memory_bytes_max);
  return options;
}

}  // namespace

AlertStore::AlertStore(const tenancy::Directory& directory, Clock& clock, Options options)
    : directory_(directory),
      clock_(clock),
      options_(within_memory(std::move(options))),
      own_file_(options_.history != nullptr
                    ? nullptr
                    : std::make_unique<AlertFile>(options_.folder, [this](const std::string& text) { tell(text); })),
      file_(own_file_ ? *own_file_ : options_.history->alerts()) {}

std::uint64_t AlertStore::current_version(std::string_view program_id) {
  const std::shared_ptr<const tenancy::Program> program = directory_.program(tenancy::pipeline_of(program_id));
  if (!program) return 0;
  const MutexLock lock(mutex_);
  Version& version = versions_[program->id];
  if (version.program != program) {
    const std::vector<tenancy::Version> all = directory_.versions(program->id);
    version = {.program = program, .number = all.empty() ? 0 : all.back().number};
  }
  return version.number;
}

AlertChange AlertStore::change_that_adds(std::vector<hosting::Alerts> all) {
  AlertChange change = empty_change();
  for (hosting::Alerts& alerts : all) {
    if (const std::optional<std::uint32_t> task = tenancy::task_index(alerts.program)) {
      // Each source task numbers its own events, so fingerprints are unique only within a task.
      for (hosting::Alert& alert : alerts.list) alert.fingerprint += fmt::format("#{}", *task);
      alerts.program.resize(tenancy::pipeline_of(alerts.program).size());
    }
    const std::shared_ptr<const tenancy::Program> program = directory_.program(alerts.program);
    if (!program || options_.days == 0) continue;
    if (alerts.missed > 0) {
      note_loss(program->tenant);
      tell(
          fmt::format("some alerts of pipeline {} are counted but not stored: one step raised more than its memory "
                      "limit allows, or too many matches are buffered after their pattern. Hint: make the rules more "
                      "selective, or increase --max-program-memory",
                      program->name));
    }
    const std::uint64_t version = alerts.version != 0 ? alerts.version : current_version(program->id);
    change.additions.push_back({.tenant = program->tenant, .version = version, .alerts = std::move(alerts)});
  }
  return change;
}

void AlertStore::add(hosting::Alerts alerts) {
  alerts.version = current_version(alerts.program);
  queue_.add(std::move(alerts));
  // After a failure, look_after() retries.
  if (has_write_failed_ || is_write_due_.exchange(true)) return;
  work_.add([this] {
    is_write_due_ = false;
    write(false);
  });
}

Result<void> AlertStore::take(std::vector<hosting::Alerts> all) {
  // A first attempt that the network delayed can arrive after its retry, or after a successor's replay.
  for (hosting::Alerts& alerts : all) alerts.may_be_repeated = true;
  const AlertChange change = change_that_adds(std::move(all));
  Result<void> made = change.additions.empty() ? Result<void>() : make(change);
  if (made && options_.history == nullptr) made = file_.sync();
  note_write(made);
  return made;
}

void AlertStore::note_write(const Result<void>& written) {
  has_write_failed_ = !written;
  if (written) return;
  tell(
      fmt::format("cannot store alerts, so they stay queued, and pipelines pause when their queue is full: {}",
                  with_default_hint(written.error().message(), "check the free space and permissions of --state-dir")));
}

void AlertStore::note_loss(const std::string& tenant) {
  const MutexLock lock(mutex_);
  lost_at_[tenant] = clock_.now();
}

bool AlertStore::is_incomplete(const std::string& tenant) const {
  if (has_write_failed_ || has_sweep_failed_) return true;
  const MutexLock lock(mutex_);
  const auto lost = lost_at_.find(tenant);
  return lost != lost_at_.end() && clock_.now() - lost->second < 15 * ns_per_minute;
}

void AlertStore::tell(std::string text) {
  const MutexLock lock(mutex_);
  trouble_ = std::move(text);
}

Result<void> AlertStore::make(const AlertChange& change) {
  return options_.history == nullptr ? file_.change(change) : options_.history->add(change);
}

void AlertStore::write(bool syncs) {
  const MutexLock writing(writing_);
  if (const Result<void> written = write_queued(syncs); !written) {
    queue_.rewind();
    unsynced_bytes_ = 0;
    note_write(written);
  }
}

Result<void> AlertStore::write_queued(bool syncs) {
  // Well below a pipeline's share of the queue, so that it does not wait for the periodic sync.
  constexpr std::size_t unsynced_bytes_max = std::size_t{4} << 20U;
  std::vector<hosting::Alerts> next = queue_.take(SIZE_MAX);
  for (const hosting::Alerts& alerts : next) unsynced_bytes_ += sizeof alerts + alerts.bytes();
  if (unsynced_bytes_ == 0) return {};
  if (const AlertChange change = change_that_adds(std::move(next)); !change.additions.empty())
    VARPULIS_CHECK(make(change));
  if (!syncs && unsynced_bytes_ < unsynced_bytes_max && !has_write_failed_) return {};
  VARPULIS_CHECK(file_.sync());
  queue_.acknowledge();
  unsynced_bytes_ = 0;
  note_write({});
  return {};
}

/// Afterwards the file has all that was added, unless writes are failing.
Result<void> AlertStore::settle() {
  if (!has_write_failed_) write(false);
  return options_.history == nullptr ? Result<void>() : options_.history->await_alerts();
}

Result<AlertStore::Found> AlertStore::search(const std::string& tenant, const AlertQuery& query) {
  VARPULIS_CHECK(settle());
  return file_.search(tenant, query);
}

Result<std::optional<StoredAlert>> AlertStore::find(const std::string& tenant, std::int64_t number) {
  return read<std::optional<StoredAlert>>([&](AlertTable& table) { return table.find(tenant, number); });
}

Result<void> AlertStore::sweep() {
  const MutexLock lock(editing_);
  AlertChange change = empty_change();
  // With no days nothing is added, and what an earlier run has stored stays.
  if (options_.days > 0) change.stored_since = change.date - (options_.days * 24 * ns_per_hour);
  VARPULIS_CHECK(file_.find_removals(directory_, change));
  if (!retainers_.expired()) {
    change.gone_programs.clear();
    change.removed_silences.clear();
  }
  return change.removes() || change.affects_silences() ? make(change) : Result<void>();
}

std::string AlertStore::look_after() {
  constexpr std::int64_t telling_interval = 60 * ns_per_s;
  if (!is_sweeping_.exchange(true)) {
    work_.add([this] {
      flush();
      const Result<void> swept = sweep(), refreshed = refresh_cache();
      has_sweep_failed_ = !swept || !refreshed;
      if (!swept)
        tell(fmt::format(
            "cannot remove expired alerts: {}",
            with_default_hint(swept.error().message(), "check the free space and permissions of --state-dir")));
      if (!refreshed) tell("cannot read the silences and open alerts: " + refreshed.error().message());
      is_sweeping_ = false;
    });
  }
  const MutexLock lock(mutex_);
  std::erase_if(versions_, [this](const auto& each) { return !directory_.program(each.first); });
  if (trouble_.empty() || (told_at_ && clock_.now() - *told_at_ < telling_interval)) return {};
  told_at_ = clock_.now();
  return std::exchange(trouble_, {});
}

std::string alert_id(std::string_view tenant, std::int64_t number) {
  constexpr std::size_t mark_digits = 8;
  return data::fingerprint(tenant).substr(0, mark_digits) + "-" + std::to_string(number);
}

std::optional<std::int64_t> alert_number(std::string_view tenant, std::string_view id) {
  const std::string_view digits = id.substr(id.rfind('-') + 1);
  std::int64_t number = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), number);
  return alert_id(tenant, number) == id ? std::optional(number) : std::nullopt;
}

}  // namespace varpulis::alerts
