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

std::optional<AlertStore::Waiting> AlertStore::addition_of(hosting::Alerts alerts) {
  if (const std::optional<std::uint32_t> task = tenancy::task_index(alerts.program)) {
    // Each source task numbers its own events, so fingerprints are unique only within a task.
    for (hosting::Alert& alert : alerts.list) alert.fingerprint += fmt::format("#{}", *task);
    alerts.program.resize(tenancy::pipeline_of(alerts.program).size());
  }
  const std::shared_ptr<const tenancy::Program> program = directory_.program(alerts.program);
  if (!program || options_.days == 0) return std::nullopt;
  if (!has_room()) alerts.count_as_missed();
  if (alerts.missed > 0) note_loss(program->tenant);
  if (alerts.missed > 0)
    tell(
        fmt::format("some alerts of pipeline {} are counted but not stored: alerts arrive faster than they can be "
                    "written, or too many matches "
                    "are buffered after their pattern. Hint: make the rules more selective",
                    program->name));
  const MutexLock lock(mutex_);
  Version& version = versions_[program->id];
  if (version.program != program) {
    const std::vector<tenancy::Version> all = directory_.versions(program->id);
    version = {.program = program, .number = all.empty() ? 0 : all.back().number};
  }
  return Waiting{.tenant = program->tenant, .version = version.number, .alerts = std::move(alerts)};
}

void AlertStore::add(hosting::Alerts alerts) {
  std::optional<Waiting> next = addition_of(std::move(alerts));
  if (!next) return;
  waiting_bytes_ += next->alerts.bytes();
  const MutexLock lock(mutex_);
  added_ += next->alerts.count();
  if (waiting_.empty()) {
    work_.add([this] { write(); });
  } else if (hosting::Alerts& last = waiting_.back().alerts;
             last.program == next->alerts.program && last.resolutions.empty() && next->alerts.resolutions.empty() &&
             waiting_.back().version == next->version && last.may_be_repeated == next->alerts.may_be_repeated) {
    last.missed += next->alerts.missed;
    std::ranges::move(next->alerts.list, std::back_inserter(last.list));
    return;
  }
  waiting_.push_back(std::move(*next));
}

Result<void> AlertStore::take(std::vector<hosting::Alerts> all) {
  AlertChange change = empty_change();
  for (hosting::Alerts& alerts : all) {
    // A first attempt that the network delayed can arrive after its retry, or after a successor's replay.
    alerts.may_be_repeated = true;
    if (std::optional<Waiting> next = addition_of(std::move(alerts))) change.additions.push_back(std::move(*next));
  }
  Result<void> made = change.additions.empty() ? Result<void>() : make(change);
  has_take_failed_ = !made;
  if (!made)
    tell(fmt::format("cannot store alerts, so the workers keep them buffered: {}",
                     with_default_hint(made.error().message(), "check the free space and permissions of --state-dir")));
  return made;
}

void AlertStore::note_loss(const std::string& tenant) {
  const MutexLock lock(mutex_);
  lost_at_[tenant] = clock_.now();
}

bool AlertStore::is_incomplete(const std::string& tenant) const {
  if (has_take_failed_ || has_sweep_failed_) return true;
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

void AlertStore::write() {
  const MutexLock writing(writing_);
  AlertChange change = empty_change();
  {
    const MutexLock lock(mutex_);
    change.additions.swap(waiting_);
  }
  if (change.additions.empty()) return;
  for (auto& [tenant, counted] : std::exchange(unwritten_, {}))
    change.additions.push_back({.tenant = tenant, .alerts = std::move(counted)});
  if (const Result<void> written = make(change); !written) {
    tell(fmt::format(
        "cannot store alerts, so they are only counted: {}",
        with_default_hint(written.error().message(), "check the free space and permissions of --state-dir")));
    for (const Waiting& each : change.additions) {
      note_loss(each.tenant);
      hosting::Alerts& counted = unwritten_[each.tenant];
      counted.program = each.alerts.program;
      counted.missed += each.alerts.missed + each.alerts.count();
    }
  }
  for (const Waiting& each : change.additions) waiting_bytes_ -= each.alerts.bytes();
}

bool AlertStore::secure() {
  write();
  if (const Result<void> synced = file_.sync(); !synced)
    tell(fmt::format(
        "cannot sync the latest alerts to disk, so a host crash may lose them: {}",
        with_default_hint(synced.error().message(), "check the free space and permissions of --state-dir")));
  return true;
}

/// Afterwards the file has all that was added.
Result<void> AlertStore::settle() {
  write();
  return options_.history == nullptr ? Result<void>() : options_.history->await_alerts();
}

Result<AlertStore::Found> AlertStore::search(const std::string& tenant, const AlertQuery& query) {
  VARPULIS_CHECK(settle());
  const MutexLock writing(writing_);
  VARPULIS_TRY(Found found, file_.search(tenant, query));
  if (const auto counted = unwritten_.find(tenant); counted != unwritten_.end())
    found.totals.missed += counted->second.missed;
  return found;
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
