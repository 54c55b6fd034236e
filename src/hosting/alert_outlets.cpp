#include "hosting/alert_outlets.h"

#include <set>

#include "base/hinted_message.h"
#include "base/time.h"
#include "hosting/alert_queue.h"
#include "hosting/saved_alerts.h"

namespace varpulis::hosting {

void AlertOutlets::add(Alerts alerts) {
  if (withholds_) withheld_.push_back(std::move(alerts));
  else outlet_.add(std::move(alerts));
}

void AlertOutlets::note_checkpoint() {
  withholds_ = false;
  for (Alerts& batch : std::exchange(withheld_, {})) outlet_.add(std::move(batch));
  gate_.await_store(outlet_.queue().added());
}

Result<bool> AlertOutlets::pass_on(bool /*at_once*/) {
  if (failure_) return *failure_;
  VARPULIS_CHECK(gate_.check());
  return true;
}

std::optional<std::int64_t> AlertOutlets::full_until() const {
  constexpr std::int64_t retry_pause = 20 * ns_per_ms;
  return outlet_.queue().has_room(program_) ? std::nullopt : std::optional(clock_.now() + retry_pause);
}

std::vector<live::OutputPlace> AlertOutlets::unsent() {
  state::SnapshotWriter to;
  outlet_.queue().visit_pending(program_, [&to](const Alerts& batch) { save_alerts(batch, to); });
  for (const Alerts& batch : withheld_) save_alerts(batch, to);
  std::vector<live::OutputPlace> places;
  if (to.size() > 0) places.push_back({.sink = std::string(live::stored_alerts_place), .text = to.take()});
  return places;
}

std::vector<live::OutputPlace> AlertOutlets::context() {
  std::string history = gate_.history().save();
  if (history.empty()) return {};
  return {{.sink = std::string(live::silences_place), .text = std::move(history)}};
}

void AlertOutlets::take_up(const std::vector<live::OutputPlace>& places) {
  for (const live::OutputPlace& place : places) {
    Result<void> loaded;
    if (place.sink == live::stored_alerts_place) loaded = requeue(place.text);
    else if (place.sink == live::silences_place) loaded = gate_.history().load(place.text);
    if (loaded) continue;
    failure_ = Error(ErrorCode::invalid_data,
                     fmt::format("the {} in the checkpoint are corrupt: {}. Hint: restore the pipeline from a backup",
                                 place.sink, without_hint(loaded.error().message())));
  }
}

Result<void> AlertOutlets::requeue(std::string_view saved) {
  VARPULIS_TRY(std::vector<Alerts> batches, load_alerts(saved));
  // The queue outlives a paused pipeline. Without this, each pause would double its backlog.
  std::set<std::string, std::less<>> queued;
  outlet_.queue().visit_pending(program_, [&queued](const Alerts& batch) {
    for (const Alert& alert : batch.list) queued.insert(alert.fingerprint);
  });
  for (Alerts& batch : batches) {
    std::erase_if(batch.list, [&queued](const Alert& alert) { return queued.contains(alert.fingerprint); });
    batch.program = program_;
    batch.may_be_repeated = true;
    outlet_.add(std::move(batch));
  }
  gate_.await_store(outlet_.queue().added());
  return {};
}

std::size_t AlertOutlets::pending() const {
  std::size_t count = 0;
  outlet_.queue().visit_pending(program_, [&count](const Alerts& batch) { count += batch.count(); });
  return count;
}

}  // namespace varpulis::hosting
